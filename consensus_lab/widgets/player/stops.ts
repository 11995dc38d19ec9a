/*
 * The two timelines of a run: one stops at every step, and one at key moments. Stops are evenly
 * spaced, so two runs of different lengths reach each moment together.
 */

import type { Run } from "../scene/run.ts";
import type { KeyMoment, Stop } from "../scene/types.ts";
import { clamp, isMotionAllowed } from "../shared/values.ts";
import { MAJOR_MARKS } from "../views/glyphs.ts";
import type { Timeline } from "./player.ts";

const SECONDS_PER_UNIT = 2.4; // of display time
const MAX_AUTOMATIC_STOPS = 6;
const MIN_REST = 1.2; // seconds
const CHARACTERS_PER_SECOND = 28; // reading speed

/** Return a timeline on which position k is step k. A run that never ends repeats its cycle. */
export const everyStep = ({ N, U, annotation }: Run): Timeline => ({
  end: N,
  getDuration: (k) => (U[k + 1] - U[k]) * SECONDS_PER_UNIT,
  getRest: (k) => (k === N || !isMotionAllowed() ? 0.9 : 0),
  loopStart: annotation?.cycle?.[0],
});

const interpolate = (getTime: (stop: number) => number, position: number) => {
  const [from, to] = [getTime(Math.floor(position)), getTime(Math.ceil(position))];
  return from + (to - from) * (position % 1);
};

/** Return the display time at a position of `everyStep`. */
export const toStepTime = ({ U, N }: Run, position: number) =>
  interpolate((k) => U[k], Math.min(position, N));

/** Return a timeline through the key moments of runs that play together. The first has the text. */
export const everyMoment = (runs: Stop[][]): Timeline => ({
  end: runs[0].length - 1,
  getDuration: (i) => Math.max(...runs.map((stops) => getDuration(stops, i))),
  getRest: (i) => MIN_REST + (runs[0][i].text ?? "").length / CHARACTERS_PER_SECOND,
});

function getDuration(stops: Stop[], i: number) {
  const { k, text } = stops[i];
  const count = (stops[i + 1] ?? stops[i]).k - k;
  return text === undefined ? clamp(0.6 * count, 1, 30) : clamp(0.5 + 0.8 * count, 0.5, 7);
}

/** Return the display time at a position of `everyMoment`. */
export const toDisplayTime = (stops: Stop[], position: number) =>
  interpolate((i) => stops[i].u, position);

/** Return the position of `everyMoment` that is nearest to step k. */
export function toPosition(stops: Stop[], { U }: Pick<Run, "U">, k: number) {
  const next = stops.findIndex((stop) => stop.k >= k);
  if (next < 0) return stops.length - 1;
  if (next === 0 || stops[next].k === k) return next;
  return next - (stops[next].u - U[k]) / (stops[next].u - stops[next - 1].u);
}

/**
 * Give each moment a display time. Pills show a step's messages at once. In the space-time
 * diagram, the stop comes slightly later, when the arrows have left their sender.
 */
export const placeStops = ({ U, N, uEnd, steps }: Run, moments: KeyMoment[], hasPills: boolean) =>
  moments.map((moment): Stop => {
    const { k } = moment;
    const delay = hasPills ? 0 : steps[k - 1]?.kind === "deliver" ? 0.25 : 0.5;
    const u = k === N && delay ? uEnd : U[k] + Math.min(delay, 0.8 * ((U[k + 1] ?? uEnd) - U[k]));
    return { ...moment, u };
  });

/** Choose moments for a run that has no narration: the fork, the next major events and the end. */
export function chooseMoments({ fork, steps, N }: Run): KeyMoment[] {
  const first = Math.min((fork?.step ?? 0) + 1, N);
  const major = steps.flatMap(({ mark }, i) =>
    i >= first && MAJOR_MARKS.includes(mark) ? [i + 1] : [],
  );
  return [...new Set([first, ...major.slice(0, MAX_AUTOMATIC_STOPS - 2), N])].map((k) => ({ k }));
}
