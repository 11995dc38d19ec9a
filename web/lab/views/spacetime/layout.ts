/* Decides the size of the space-time diagram, and maps times and nodes to its coordinates. */

import type { Run } from "../../scene/run.ts";
import { TAIL } from "../../scene/timeline.ts";
import { clamp, round } from "../../shared/values.ts";
import { LINE_HEIGHT, wrapChips } from "../chips.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";
import { listFields } from "./margins.ts";

/** The number of steps that a long run shows at a time. */
const WINDOW_STEPS = { min: 32, max: 80 };
const PIXELS_PER_STEP = 10; // in a detailed diagram
const MAX_SQUEEZE = 1.375; // a run that is only this much longer than the window is shown whole
const ROW_HEIGHT = { min: 20, max: 156, maxDetailed: 104, maxBallots: 52 };

export type Layout = ReturnType<typeof layOutDiagram>;

/** The node names start at `edge`, and the lifelines run from `left` to `right`. */
export function layOutDiagram(context: Context) {
  const { run, ruler, width, maxHeight, isDetailed } = context;
  const isNarrow = width < NARROW_WIDTH;
  const names = run.names.map((name) => ruler.truncate(name, 92, 15, 650));
  const fieldWidth = isNarrow ? 84 : 124;
  // The lines of text under each node's name, in each state that it is ever in.
  const margins = names.map((_, i) =>
    [...new Set(run.states.map((nodes) => nodes[i]))].map((state) =>
      listFields(context, i, state).flatMap(({ chips }) => wrapChips(ruler, chips, fieldWidth)),
    ),
  );
  const widths = [
    ...names.map((name) => ruler.width(name, 15, 650)),
    ...new Set(margins.flat(2).map((line) => line.width)),
  ];
  const edge = isNarrow ? 12 : 20;
  const left = edge + Math.ceil(Math.max(...widths)) + (isNarrow ? 12 : 18);
  const right = width - edge;

  const hasBallots = context.view === "ballots";
  const top = hasBallots || run.phases || run.annotation?.cycle ? 80 : 40; // the first lifeline
  const drop = (isDetailed ? 20 : 42) + 16 * (run.annotation?.marks?.length ?? 0); // to the axis
  const lastRows = Math.max(...new Set(margins[run.n - 1].map(({ length }) => length)));
  const bottom = Math.max(drop + 26, 16 + LINE_HEIGHT * lastRows);
  let maxRowHeight = isDetailed ? ROW_HEIGHT.maxDetailed : ROW_HEIGHT.max;
  if (hasBallots) maxRowHeight = ROW_HEIGHT.maxBallots;
  const rowHeight = clamp(
    Math.floor((maxHeight - top - bottom) / (run.n - 1)),
    ROW_HEIGHT.min,
    maxRowHeight,
  );

  const { min, max } = WINDOW_STEPS;
  const windowSteps = isDetailed ? clamp(Math.round(width / PIXELS_PER_STEP), min, max) : max;
  const isWindowed = !hasBallots && run.N > MAX_SQUEEZE * windowSteps;
  const span = isWindowed ? medianSpan(run, windowSteps) : run.uEnd - run.uStart;
  const pixelsPerUnit = (right - left) / span;
  // Each phase is stretched or squeezed to their mean length, so that a quick one stays legible.
  const phases = (isWindowed ? [] : (run.phases ?? [])).map(([a, b]) => [
    run.U[a],
    run.U[b] - run.U[a],
  ]);
  const mean = phases.reduce((sum, [, length]) => sum + length / phases.length, 0);
  const stretch = (u: number) =>
    phases.reduce(
      (v, [start, length]) => v + clamp((u - start) / (length || 1), 0, 1) * (mean - length),
      u,
    );
  return {
    width,
    height: top + rowHeight * (run.n - 1) + bottom,
    names,
    fieldWidth,
    /** The height at which the time axis runs. */
    axis: top + rowHeight * (run.n - 1) + drop,
    edge,
    left,
    right,
    /** How far marks may extend to the left of `left`. */
    bleed: isWindowed ? 3 : 8,
    /** Whether only a part of the run is visible, which slides as time passes. */
    isWindowed,
    /** The display time that is visible at once. */
    span,
    pixelsPerUnit,
    /** Return the earliest display time that is visible when the cursor is at u. */
    getWindowStart: (u: number) => clamp(u - span / 2, run.uStart, run.uEnd - span),
    /** Return the distance from the start of the run to a display time. */
    toX: (u: number) => round((stretch(u) - run.uStart) * pixelsPerUnit),
    toY: (node: number) => top + rowHeight * node,
  };
}

/** Return the median display time covered by a number of consecutive steps. */
function medianSpan({ U, uStart, uEnd }: Run, steps: number) {
  const spans = U.slice(0, -steps).map((u, k) => U[k + steps] - u);
  const median = spans.sort((a, b) => a - b)[spans.length >> 1];
  return clamp(median, TAIL, uEnd - uStart); // On a linear axis, they may all be simultaneous.
}
