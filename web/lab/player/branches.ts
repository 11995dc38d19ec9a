/*
 * Searches and describes the branches of a run.
 *
 * When the reader chooses an event (a move) that the run doesn't take, the run forks into a new
 * branch. The branches that share a seed form a tree, which is stored as a list: each one's
 * `fork` has the index of its parent, and the number of steps that they have in common.
 */

import { formatMessage, type Run } from "../scene/run.ts";
import type { EventRequest, RunJson, Scene, Step } from "../scene/types.ts";

/** Return the last step that two branches have in common. */
export function lastCommonStep(branches: Scene[], first: number, second: number): number {
  if (first === second) return Infinity;
  // Replace the later branch by its parent until the two meet. They have in common only what comes
  // before the earliest fork on the way.
  const { fork } = branches[Math.max(first, second)]; // A parent comes before its children.
  if (!fork) return 0;
  return Math.min(fork.step, lastCommonStep(branches, fork.branch, Math.min(first, second)));
}

/** Return whether a recorded step is the event that the reader chose. */
export function matchesMove(
  step: Step | undefined,
  { kind, msg, node, name, value }: EventRequest,
) {
  if (step?.kind !== kind) return false;
  if (msg !== undefined) return step.msg === msg;
  return step.node === node && (!name || step.name === name) && (!value || step.value === value);
}

/**
 * Return the index of the branch that forks from `current` after k steps with this move, or -1. A
 * drop also matches a branch that drops the same message later. `steps[fork.step]` is the first
 * step that a branch doesn't share with its parent.
 */
export const findBranch = (
  branches: Scene[],
  current: number,
  move: EventRequest,
  k: number,
  isUsable = (_scene: Scene) => true,
) =>
  branches.findIndex((scene) => {
    const { fork, steps } = scene;
    if (fork?.branch !== current || !matchesMove(steps[fork.step], move)) return false;
    return isUsable(scene) && (move.kind === "drop" ? k <= fork.step : k === fork.step);
  });

/** Return whether a run ends with a move in Explore. One that was simulated from there has a seed. */
export const isWaiting = ({ steps, seed }: Scene) => steps.at(-1)?.by === "reader" && seed === null;

/** A branch that has its first `step` events in common with some run. */
interface Match {
  seed: number;
  branch: number;
  step: number;
  isIdentical: boolean;
}

const isEqual = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** The budgets that a figure lifts. An older link still has the system's own. */
const BUDGETS = ["crashes", "restarts", "timeouts"] as const;

function omitBudgets(run: RunJson) {
  const system = { ...run.system };
  for (const name of BUDGETS) delete system[name];
  return system;
}

const hasSameSystem = (a: RunJson, b: RunJson) => isEqual(omitBudgets(a), omitBudgets(b));

/** Give a linked run the lifted budgets and the commands of a recorded run of its system. */
export function inheritChoices(seeds: Scene[][], run: RunJson): RunJson {
  const recorded = seeds.flat().find((scene) => hasSameSystem(scene.run, run))?.run;
  if (!recorded?.system || !run.system) return run;
  const system = { ...run.system };
  for (const name of BUDGETS) if (recorded.system[name] === null) system[name] = null;
  const style = recorded.literal && { literal: true, fields: recorded.fields };
  return { ...run, ...style, system, commands: run.commands ?? recorded.commands };
}

/**
 * Find the branch that shares the most opening events with a run, if any shares some. The run comes
 * from a link, so its fields may have any type.
 */
export function findClosestBranch(seeds: Scene[][], run: RunJson) {
  const events = Array.isArray(run.events) ? run.events : [];
  let best: Match | undefined;
  for (const [seed, branches] of seeds.entries())
    for (const [branch, scene] of branches.entries()) {
      if (!hasSameSystem(scene.run, run)) continue;
      const known = scene.run.events ?? [];
      const mismatch = events.findIndex((event, i) => !isEqual(event, known[i]));
      const step = mismatch < 0 ? events.length : mismatch;
      if (step === 0) continue;
      // Sharing only events at time 0 doesn't make the run a fork of this branch.
      const [_event, time] = known[step - 1];
      if (time <= 0) continue; // All seeds share the events at time 0.

      const isIdentical = step === events.length && step === known.length;
      const match = { seed, branch, step, isIdentical };
      if (!best || isCloser(match, best)) best = match;
    }
  return best;
}

function isCloser(a: Match, b: Match) {
  if (a.step !== b.step) return a.step > b.step;
  return a.isIdentical && !b.isIdentical;
}

export function describeBranch({ fork, steps }: Scene, index: number) {
  if (!fork) return `Branch ${index + 1}: the original run`;
  const first = steps[fork.step]?.text ?? "ends";
  return `Branch ${index + 1}: ${first}, after event ${fork.step} of branch ${fork.branch + 1}`;
}

/** Describe a move so that it completes the sentence "Asking Python to…". */
export function describeMove(
  { messages, names }: Run,
  { kind, msg, node, name, value }: EventRequest,
) {
  let subject: string | undefined;
  if (msg === undefined) subject = names[node!];
  else if (messages[msg]) subject = formatMessage(messages[msg]);

  if (kind === "timeout") return `fire timer ${name} of ${subject}`;
  if (kind === "propose") return `let ${subject} propose ${value}`;
  return `${kind} ${subject}`;
}

/** Return a string that identifies a move. */
export const getMoveKey = ({ kind, msg, node, name, value }: EventRequest) =>
  [kind, msg ?? node, name ?? value ?? ""].join(" ");
