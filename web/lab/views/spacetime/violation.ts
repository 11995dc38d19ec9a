/*
 * Marks where a run goes wrong in the space-time diagram: a ring on each node concerned, and a badge
 * under the last lifeline. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import type { Violation } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { drawLabel } from "../network/outline_shapes.ts";
import { findViolation } from "../network/outline_selection.ts";
import { attrs, circle, g, path, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { createMark } from "./item.ts";
import type { Layout, Viewport } from "./coordinates.ts";

export const RING_RADIUS = 13;
const BADGE_GAP = 6; // above the axis

/** Return the violation to mark. */
export const chooseViolation = (context: Context) =>
  context.view === "ballots" ? undefined : findViolation(context, context.run.stepCount);

/** Return the nodes that conflict, or else the one that takes the step. No step is to blame for a wait. */
export function listCulprits(run: Run, { between, eventual, violated }: Violation) {
  if (between.length) return between;
  return eventual || violated === 0 ? [] : [run.steps[violated - 1].node];
}

export function listViolation({ run, isSparse }: Context, { violation, axis, toX, toY }: Layout) {
  if (!violation) return [];
  function draw() {
    const x = toX(run.displayTimes[violation!.violated]);
    const ys = listCulprits(run, violation!).map(toY);
    const top = ys.length ? ys[0] + RING_RADIUS : toY(0) - RING_RADIUS;
    return g(
      attrs({ class: "violation-mark" }),
      isSparse && path("violation-line", `M${x} ${top}V${axis - BADGE_GAP}`),
      ys.map((y) => circle("culprit", RING_RADIUS, { transform: translate(x, y) })),
    );
  }
  return [createMark(violation.violated, draw)];
}

const drawHeadline = ({ ruler }: Context, { headline, sign }: Violation, maxWidth: number) =>
  drawLabel(ruler, headline, { sign, maxWidth });

/** Return the room that a badge needs above the axis. */
export const measureBadge = (context: Context, violation: Violation, maxWidth: number) =>
  drawHeadline(context, violation, maxWidth).height + BADGE_GAP;

/** Draw the badge, from the step of the violation on. Explore has a list of verdicts instead. */
export function drawBadge(viewport: Viewport) {
  const { layout, k, left, right, isDetailed } = viewport;
  const { violation, axis, xs } = layout;
  if (!violation || isDetailed || k < violation.violated) return [];
  const { el, width, height } = drawHeadline(viewport, violation, layout.right - layout.left);
  const ideal = xs[violation.violated];
  const x = clamp(ideal, left + width / 2, right - width / 2);
  const transform = translate(x, axis - BADGE_GAP - height / 2);
  return [g(attrs({ class: "violation", transform }), el)];
}
