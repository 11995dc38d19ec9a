/* Expands a scene into the node states at each step and the timing of each message. */

import { clamp, isPresent } from "../shared/values.js";
import { chipsText } from "./chips.js";
import { assignLanes, bisect, createSpanIndex, TAIL, buildTimeline } from "./timeline.js";

export const DROP_PROGRESS = 0.58;
export const DROP_DURATION = 0.7; // how long the cross is shown, in display time
const UNDELIVERED_DURATION = 1.3; // travel time of a message that is never delivered

/**
 * Index a scene for rendering. `N` is the number of steps and `n` the number of nodes. `T` and `U`
 * hold each step's simulated time and display time.
 *
 * @param {Scene} scene
 * @param {{ T: number[], U: number[] }} [timeline]
 */
export function indexScene(scene, { T, U } = buildTimeline(scene.steps)) {
  const { steps, names } = scene;
  const N = steps.length;
  const n = names.length;
  /** @type {(u: number) => number} */
  const stepAt = (u) => bisect(U, u + 1e-9);
  /** @type {(t: number) => number} */
  const toDisplayTime = (t) => {
    const k = bisect(T, t);
    return U[k] + clamp(t - T[k], 0, k < N ? U[k + 1] - U[k] : Infinity);
  };

  const slots = new Map(scene.values);
  /** @type {(value: string | null | undefined) => Slot} */
  const slot = (value) => (isPresent(value) ? (slots.get(value) ?? 4) : "none");
  const states = [scene.nodes];
  /** @type {(string[] | null)[]} */
  const valency = [];
  const changes = new Map(scene.valency ?? []);
  for (const { set = {} } of steps) {
    const row = states[states.length - 1];
    /** @type {(view: View, i: number) => View} */
    const change = (view, i) =>
      set[i] ? { ...set[i], fields: mergeFields(view.fields, set[i].fields) } : view;
    states.push(Object.keys(set).length ? row.map(change) : row);
  }
  for (let k = 0; k <= N; k++)
    valency.push((changes.has(k) ? changes.get(k) : valency[k - 1]) ?? null);

  const downtime = [names.map(() => 0)]; // prefix sums of the steps each node spent crashed
  for (const row of states)
    downtime.push(
      row.map((view, i) => downtime[downtime.length - 1][i] + (view.state === "crashed" ? 1 : 0)),
    );
  /** @type {(k: number, i: number) => number} */
  const getDowntime = (k, i) => downtime[Math.max(k, -1) + 1][i];
  const messages = assignLanes(
    scene.messages.map((message, id) => {
      const [from, to, label, value, sent, ended, fate, fields, content] = message;
      const end = ended ?? null;
      const u1 = end === null ? null : U[end];
      const awaitsRestart =
        fate === "deliver" && end !== null && getDowntime(end - 1, to) > getDowntime(sent - 1, to);
      const b = end === null ? N : fate === "drop" ? stepAt(U[end] + DROP_DURATION) : end;
      return {
        id,
        from,
        to,
        label,
        symbol: scene.symbols?.[id],
        value: value ?? null,
        slot: slot(value),
        sent,
        end,
        fate,
        awaitsRestart,
        fields: fields ?? [],
        content: content ?? [],
        u0: U[sent],
        u1,
        a: sent,
        b,
        lane: 0,
        curve: null,
        view: null,
      };
    }),
  );
  const violations = scene.properties.filter(isViolation).sort((p, q) => p.violated - q.violated);
  return {
    ...scene,
    N,
    n,
    T,
    U,
    uStart: U[0],
    uEnd: U[N] + TAIL,
    cycleStart: scene.annotation?.cycle ? U[scene.annotation.cycle[0]] : null,
    isCausal: createCausalFilter(scene.annotation?.needed),
    hasTimeouts: steps.some(({ kind }) => kind === "timeout"),
    stepAt,
    toDisplayTime,
    slot,
    states,
    valency,
    messages,
    visibleMessages: createSpanIndex(messages, N),
    violations,
    conflicts: violations.filter((p) => p.between.length),
  };
}

/**
 * Return a predicate for the steps that cause the violation. Without a list, all steps count.
 *
 * @param {number[] | null} [steps]
 * @returns {(k: number | null) => boolean}
 */
function createCausalFilter(steps) {
  const causal = steps && new Set(steps);
  return (k) => !causal || (k !== null && causal.has(k));
}

/**
 * @param {Property} p
 * @returns {p is Violation}
 */
const isViolation = (p) => isPresent(p.violated);

/**
 * Apply a step's changed fields to a node's fields.
 *
 * @type {(fields: Field[], changed: Field[]) => Field[]}
 */
export const mergeFields = (fields, changed) => [...new Map([...fields, ...changed])];

/**
 * Return the step ranges during which a node's state and value are constant.
 *
 * @param {Pick<Run, "states" | "N">} run
 * @param {number} i
 */
export function lifelineSpans({ states, N }, i) {
  const spans = [];
  for (let k = 1, a = 0; k <= N + 1; k++) {
    const current = states[k]?.[i];
    const previous = states[k - 1][i];
    if (
      current === previous ||
      (current && current.state === previous.state && current.value === previous.value)
    )
      continue;
    spans.push({ a, b: k, view: states[a][i] });
    a = k;
  }
  return spans;
}

/** @typedef {{ a: number, b: number, due: number | null, hasEnded: boolean, level: number }} TimerSpan */

/**
 * Return the step ranges during which each of a node's timers is set.
 *
 * @param {Pick<Run, "states" | "N">} run
 * @param {number} i
 */
export function timerSpans({ states, N }, i) {
  /** @type {Map<string, TimerSpan>} */
  const armed = new Map();
  /** @type {TimerSpan[]} */
  const spans = [];
  for (let k = 0; k <= N; k++) {
    const { timers = [] } = states[k][i];
    if ((k && states[k][i] === states[k - 1][i]) || !(armed.size || timers.length)) continue;
    const current = new Set(timers.map(([name, from]) => `${name} ${from}`));
    timers.forEach(([name, from, due]) => {
      if (!armed.has(`${name} ${from}`))
        armed.set(`${name} ${from}`, { a: k, b: N, due, hasEnded: false, level: armed.size });
    });
    for (const [key, span] of armed)
      if (!current.has(key)) {
        spans.push({ ...span, b: k, hasEnded: true });
        armed.delete(key);
      }
  }
  return [...spans, ...armed.values()];
}

/**
 * Return how many more events of a kind are allowed after k steps, or Infinity if unlimited.
 *
 * @type {(run: Pick<Scene, "budgets" | "steps">, k: number, kind: string) => number}
 */
export const remainingBudget = ({ budgets = {}, steps }, k, kind) =>
  (budgets[kind] ?? Infinity) - steps.slice(0, k).filter((step) => step.kind === kind).length;

/** @type {(m: StageMessage) => string} */
export const formatMessage = (m) => `${m.label} ${chipsText(m.content)}`.trim();
/** @type {(m: StageMessage) => object} */
export const colorAttributes = (m) => ({ "data-slot": m.slot });
/** @type {(m: StageMessage, k: number) => boolean} */
export const isInFlight = (m, k) => k >= m.sent && !(m.end !== null && k >= m.end);

/**
 * Return the fraction of its path that a message has covered at time u, or -1 if it is hidden.
 *
 * @param {StageMessage} m
 * @param {number} u
 */
export function messageProgress(m, u) {
  const { fate, u0, u1 } = m;
  if (u < u0) return -1;
  if (u1 !== null && fate === "deliver" && (!m.awaitsRestart || u >= u1))
    return u < u1 ? (u - u0) / (u1 - u0) : -1;
  if (u1 !== null && fate === "drop") {
    if (u < u1) return (DROP_PROGRESS * (u - u0)) / (u1 - u0);
    return u < u1 + DROP_DURATION ? DROP_PROGRESS : -1;
  }
  return (u - u0) / UNDELIVERED_DURATION;
}
