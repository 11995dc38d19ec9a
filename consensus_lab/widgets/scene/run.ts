/* Expands a scene into the node states at each step and the timing of each message. */

import { clamp, isPresent } from "../shared/values.ts";
import { chipsText } from "./chips.ts";
import { bisect, buildTimeline, createSpanIndex, TAIL, type StepTimes } from "./timeline.ts";
import type { Field, Message, NodeState, Property, Scene, Slot, Violation } from "./types.ts";

/** How far along its path a message is dropped. */
export const DROP_PROGRESS = 0.58;
/** How long a dropped message stays visible, in display time. */
export const DROP_DURATION = 0.7;
/** The travel time of a message that is never delivered. */
const UNDELIVERED_DURATION = 1.3;
/** The slot shared by the values that have no color of their own. */
const SHARED_SLOT = 4;

/** A scene, indexed for drawing. It is never modified. `k` counts steps and `u` is a display time. */
export interface Run extends Omit<Scene, "messages" | "valency">, StepTimes {
  /** The number of steps. */
  N: number;
  /** The number of nodes. */
  n: number;
  uStart: number;
  uEnd: number;
  hasTimeouts: boolean;
  /** The state of each node after k steps, by k and then by node. */
  states: NodeState[][];
  /** The outcomes that are still possible after k steps, if known. */
  valency: (string[] | null)[];
  messages: Message[];
  /** The violated properties, earliest first. */
  violations: Violation[];
  /** The violations that are between particular nodes. */
  conflicts: Violation[];
  /** Return whether step k helps to cause the violation. Without an annotation, all steps do. */
  isCausal(k: number | null): boolean;
  stepAt(u: number): number;
  /** Convert a simulated time. */
  toDisplayTime(t: number): number;
  slot(value: string | null | undefined): Slot;
  /** Return the messages that are visible at any step from `a` to `b`. */
  visibleMessages(a: number, b: number): Message[];
}

export function indexScene(scene: Scene, { T, U }: StepTimes = buildTimeline(scene.steps)): Run {
  const { steps, names, annotation } = scene;
  const N = steps.length;
  const slots = new Map(scene.values);
  const causes = annotation?.needed && new Set<number | null>(annotation.needed);
  const violations = scene.properties.filter(isViolation).sort((p, q) => p.violated - q.violated);
  const base = {
    N,
    U,
    states: listStates(scene),
    stepAt: (u: number) => bisect(U, u + 1e-9),
    slot: (value?: string | null): Slot =>
      isPresent(value) ? (slots.get(value) ?? SHARED_SLOT) : "none",
  };
  const messages = listMessages(scene, base);
  return {
    ...scene,
    ...base,
    n: names.length,
    T,
    uStart: U[0],
    uEnd: U[N] + TAIL,
    hasTimeouts: steps.some(({ kind }) => kind === "timeout"),
    valency: listValencies(scene),
    messages,
    violations,
    conflicts: violations.filter(({ between }) => between.length),
    isCausal: (k) => !causes || causes.has(k),
    toDisplayTime(t) {
      const k = bisect(T, t);
      return U[k] + clamp(t - T[k], 0, k < N ? U[k + 1] - U[k] : Infinity);
    },
    visibleMessages: createSpanIndex(messages, N),
  };
}

const isViolation = (property: Property): property is Violation => isPresent(property.violated);

/** Apply a step's changed fields to a node's fields. */
export const mergeFields = (fields: Field[], changed: Field[]): Field[] => [
  ...new Map([...fields, ...changed]),
];

function listStates({ nodes, steps }: Scene) {
  const states = [nodes];
  for (const { set = {} } of steps) {
    const change = (node: NodeState, i: number) =>
      set[i] ? { ...set[i], fields: mergeFields(node.fields, set[i].fields) } : node;
    const previous = states.at(-1)!;
    states.push(Object.keys(set).length ? previous.map(change) : previous);
  }
  return states;
}

function listValencies({ valency, steps }: Scene) {
  const changes = new Map(valency ?? []);
  const valencies: Run["valency"] = [];
  for (let k = 0; k <= steps.length; k++)
    valencies.push((changes.has(k) ? changes.get(k) : valencies[k - 1]) ?? null);
  return valencies;
}

function listMessages(
  scene: Scene,
  { N, U, states, stepAt, slot }: Pick<Run, "N" | "U" | "states" | "stepAt" | "slot">,
) {
  // downtime[k][i] counts the steps before k after which node i was crashed.
  const downtime = [scene.names.map(() => 0)];
  for (const nodes of states)
    downtime.push(downtime.at(-1)!.map((sum, i) => sum + Number(nodes[i].state === "crashed")));
  const takeLane = createLanes();

  return scene.messages.map((row, id): Message => {
    const [from, to, label, value, sent, end = null, fate, fields, content] = row;
    const [u0, u1] = [U[sent], end === null ? null : U[end]];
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
      awaitsRestart: fate === "deliver" && end !== null && downtime[end][to] > downtime[sent][to],
      fields: fields ?? [],
      content: content ?? [],
      u0,
      u1,
      a: sent,
      b: end === null ? N : fate === "drop" ? stepAt(U[end] + DROP_DURATION) : end,
      lane: takeLane(from, to, u0, u1 ?? u0 + 2),
    };
  });
}

/** Return a function that reserves the first lane between two nodes that is free at `start`. */
function createLanes() {
  const pairs = new Map<string, number[]>(); // the time until which each lane is taken
  return (from: number, to: number, start: number, end: number) => {
    const pair = `${Math.min(from, to)} ${Math.max(from, to)}`;
    const takenUntil = pairs.get(pair) ?? [];
    let lane = 0;
    while (takenUntil[lane] > start) lane++;
    takenUntil[lane] = end;
    pairs.set(pair, takenUntil);
    return lane;
  };
}

/** Return how many more events of a kind are allowed after k steps, or Infinity if unlimited. */
export const remainingBudget = ({ budgets = {}, steps }: Run, k: number, kind: string) =>
  (budgets[kind] ?? Infinity) - steps.slice(0, k).filter((step) => step.kind === kind).length;

export const formatMessage = (m: Message) => `${m.label} ${chipsText(m.content)}`.trim();

export const isInFlight = (m: Message, k: number) => k >= m.sent && k < (m.end ?? Infinity);

export type Outcome = "received" | "ignored" | "rejected" | "lost";

/** Return what has become of a message after k steps, or null if it hasn't ended. */
export function getOutcome({ steps }: Run, { end, fate }: Message, k = Infinity): Outcome | null {
  if (end === null || end > k) return null;
  return fate === "drop" ? "lost" : (steps[end - 1].stopped ?? "received");
}

/** Return whether a message ended without any effect. */
export const isStopped = (outcome: Outcome | null) => outcome !== null && outcome !== "received";

/** Return the fraction of its path that a message has covered at time u, or -1 if it is hidden. */
export function messageProgress({ fate, u0, u1, awaitsRestart }: Message, u: number) {
  if (u < u0) return -1;
  if (u1 !== null && fate === "deliver" && (!awaitsRestart || u >= u1))
    return u < u1 ? (u - u0) / (u1 - u0) : -1;
  if (u1 !== null && fate === "drop") {
    if (u < u1) return (DROP_PROGRESS * (u - u0)) / (u1 - u0);
    return u < u1 + DROP_DURATION ? DROP_PROGRESS : -1;
  }
  return (u - u0) / UNDELIVERED_DURATION;
}
