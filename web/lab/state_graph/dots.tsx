/*
 * Draws the dots of a state graph.
 *
 * Dots are zero-length strokes with round caps, so a few paths can draw thousands of them. A dot is
 * a stack of such discs, largest first: a ring is a disc with a smaller, paper-colored one on top.
 * Each path's class names its color in state_graph.css.
 */

import { SHARED_SLOT } from "../scene/chips.ts";
import { round } from "../shared/values.ts";
import type { Graph, Kind } from "./graph.ts";

const SMALL_RADIUS = 4.5; // Smaller dots get thinner and simpler marks.
const CORE_SHARE = 0.62; // of the radius, in a dot that has a rim

/** A line [x1, y1, x2, y2], measured in radii from the center of a dot. */
type Stroke = [number, number, number, number];

const CENTER: Stroke[] = [[0, 0, 0, 0]];
/* The pattern of each palette slot. A small dot gets only the first stroke. */
// prettier-ignore
const HATCHES: Stroke[][] = [
  [[0, -0.62, 0, 0.62], [-0.42, -0.4, -0.42, 0.4], [0.42, -0.4, 0.42, 0.4]],
  [[-0.62, 0, 0.62, 0], [-0.4, -0.42, 0.4, -0.42], [-0.4, 0.42, 0.4, 0.42]],
  [...CENTER, [-0.4, -0.4, -0.4, -0.4], [-0.4, 0.4, -0.4, 0.4], [0.4, -0.4, 0.4, -0.4], [0.4, 0.4, 0.4, 0.4]],
  [[-0.45, 0.45, 0.45, -0.45]],
  [],
  [[-0.45, -0.45, 0.45, 0.45]],
];
/* The mark on a failure, by `Kind.sign`: a slash if it is stuck, and two bars for disagreement. */
// prettier-ignore
const SIGNS: Record<string, Stroke[]> = {
  none: [[-0.5, 0.5, 0.5, -0.5]],
  ne: [[-0.55, -0.25, 0.55, -0.25], [-0.55, 0.25, 0.55, 0.25]],
};

interface DotsProps {
  graph: Graph;
  /** Null draws pivots, from which one node's next step can settle either outcome. */
  kind: Kind | null;
  centers: [x: number, y: number][];
  radius: number;
}

/** The dots for one kind of configuration. */
export function Dots({ graph, kind, centers, radius }: DotsProps) {
  const diameter = 2 * radius;
  const isSmall = radius < SMALL_RADIUS;

  /** Draw the same strokes on every dot. Their coordinates are in units of `scale`. */
  function drawStrokes(color: string, width: number, strokes: Stroke[], scale = radius) {
    const at = (center: number, offset: number) => round(center + offset * scale);
    let path = "";
    for (const [x, y] of centers) {
      for (const [x1, y1, x2, y2] of strokes)
        path += `M${at(x, x1)} ${at(y, y1)}L${at(x, x2)} ${at(y, y2)}`;
    }
    return <path class={color} d={path} stroke-width={round(width)} />;
  }
  const drawDisc = (color: string, width: number) => drawStrokes(color, width, CENTER);

  // A pivot is a bull's-eye.
  if (!kind)
    return (
      <g>
        {drawDisc("ink", diameter + 0.8)}
        {drawDisc("paper", diameter - 2)}
        {drawDisc("ink", 0.8 * radius)}
      </g>
    );

  // A failure is a dark disc with its sign.
  const { sign, valency, decided } = kind;
  if (sign)
    return (
      <g>
        {drawDisc("ink", diameter + 2)}
        {drawStrokes("paper", isSmall ? 1.2 : 1.6, SIGNS[sign])}
      </g>
    );

  // An open outcome is a ring. If the valency is unknown, it is faint and has a speck in it.
  const value = valency?.length === 1 ? valency[0] : decided[0];
  if (value === undefined)
    return (
      <g>
        {drawDisc(valency ? "dim" : "faint", diameter)}
        {drawDisc("paper", diameter - (isSmall ? 2.2 : 3))}
        {!valency && drawDisc("faint", 2.4)}
      </g>
    );

  // Otherwise it has the value's color and pattern, inside a rim once some node has decided.
  const slot = graph.slots.get(value) ?? SHARED_SLOT;
  const hasRim = decided.length > 0;
  const coreRadius = hasRim ? round(radius * CORE_SHARE) : radius;
  const hatch = coreRadius < SMALL_RADIUS ? HATCHES[slot].slice(0, 1) : HATCHES[slot];
  return (
    <g data-slot={slot}>
      {hasRim && drawDisc(getRimColor(kind), diameter + 1.4)}
      {hasRim && drawDisc("paper", diameter - 1)}
      {drawDisc("fill", 2 * coreRadius)}
      {drawStrokes("bars", isSmall ? 1 : 1.3, hatch, coreRadius)}
    </g>
  );
}

function getRimColor({ valency }: Kind) {
  if (!valency) return "faint";
  return valency.length === 1 ? "line" : "ink";
}

/** Return the `kind` to draw a point with. */
export const getDotKind = (graph: Graph, point: number) =>
  graph.pivots.has(point) ? null : graph.kindOf(point);

/** A single dot, for use in text. */
export const Sample = (props: Pick<DotsProps, "graph" | "kind">) => (
  <svg viewBox="0 0 18 18" width={18} height={18} aria-hidden>
    <Dots {...props} centers={[[9, 9]]} radius={6.5} />
  </svg>
);
