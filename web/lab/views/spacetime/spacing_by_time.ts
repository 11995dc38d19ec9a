/*
 * Spaces the steps of a sparse diagram, or of a timeline of ballots, by their display times (see
 * scene/timeline.ts). A long run shows a window of some steps at a time. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import { TAIL } from "../../scene/timeline.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, round } from "../../shared/values.ts";
import { mixPoints } from "../curves.ts";
import type { Context } from "../view.ts";
import { traceArrow } from "./arrows.ts";
import type { Rows, Spacing } from "./coordinates.ts";

const WINDOW_STEPS = 80;
const MAX_WHOLE_STEPS = 110; // A run that is only a little longer than the window is shown whole.
/** A message that never arrives is drawn as if its trip would take this much display time. */
const UNDELIVERED_DURATION = 0.95;
/** The fraction of the trip that the arrow covers, if the message doesn't arrive. */
const FRACTION_COVERED = { undelivered: 0.72, lost: 0.58 };

export function spaceByTime({ run, view }: Context, rows: Rows, width: number): Spacing {
  const { displayTimes, displayStart, displayEnd } = run;
  const isWindowed = view !== "ballots" && run.stepCount > MAX_WHOLE_STEPS;
  const span = isWindowed ? findMedianSpan(run, WINDOW_STEPS) : displayEnd - displayStart;
  const warp = isWindowed ? (u: number) => u : equalizePhases(run);
  const toX = (u: number) => round(((warp(u) - displayStart) * width) / span);

  function trace(message: Message) {
    const { sent, end, to, fate } = message;
    const guess = Math.min(displayTimes[sent] + UNDELIVERED_DURATION, displayEnd);
    const endX = toX(end === null ? guess : displayTimes[end]);
    const stroke = traceArrow(run, rows, message, toX(displayTimes[sent]), endX);
    if (fate === "deliver") return stroke;
    const fraction = fate ? FRACTION_COVERED.lost : FRACTION_COVERED.undelivered;
    return { ...stroke, end: mixPoints(stroke.start, { x: endX, y: rows.toY(to) }, fraction) };
  }
  const traveling = view === "ballots" ? [] : run.messages.filter(({ from, to }) => from !== to);
  const arrows = new Map(traveling.map((message) => [message, trace(message)]));
  return { length: toX(displayEnd), toX, arrows, labels: [] };
}

/** Return the median display time covered by a number of consecutive steps. */
function findMedianSpan(run: Run, stepCount: number) {
  const spans = run.displayTimes
    .slice(0, -stepCount)
    .map((start, k) => run.displayTimes[k + stepCount] - start);
  spans.sort((a, b) => a - b);
  const median = spans[Math.floor(spans.length / 2)];
  return clamp(median, TAIL, run.displayEnd - run.displayStart); // On a linear axis, it may be 0.
}

/**
 * Return a map of display time that makes the phases equally long, so a quick one stays legible.
 */
function equalizePhases(run: Run) {
  const phases = (run.phases ?? []).map(([first, last]) => ({
    start: run.displayTimes[first],
    length: run.displayTimes[last] - run.displayTimes[first],
  }));
  const meanLength = phases.reduce((sum, { length }) => sum + length / phases.length, 0);
  return (u: number) => {
    let warped = u;
    for (const { start, length } of phases) {
      // Each phase adds what it lacks of the mean length, or takes off its excess, in proportion to
      // how much of it has passed. Those amounts sum to zero, so the run keeps its length.
      const elapsed = clamp((u - start) / (length || 1), 0, 1);
      warped += elapsed * (meanLength - length);
    }
    return warped;
  };
}
