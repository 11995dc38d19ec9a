/* Maps simulated time to display time, which spreads out bursts of events and shortens idle periods. */

import type { Span } from "./types.ts";

/** The least and the most display time between two steps. */
export const MIN_GAP = 0.1;
export const MAX_GAP = 3;
/** The display time before the first step and after the last. */
export const LEAD = 0.3;
export const TAIL = 0.6;

const INSTANT = 1e-4; // keeps simultaneous steps in order on a linear axis
const BLOCK_SIZE = 32; // steps

/** The simulated time `T` and the display time `U` of each step. Index 0 is the start of the run. */
export interface StepTimes {
  T: number[];
  U: number[];
}

export function buildTimeline(steps: { t: number }[]): StepTimes {
  const mean = steps.length ? steps.at(-1)!.t / steps.length : 0;
  const gap = mean > 0 ? Math.min(MIN_GAP, 0.6 * mean) : 0.5;
  const T = [0];
  const U = [-LEAD];
  let idle = 0;
  for (const { t } of steps) {
    const last = U.at(-1)!;
    const next = Math.max(t - idle, last + gap);
    if (next - last > MAX_GAP) idle += next - last - MAX_GAP;
    U.push(Math.min(next, last + MAX_GAP));
    T.push(t);
  }
  return { T, U };
}

/** Return display times that equal the simulated ones, so that durations can be compared by eye. */
export function buildLinearTimeline(steps: { t: number }[]): StepTimes {
  const U = [-LEAD];
  for (const { t } of steps) U.push(Math.max(t, U.at(-1)! + INSTANT));
  return { T: [0, ...steps.map(({ t }) => t)], U };
}

/** Return the index of the last element <= x in a sorted list, or 0 if there is none. */
export function bisect(list: number[], x: number) {
  let low = 0;
  let high = list.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (list[middle] <= x) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Return a function that finds the items that overlap steps `a` to `b` of a run of N steps. */
export function createSpanIndex<Item extends Span>(items: Item[], N: number) {
  const toBlock = (k: number) => Math.floor(k / BLOCK_SIZE);
  const blocks = Array.from({ length: toBlock(N) + 1 }, (): Item[] => []);
  for (const item of items)
    for (let j = toBlock(item.a); j <= toBlock(item.b); j++) blocks[j].push(item);

  return (a: number, b: number) => {
    const found = new Set(blocks.slice(toBlock(a), toBlock(b) + 1).flat());
    return [...found].filter((item) => item.a <= b && item.b >= a);
  };
}
