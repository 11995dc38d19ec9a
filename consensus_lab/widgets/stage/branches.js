/* Helpers for the tree of branches that share a seed. `fork.branch` is the parent branch's index. */

import { isPresent } from "../shared/values.js";

/**
 * Return the last step that two branches have in common.
 *
 * @param {Pick<Branch, "fork">[]} branches
 * @param {number} first
 * @param {number} second
 * @returns {number}
 */
export function lastCommonStep(branches, first, second) {
  /** @param {number} branch @returns {Map<number, number>} */
  const getAncestors = (branch) => {
    const ancestors = new Map([[branch, Infinity]]);
    for (
      let fork = branches[branch].fork, k = Infinity;
      fork && !ancestors.has(fork.branch) && branches[fork.branch];
      fork = branches[fork.branch].fork
    )
      ancestors.set(fork.branch, (k = Math.min(k, fork.step)));
    return ancestors;
  };
  const otherAncestors = getAncestors(second);
  for (const [branch, k] of getAncestors(first)) {
    const otherStep = otherAncestors.get(branch);
    if (otherStep !== undefined) return Math.min(k, otherStep);
  }
  return 0;
}

/**
 * Return whether a recorded step is the event that the user chose.
 *
 * @type {(step: Step | undefined, event: Move) => boolean}
 */
export const matchesEvent = (step, { kind, msg, node, name, value }) =>
  step?.kind === kind &&
  (isPresent(msg)
    ? step.msg === msg
    : step.node === node && (!name || step.name === name) && (!value || step.value === value));

/**
 * Return the branch that forks from `current` at step k with this event, or -1. A drop also
 * matches a branch that drops the same message later.
 *
 * @type {(branches: Branch[], current: number, event: Move, k: number) => number}
 */
export const findBranch = (branches, current, event, k) =>
  branches.findIndex(
    ({ fork, steps }) =>
      fork?.branch === current &&
      matchesEvent(steps[fork.step], event) &&
      (event.kind === "drop" ? k <= fork.step : k === fork.step),
  );

/**
 * Return the label for a branch's button.
 *
 * @param {Branch} branch
 * @param {number} i
 */
export function describeBranch({ fork, steps }, i) {
  const first = fork && steps[fork.step]?.text;
  const origin = fork && `forks from branch ${fork.branch + 1} at step ${fork.step}`;
  return `Branch ${i + 1}: ${fork ? origin + (first ? `, ${first}` : "") : "the original run"}`;
}

/**
 * Return the label for a seed in the picker.
 *
 * @param {Scene[]} branches
 * @param {number} i
 */
export const describeSeed = (branches, i) =>
  (branches[0]?.seed ? `seed ${branches[0].seed}` : `run ${i + 1}`) +
  (branches.length > 1 ? `, ${branches.length} branches` : "");

/**
 * Return the identifier for a seed in links.
 *
 * @param {Scene[]} branches
 * @param {number} i
 */
export const getSeedId = (branches, i) => String(branches[0].seed ?? i);
