/*
 * A figure's timeline is a list of evenly spaced stops. Position 1.5 is halfway between the second
 * and third stop, so two runs of different lengths reach each stop together.
 */

import { MAJOR_MARKS } from "../shared/glyphs.js";
import { clamp } from "../shared/values.js";

const MAX_AUTOMATIC_STOPS = 6;
const MIN_REST = 1.2; // seconds
const CHARACTERS_PER_SECOND = 28; // reading speed

/**
 * Give each moment a display time. Pills show a step's messages at once. In the space-time
 * diagram, the stop comes slightly later, when the arrows have left their sender.
 *
 * @type {(run: Run, moments: KeyMoment[], hasPills: boolean) => Stop[]}
 */
export const placeStops = ({ U, N, uEnd, steps }, moments, hasPills) =>
  moments.map((moment, i) => {
    const { k } = moment;
    const delay = hasPills ? 0 : steps[k - 1]?.kind === "deliver" ? 0.25 : 0.5;
    const u = k === N && delay ? uEnd : U[k] + Math.min(delay, 0.8 * ((U[k + 1] ?? uEnd) - U[k]));
    const mentioned = moments.slice(0, i + 1).flatMap(({ focus }) => focus?.messages ?? []);
    return { ...moment, u, mentioned };
  });

/**
 * Choose moments for a run that has no narration: the fork, the next major events and the end.
 *
 * @param {Run} run
 */
export function chooseMoments({ fork, steps, N }) {
  const first = Math.min((fork?.step ?? 0) + 1, N);
  const major = steps.flatMap(({ mark }, i) =>
    i >= first && MAJOR_MARKS.includes(mark) ? [i + 1] : [],
  );
  return [...new Set([first, ...major.slice(0, MAX_AUTOMATIC_STOPS - 2), N])].map((k) => ({ k }));
}

/** @type {(stops: Stop[], position: number) => number} */
export function toDisplayTime(stops, position) {
  const [from, to] = [stops[Math.floor(position)], stops[Math.ceil(position)]];
  return from.u + (to.u - from.u) * (position % 1);
}

/** @type {(stops: Stop[], now: { k: number, u: number }) => number} */
export function toPosition(stops, { k, u }) {
  const next = stops.findIndex((stop) => stop.k >= k);
  if (next < 0) return stops.length - 1;
  if (next === 0 || stops[next].k === k) return next;
  return next - (stops[next].u - u) / (stops[next].u - stops[next - 1].u);
}

/**
 * Return the seconds needed to watch the events between stop i and the next.
 *
 * @type {(stops: Stop[], i: number) => number}
 */
export function getDuration(stops, i) {
  const { k, text } = stops[i];
  const count = (stops[i + 1] ?? stops[i]).k - k;
  return text === undefined ? clamp(0.6 * count, 1, 30) : clamp(0.5 + 0.8 * count, 0.5, 7);
}

/** Return the seconds to rest at a stop, to read its caption. @param {Stop} stop */
export const getRest = ({ text = "" }) => MIN_REST + text.length / CHARACTERS_PER_SECOND;
