/* Dots are zero-length strokes with round caps, so a few paths can draw thousands of them. */

import { round } from "../shared/values.ts";
import type { Graph, Kind } from "./graph.ts";

const SMALL_RADIUS = 4.5; // Smaller dots get thinner and simpler marks.

/** A line [x1, y1, x2, y2], measured in radii from the center of a dot. */
type Stroke = [number, number, number, number];

const CENTER: Stroke[] = [[0, 0, 0, 0]];
/* The pattern of each palette slot. A small dot gets only the first stroke. */
// prettier-ignore
const HATCHES: Stroke[][] = [
  [[0, -0.62, 0, 0.62], [-0.42, -0.4, -0.42, 0.4], [0.42, -0.4, 0.42, 0.4]],
  [[-0.62, 0, 0.62, 0], [-0.4, -0.42, 0.4, -0.42], [-0.4, 0.42, 0.4, 0.42]],
  [...CENTER, ...[-0.4, 0.4].flatMap((x) => [-0.4, 0.4].map((y): Stroke => [x, y, x, y]))],
  [[-0.45, 0.45, 0.45, -0.45]],
  [],
];
// prettier-ignore
const SIGNS: Record<string, Stroke[]> = {
  none: [[-0.5, 0.5, 0.5, -0.5]],
  ne: [[-0.55, -0.25, 0.55, -0.25], [-0.55, 0.25, 0.55, 0.25]],
};

interface DotsProps {
  graph: Graph;
  /** Null draws pivots, from which one node's next step can settle either outcome. */
  kind: Kind | null;
  centers: number[][];
  r: number;
}

/** The dots for one kind of configuration. */
export function Dots({ graph, kind, centers, r }: DotsProps) {
  /** Draw the same strokes on every dot. By default, draw a disc whose diameter is `width`. */
  function draw(name: string, width: number, strokes = CENTER, scale = r) {
    const at = (x: number, dx: number) => round(x + dx * scale);
    const d = centers.flatMap(([x, y]) =>
      strokes.map(([x1, y1, x2, y2]) => `M${at(x, x1)} ${at(y, y1)}L${at(x, x2)} ${at(y, y2)}`),
    );
    return <path class={name} d={d.join("")} stroke-width={round(width)} />;
  }
  const isSmall = r < SMALL_RADIUS;
  if (!kind)
    return <g>{[draw("ink", 2 * r + 0.8), draw("paper", 2 * r - 2), draw("ink", 0.8 * r)]}</g>;
  const { sign, valency, decided } = kind;
  if (sign)
    return <g>{[draw("ink", 2 * r + 2), draw("paper", isSmall ? 1.2 : 1.6, SIGNS[sign])]}</g>;

  const isUnivalent = valency?.length === 1;
  const value = isUnivalent ? valency[0] : decided[0];
  if (value === undefined)
    return (
      <g>
        {draw(valency ? "dim" : "faint", 2 * r)}
        {draw("paper", 2 * r - (isSmall ? 2.2 : 3))}
        {!valency && draw("faint", 2.4)}
      </g>
    );
  const slot = graph.slots.get(value) ?? 4;
  const core = decided.length ? round(r * 0.62) : r;
  const rim = !valency ? "faint" : isUnivalent ? "line" : "ink";
  const hatch = core < SMALL_RADIUS ? HATCHES[slot].slice(0, 1) : HATCHES[slot];
  return (
    <g data-slot={slot}>
      {core < r && [draw(rim, 2 * r + 1.4), draw("paper", 2 * r - 1)]}
      {draw("fill", 2 * core)}
      {draw("bars", isSmall ? 1 : 1.3, hatch, core)}
    </g>
  );
}

/** Return the `kind` to draw a point with. */
export const getDotKind = (graph: Graph, point: number) =>
  graph.pivots.has(point) ? null : graph.kindOf(point);

/** A single dot, for use in text. */
export const Sample = (props: Pick<DotsProps, "graph" | "kind">) => (
  <svg viewBox="0 0 18 18" width={18} height={18} aria-hidden>
    <Dots {...props} centers={[[9, 9]]} r={6.5} />
  </svg>
);
