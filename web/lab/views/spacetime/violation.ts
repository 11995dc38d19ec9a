/*
 * Marks where a run goes wrong in the space-time diagram: a ring on each event concerned, a word on
 * each node that is stuck, and a badge under the last lifeline. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import type { Step, Violation } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { drawLabel } from "../network/outline_shapes.ts";
import { findViolation } from "../network/outline_selection.ts";
import { attrs, circle, g, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Layout, Viewport } from "./coordinates.ts";
import { createMark, type Item } from "./item.ts";
import { findActor } from "./marks.ts";

export const RING_RADIUS = 13;
const STUCK = { width: 48, height: 20 };
const BADGE_GAP = 6; // above the axis

/** Return the violation to mark. */
export const chooseViolation = (context: Context) =>
  context.view === "ballots" ? undefined : findViolation(context, context.run.stepCount);

/**
 * Return the steps that get a ring: the one that violates a property, or the part that each of two
 * nodes has in a conflict. No step is to blame for a wait, and a loss happens at no node.
 */
export function listRings(run: Run, violation: Violation) {
  const { between, eventual, violated } = violation;
  if (between.length) return between.map((node) => findPart(run, violation, node)).filter(Boolean);
  return eventual || violated === 0 || run.steps[violated - 1].kind === "drop" ? [] : [violated];
}

/** Return a node's last step that changes what a property reads, or 0 if it has none. */
function findPart({ steps }: Run, { name, violated, reads = [] }: Violation, node: number) {
  const fields = reads.filter(([each]) => each === node).map(([_node, field]) => field);
  function isPart({ set, mark }: Step) {
    const change = set?.[node];
    if (!change) return false;
    if (name === "Agreement") return mark === "decide";
    return !fields.length || change.fields.some(([field]) => fields.includes(field));
  }
  if (steps[violated - 1]?.set?.[node]) return violated;
  return steps.slice(0, violated).findLastIndex(isPart) + 1;
}

const listStuck = ({ violations }: Run) => [
  ...new Set(violations.flatMap(({ stuck = [] }) => stuck)),
];

/** Return the room that the marks of stuck nodes need after the lifelines. */
export const measureStuckMarks = (run: Run) => (listStuck(run).length ? STUCK.width : 0);

/** List the rings, which appear with the violation, and a mark at the end of each stuck node's line. */
export function listViolation(run: Run, { violation, xs, toX, toY }: Layout): Item[] {
  function drawRing(k: number) {
    const transform = translate(xs[k], toY(findActor(run, run.steps[k - 1])));
    return svg("g.violation-mark", circle("culprit", RING_RADIUS, { transform }));
  }
  function drawStuck(node: number) {
    const { width, height } = STUCK;
    return g(
      attrs({ class: "stuck", transform: translate(toX(run.displayEnd), toY(node)) }),
      svg("rect", attrs({ y: -height / 2, width, height, rx: height / 2 })),
      svg("text", attrs({ x: width / 2, y: 4 }), "stuck"),
    );
  }
  const rings = violation ? listRings(run, violation) : [];
  return [
    ...rings.map((k) => ({ ...createMark(k, () => drawRing(k)), revealedAt: violation!.violated })),
    ...listStuck(run).map((node) => createMark(run.stepCount, () => drawStuck(node))),
  ];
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
