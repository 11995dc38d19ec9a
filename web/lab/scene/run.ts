/* Expands a scene into the node states at each step and the timing of each message. */

import { clamp, isPresent } from "../shared/values.ts";
import { chipsText } from "./chips.ts";
import { bisect, buildTimeline, createSpanIndex, TAIL, type StepTimes } from "./timeline.ts";
import type { Field, Message, NodeState, Property, Scene, Slot, Violation } from "./types.ts";

/** How far along its path a message is dropped. */
export const DROP_PROGRESS = 0.58;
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
  hasCrashes: boolean;
  /** The state of each node after k steps, by k and then by node. */
  states: NodeState[][];
  /** The outcomes that are still possible after k steps, if known. */
  valency: (string[] | null)[];
  messages: Message[];
  /** The violated properties, earliest first. */
  violations: Violation[];
  /** The violations that are between particular nodes. */
  conflicts: Violation[];
  stepAt(u: number): number;
  /** Convert a simulated time. */
  toDisplayTime(t: number): number;
  slot(value: string | null | undefined): Slot;
  /** Return the messages that are visible at any step from `a` to `b`. */
  visibleMessages(a: number, b: number): Message[];
}

export function indexScene(scene: Scene, { T, U }: StepTimes = buildTimeline(scene.steps)): Run {
  const { steps, names } = scene;
  const N = steps.length;
  const slots = new Map(scene.values);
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
    hasCrashes: steps.some(({ kind }) => kind === "crash"),
    valency: listValencies(scene),
    messages,
    violations,
    conflicts: violations.filter(({ between }) => between.length),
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

function listMessages(scene: Scene, { N, U, slot }: Pick<Run, "N" | "U" | "slot">) {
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
      fields: fields ?? [],
      content: content ?? [],
      u0,
      u1,
      a: sent,
      b: end ?? N,
    };
  });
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
