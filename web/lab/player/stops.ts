/*
 * The two timelines of a run: one stops at every step, and one at key moments. Stops are evenly
 * spaced, so two runs of different lengths reach each moment together.
 */

import type { Run } from "../scene/run.ts";
import type { Timing } from "../scene/timing.ts";
import type { KeyMoment, Stop } from "../scene/types.ts";
import type { Timeline } from "./player.ts";

// In seconds.
const GLANCE = 1; // at the picture, once it has stopped moving
const MIN_READING = 1;
const MAX_STEP_DELAY = 0.3; // from a step to its picture, for its messages to set out

const WORDS_PER_SECOND = 4; // reading speed
const OPENING = "The run starts here.";

/** Return the full caption of each step from 0. */
export const listCaptions = ({ steps }: Pick<Run, "steps">) => [
  OPENING,
  ...steps.map(({ caption }) => caption),
];

/** Return the short caption of each step from 0. The last one also says how the run ended. */
export function listStories({ steps, ending, N }: Run) {
  const stories = [OPENING, ...steps.map(({ story, caption }) => story ?? caption)];
  if (N && ending) stories[N] += ` ${ending}`;
  return stories;
}

/** Return a moment for each step from `first` to `last`. */
export const listSteps = (last: number, first = 0): KeyMoment[] =>
  Array.from({ length: last - first + 1 }, (_, i) => ({ k: first + i }));

/** Return the moments of a run that has no narration. The step at which it forks is a leg of its own. */
export function chooseMoments(run: Run): KeyMoment[] {
  const stories = listStories(run);
  const captions = new Map(run.moments ?? stories.entries());
  if (run.fork) {
    const { step } = run.fork;
    // The next moment's caption may mention steps that now have their own.
    const next = [...captions.keys()].find((k) => step < k && k < run.N) ?? step;
    for (const k of [step, Math.min(step + 1, run.N), next]) captions.set(k, stories[k]);
  }
  return [...captions].sort(([a], [b]) => a - b).map(([k, text]) => ({ k, text }));
}

function getReadingTime(text = "") {
  return Math.max(text.split(" ").length / WORDS_PER_SECOND, MIN_READING);
}

/** Return the seconds to rest at a stop. Its caption has usually been read before the way there. */
const getRest = ({ text }: Stop, isUnread: boolean) =>
  isUnread ? GLANCE + getReadingTime(text) : GLANCE;

/** Return a timeline through the key moments of runs that play together. The first has the text. */
export const everyMoment = (runs: Stop[][]): Timeline => ({
  end: runs[0].length - 1,
  getDuration: (i) => Math.max(...runs.map((stops) => stops[i + 1].seconds)),
  getRest: (i, isUnread) => getRest(runs[0][i], isUnread),
  getLead: (i) => getReadingTime(runs[0][i + 1].text),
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
  getRest: (k, isUnread) => (stops[k].text ? getRest(stops[k], isUnread) : 0),
  getLead(k) {
    if (!stops[k].text) return 0;
    return getReadingTime(stops.slice(k + 1).find(({ text }) => text)?.text);
  },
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
