/*
 * Finds the line that separates the two sides of a partition, and where a route runs into it.
 *
 * A fence is a curve through the ring, or else a box around one side. It is used only if the links
 * that are down are exactly those that cross it. Otherwise cuts.ts marks them one by one.
 */

import type { Link } from "../../scene/types.ts";
import { coveredArea, enclose, type Box } from "../boxes.ts";
import { curveToPath, pointAt, type Curve, type Point } from "../curves.ts";
import { attrs, path, svg } from "../svg.ts";
import type { Board } from "./board.ts";

const SEGMENTS = 16; // straight lines that stand for a curve
const PADDING = { row: 5, node: 9 }; // pixels between a node and a box around it

export interface Fence {
  /** The corners of a line that follows it. */
  points: Point[];
  /** Where its label can go, best first. */
  labelSpots: Point[];
  draw(): SVGElement;
}

/** Return a fence that is in the way of exactly the links that are down, if there is one. */
export function findFence(links: Link[], board: Board): Fence | undefined {
  const nodes = [...board.boxes.keys()];
  for (const inside of listSides(links, board)) {
    const outside = nodes.filter((node) => !inside.includes(node));
    const fences = [planBorder(inside, board), planBox(inside, outside, board)];
    const fence = fences.find((fence) => fence && !isInTheWay(fence, outside, board));
    if (fence) return fence;
  }
}

/** Return the fraction of a route at which it first meets a fence, if it does. */
export function findCrossing(route: Curve, { points }: Fence) {
  const samples = sample(route);
  for (let i = 1; i < samples.length; i++)
    for (let j = 1; j < points.length; j++) {
      const share = intersect(samples[i - 1], samples[i], points[j - 1], points[j]);
      if (share !== undefined) return (i - 1 + share) / SEGMENTS;
    }
}

/** If exactly the links between two groups are down, return both, the more compact one first. */
function listSides(links: Link[], { boxes }: Board) {
  const cut = new Set(links.map(String));
  const nodes = [...boxes.keys()];
  // The near side is that of node 0.
  const near = nodes.filter((node) => !cut.has(`0,${node}`));
  const far = nodes.filter((node) => cut.has(`0,${node}`));
  const isSplit = near.every((i) => far.every((j) => cut.has(`${i},${j}`) && cut.has(`${j},${i}`)));
  // The count rules out any other link being down, such as one within a side.
  if (!far.length || !isSplit || cut.size !== 2 * near.length * far.length) return [];

  function measureArea(group: number[]) {
    const { width, height } = enclose(group.map((node) => boxes[node]));
    return width * height;
  }
  return [near, far].sort((a, b) => measureArea(a) - measureArea(b));
}

/**
 * Return whether a fence crosses a route between two of these nodes. They are on the same side, so
 * the fence would then seem to cut a link that is up.
 */
function isInTheWay(fence: Fence, nodes: number[], { getBorder, getRoute }: Board) {
  // Only a ring has `getBorder`, and only a ring has direct routes. The other boards' routes make
  // detours that no box could avoid, so their fences aren't checked.
  if (!getBorder) return false;
  const isCrossed = (from: number, to: number) =>
    from !== to && findCrossing(getRoute(from, to), fence) !== undefined;
  return nodes.some((from) => nodes.some((to) => isCrossed(from, to)));
}

function planBorder(inside: number[], board: Board): Fence | undefined {
  const curve = board.getBorder?.(inside);
  if (!curve) return;
  return {
    points: sample(curve),
    labelSpots: [pointAt(curve, 0), pointAt(curve, 1)],
    draw: () => path("", curveToPath(curve)),
  };
}

function planBox(inside: number[], outside: number[], { boxes, table }: Board): Fence | undefined {
  const getBoxes = (group: number[]): Box[] => group.map((node) => boxes[node]);
  const box = enclose(getBoxes(inside), table ? PADDING.row : PADDING.node);
  if (coveredArea(box, getBoxes(outside))) return;
  const { width, height } = box;
  const left = box.x - width / 2;
  const top = box.y - height / 2;
  const right = left + width;
  const bottom = top + height;
  return {
    points: [
      { x: left, y: top },
      { x: right, y: top },
      { x: right, y: bottom },
      { x: left, y: bottom },
      { x: left, y: top },
    ],
    labelSpots: table ? [] : [{ x: box.x, y: bottom }],
    draw: () => svg("rect", attrs({ x: left, y: top, width, height, rx: 14 })),
  };
}

const sample = (curve: Curve) =>
  Array.from({ length: SEGMENTS + 1 }, (_, i) => pointAt(curve, i / SEGMENTS));

/** If the segment from a to b meets the one from c to d, return the fraction of the way to b. */
function intersect(a: Point, b: Point, c: Point, d: Point) {
  const determinant = (b.x - a.x) * (d.y - c.y) - (b.y - a.y) * (d.x - c.x);
  const first = ((c.x - a.x) * (d.y - c.y) - (c.y - a.y) * (d.x - c.x)) / determinant;
  const second = ((c.x - a.x) * (b.y - a.y) - (c.y - a.y) * (b.x - a.x)) / determinant;
  if (0 <= first && first <= 1 && 0 <= second && second <= 1) return first;
}
