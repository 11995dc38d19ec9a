/* Decides the size of the space-time diagram, and maps times and nodes to its coordinates. */

import type { Run } from "../../scene/run.ts";
import { clamp, round } from "../../shared/values.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";

/** The number of steps that a long run shows at a time. */
const WINDOW_STEPS = { min: 32, max: 80 };
const PIXELS_PER_STEP = 10; // in a detailed diagram
const MAX_SQUEEZE = 1.375; // a run that is only this much longer than the window is shown whole
const ROW_HEIGHT = { min: 20, max: 156, maxDetailed: 104 };

export type Layout = ReturnType<typeof layOutDiagram>;

/** The node names start at `edge`, and the lifelines run from `left` to `right`. */
export function layOutDiagram({ run, ruler, width, maxHeight, isDetailed, ...display }: Context) {
  const isNarrow = width < NARROW_WIDTH;
  const names = run.names.map((name) => ruler.truncate(name, 92, 13, 650));
  const roles = display.roles ?? [];
  const nameWidth = Math.ceil(Math.max(...names.map((name) => ruler.width(name, 13, 650))));
  const roleWidths = roles.map((role) => Math.ceil(ruler.width(role, 12)) + 14);
  const edge = isNarrow ? 16 : 20;
  const left = edge + Math.max(nameWidth + (isNarrow ? 26 : 34), ...roleWidths);
  const right = width - 22;

  const top = 40; // the first lifeline
  const hasTwoLabelRows = !isDetailed && (display.fields?.[run.n - 1]?.length ?? 0) > 1;
  const bottom = run.annotation || hasTwoLabelRows ? 58 : 38;
  const rowHeight = clamp(
    Math.floor((maxHeight - top - bottom) / (run.n - 1)),
    ROW_HEIGHT.min,
    isDetailed ? ROW_HEIGHT.maxDetailed : ROW_HEIGHT.max,
  );

  const { min, max } = WINDOW_STEPS;
  const windowSteps = isDetailed ? clamp(Math.round(width / PIXELS_PER_STEP), min, max) : max;
  const isWindowed = run.N > MAX_SQUEEZE * windowSteps;
  const span = isWindowed ? medianSpan(run, windowSteps) : run.uEnd - run.uStart;
  const pixelsPerUnit = (right - left) / span;
  return {
    width,
    height: top + rowHeight * (run.n - 1) + bottom,
    names,
    roles,
    nameWidth,
    edge,
    left,
    right,
    /** How far marks may extend to the left of `left`. */
    bleed: isWindowed ? 3 : 12,
    /** Whether only a part of the run is visible, which slides as time passes. */
    isWindowed,
    /** The display time that is visible at once. */
    span,
    pixelsPerUnit,
    /** Return the earliest display time that is visible when the cursor is at u. */
    getWindowStart: (u: number) => clamp(u - span / 2, run.uStart, run.uEnd - span),
    /** Return the distance from the start of the run to a display time. */
    toX: (u: number) => round((u - run.uStart) * pixelsPerUnit),
    toY: (node: number) => top + rowHeight * node,
  };
}

/** Return the median display time covered by a number of consecutive steps. */
function medianSpan({ U, uStart, uEnd }: Run, steps: number) {
  const spans = U.slice(0, -steps).map((u, k) => U[k + steps] - u);
  return Math.min(spans.sort((a, b) => a - b)[spans.length >> 1], uEnd - uStart);
}
