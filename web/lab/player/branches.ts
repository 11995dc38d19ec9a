/* The tree of branches that share a seed. `fork.branch` is the index of a branch's parent. */

import { formatMessage, type Run } from "../scene/run.ts";
import type { Move, RunJson, Scene, Step } from "../scene/types.ts";

/** Return the last step that two branches have in common. */
export function lastCommonStep(branches: Scene[], first: number, second: number): number {
  if (first === second) return Infinity;
  const { fork } = branches[Math.max(first, second)]; // A parent comes before its children.
  if (!fork) return 0;
  return Math.min(fork.step, lastCommonStep(branches, fork.branch, Math.min(first, second)));
}

/** Return whether a recorded step is the event that the reader chose. */
export const matchesMove = (step: Step | undefined, { kind, msg, node, name, value }: Move) =>
  step?.kind === kind &&
  (msg !== undefined
    ? step.msg === msg
    : step.node === node && (!name || step.name === name) && (!value || step.value === value));

/**
 * Return the branch that forks from `current` at step k with this move, or -1. A drop also matches
 * a branch that drops the same message later.
 */
export const findBranch = (branches: Scene[], current: number, move: Move, k: number) =>
  branches.findIndex(
    ({ fork, steps }) =>
      fork?.branch === current &&
      matchesMove(steps[fork.step], move) &&
      (move.kind === "drop" ? k <= fork.step : k === fork.step),
  );

/** Find the branch that shares the longest prefix with an untrusted run, if any does. */
export function findClosestBranch(seeds: Scene[][], run: RunJson) {
  const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);
  const events = Array.isArray(run.events) ? run.events : [];
  const matches = seeds.flatMap((branches, seed) =>
    branches.flatMap(({ run: { system, events: others = [] } }, branch) => {
      if (!isEqual(system, run.system)) return [];
      const mismatch = events.findIndex((event, j) => !isEqual(event, others[j]));
      const step = mismatch < 0 ? events.length : mismatch;
      const isPastStart = events[step - 1]?.[1] > 0; // All seeds share the events at time 0.
      const isIdentical = step === events.length && step === others.length;
      return isPastStart ? [{ seed, branch, step, isIdentical }] : [];
    }),
  );
  return matches.sort((a, b) => b.step - a.step || +b.isIdentical - +a.isIdentical).at(0);
}

export function describeBranch({ fork, steps }: Scene, index: number) {
  if (!fork) return `Branch ${index + 1}: the original run`;
  const first = steps[fork.step]?.text ?? "ends";
  return `Branch ${index + 1}: ${first}, after step ${fork.step} of branch ${fork.branch + 1}`;
}

/** Describe a move so that it completes the sentence "Asking Python to…". */
export function describeMove({ messages, names }: Run, { kind, msg, node, name, value }: Move) {
  const subject = msg === undefined ? names[node!] : messages[msg] && formatMessage(messages[msg]);
  if (kind === "timeout") return `fire timer ${name} of ${subject}`;
  return kind === "propose" ? `let ${subject} propose ${value}` : `${kind} ${subject}`;
}

/** Return a string that identifies a move. */
export const getMoveKey = ({ kind, msg, node, name, value }: Move) =>
  [kind, msg ?? node, name ?? value ?? ""].join(" ");
