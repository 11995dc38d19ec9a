/*
 * Maps simulated time to display time, and finds what belongs to a time or to a range of steps.
 *
 * In simulated time, many steps can be simultaneous and then nothing may happen for long. Display
 * time, which is the axis of the space-time diagram, spreads out the bursts and shortens the waits.
 */

import type { Span } from "./types.ts";

/** The least and the most display time between two steps. */
const MIN_GAP = 0.1;
export const MAX_GAP = 3;
/** The display time before the first step and after the last. */
export const LEAD = 0.3;
export const TAIL = 0.6;
/** Absorbs rounding errors when times are compared. */
export const EPSILON = 1e-9;

const UNTIMED_GAP = 0.5; // between the steps of a run in which no time passes
const INSTANT = 1e-6; // keeps simultaneous steps in order on a linear axis
const BLOCK_SIZE = 32; // steps

/** The times of each step. Index 0 is the start of the run. */
export interface StepTimes {
  simulatedTimes: number[];
  displayTimes: number[];
  /** The time at which a linear axis ends. It is both simulated and display time. */
  horizon?: number;
}

const listSimulatedTimes = (steps: { t: number }[]) => [0, ...steps.map(({ t }) => t)];

/**
 * Return display times that follow the simulated ones, but with the gap between two steps kept from
 * `minGap` to `MAX_GAP`. For example, steps at 1, 1, 1 and 10 are shown at 1, 1.1, 1.2 and 4.2.
 */
export function buildTimeline(steps: { t: number }[]): StepTimes {
  const meanGap = steps.length ? steps.at(-1)!.t / steps.length : 0;
  const minGap = meanGap > 0 ? Math.min(MIN_GAP, 0.6 * meanGap) : UNTIMED_GAP;
  const displayTimes = [-LEAD];
  let skipped = 0; // the simulated time that has been cut out of long waits
  for (const { t } of steps) {
    const last = displayTimes.at(-1)!;
    const next = Math.max(t - skipped, last + minGap);
    if (next - last > MAX_GAP) skipped += next - last - MAX_GAP;
    displayTimes.push(Math.min(next, last + MAX_GAP));
  }
  return { simulatedTimes: listSimulatedTimes(steps), displayTimes };
}

/**
 * Return display times that equal the simulated ones, so that durations can be compared by eye. The
 * axis ends at the last step, or at a `horizon` that is later.
 */
export function buildLinearTimeline(steps: { t: number }[], horizon = 0): StepTimes {
  const displayTimes = [-INSTANT];
  for (const { t } of steps) displayTimes.push(Math.max(t, displayTimes.at(-1)! + INSTANT));
  horizon = Math.max(horizon, steps.at(-1)?.t ?? 0);
  return { simulatedTimes: listSimulatedTimes(steps), displayTimes, horizon };
}

/** Return the index of the last element <= x in a sorted list, or 0 if there is none. */
export function bisect(list: number[], x: number) {
  let low = 0;
  let high = list.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (list[middle] <= x) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * Return a function that finds the items that overlap a range of steps. Each item is filed under
 * the blocks of steps that it touches, so a search doesn't scan the whole run.
 */
export function createSpanIndex<Item extends Span>(items: Item[], stepCount: number) {
  const toBlock = (k: number) => Math.floor(k / BLOCK_SIZE);
  const blocks = Array.from({ length: toBlock(stepCount) + 1 }, (): Item[] => []);
  for (const item of items)
    for (let i = toBlock(item.first); i <= toBlock(item.last); i++) blocks[i].push(item);

  return (first: number, last: number) => {
    const nearby = new Set(blocks.slice(toBlock(first), toBlock(last) + 1).flat());
    return [...nearby].filter((item) => item.first <= last && item.last >= first);
  };
}
