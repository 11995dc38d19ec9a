/*
 * The two timelines of a run: one stops at every step, and one at key moments. Stops are evenly
 * spaced, so two runs of different lengths reach each moment together.
 */

import type { Run } from "../scene/run.ts";
import type { Timing } from "../scene/timing.ts";
import type { KeyMoment, Stop } from "../scene/types.ts";
import { isMotionAllowed } from "../shared/values.ts";
import type { Timeline } from "./player.ts";

// In seconds.
const LEAD = 0.9; // from a caption to the motion that it describes
const MIN_REST = 0.8;
const GLANCE = 1.2; // at the picture, besides reading the caption
const MAX_STEP_DELAY = 0.3; // from a step to its picture, for its messages to set out
const CHARACTERS_PER_SECOND = 28; // reading speed

/** Return a caption for each step from 0. */
export const listCaptions = ({ steps }: Run) => [
  "The run starts here.",
  ...steps.map(({ caption }) => caption),
];

/** Return a moment for each step from `first` to `last`. */
export const listSteps = (last: number, first = 0): KeyMoment[] =>
  Array.from({ length: last - first + 1 }, (_, i) => ({ k: first + i }));

/** Return the moments of a run that has no narration. The step at which it forks is a leg of its own. */
export function chooseMoments(run: Run, captions = listCaptions(run)): KeyMoment[] {
  const summaries = new Map(run.moments ?? listSteps(run.N).map(({ k }) => [k, ""]));
  if (run.fork) {
    const { step } = run.fork;
    const next = [...summaries.keys()].find((k) => k > step) ?? step;
    for (const k of [step, Math.min(step + 1, run.N), next]) summaries.set(k, "");
  }
  return [...summaries]
    .sort(([a], [b]) => a - b)
    .map(([k, summary]) => ({ k, text: `${summary} ${captions[k]}`.trim() }));
}

/** Return the seconds to rest at a stop. Some of its caption has been read on the way there. */
function getRest({ text = "", seconds }: Stop) {
  const read = seconds && isMotionAllowed() ? LEAD + seconds / 2 : 0;
  return Math.max(GLANCE + text.length / CHARACTERS_PER_SECOND - read, MIN_REST);
}

/** Return a timeline through the key moments of runs that play together. The first has the text. */
export const everyMoment = (runs: Stop[][]): Timeline => ({
  end: runs[0].length - 1,
  getDuration: (i) => Math.max(...runs.map((stops) => stops[i + 1].seconds)),
  getRest: (i) => getRest(runs[0][i]),
  getLead: () => LEAD,
});

/** Return a stop for each step. Those at key moments are the timing's own. */
export function listStepStops({ U, stops }: Timing): Stop[] {
  const moments = new Map(stops.map((stop) => [stop.k, stop]));
  const delay = (k: number) => Math.min(MAX_STEP_DELAY, 0.8 * (U[k + 1] - U[k]));
  return U.map((u, k) => moments.get(k) ?? { k, u: u + delay(k), seconds: 0 });
}

/**
 * Return a timeline on which position k is step k. It rests only at the stops that have a caption.
 * A run that never ends repeats its cycle.
 */
export const everyStep = ({ annotation }: Run, stops: Stop[]): Timeline => ({
  end: stops.length - 1,
  getDuration: (k) => stops[k + 1].u - stops[k].u,
  getRest: (k) => (stops[k].text ? getRest(stops[k]) : 0),
  getLead: (k) => (stops[k].text ? LEAD : 0),
  loopStart: annotation?.cycle?.[0],
});

/** Return the time at a position among some stops. */
export function getTime(stops: Pick<Stop, "u">[], position: number) {
  const [from, to] = [stops[Math.floor(position)].u, stops[Math.ceil(position)].u];
  return from + (to - from) * (position % 1);
}

/** Return the position of `everyMoment` that is nearest to step k. */
export function toPosition({ U, stops }: Timing, k: number) {
  const next = stops.findIndex((stop) => stop.k >= k);
  if (next < 0) return stops.length - 1;
  if (next === 0 || stops[next].k === k) return next;
  return next - (stops[next].u - U[k]) / (stops[next].u - stops[next - 1].u);
}

/**
 * Move a timing onto the space-time diagram, whose axis is the run's own time. Each stop comes
 * slightly after its step, when the arrows have left their sender.
 */
export const placeOnDiagram = ({ U, N, uEnd, steps }: Run, timing: Timing): Timing => ({
  ...timing,
  U,
  stops: timing.stops.map(({ k, ...stop }) => {
    const delay = steps[k - 1]?.kind === "deliver" ? 0.25 : 0.5;
    return { ...stop, k, u: k === N ? uEnd : U[k] + Math.min(delay, 0.8 * (U[k + 1] - U[k])) };
  }),
});
