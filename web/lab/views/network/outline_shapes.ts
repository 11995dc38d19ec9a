/*
 * The shapes that outline a group of nodes, and the label that goes with them. outlines.ts decides
 * which to draw. All lengths are in pixels.
 */

import { clip, type Ruler } from "../../shared/text.ts";
import { round } from "../../shared/values.ts";
import { coveredArea, enclose, square, type Box } from "../boxes.ts";
import { mixPoints, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, svg, translate } from "../svg.ts";
import type { Board } from "./board.ts";

const HULL_PADDING = 9;
const LABEL = { fontSize: 13, weight: 650, padding: 9, signWidth: 21, lineHeight: 17, maxLines: 2 };
/** The fractions of a line at which to test it for obstacles. */
export const FRACTIONS = Array.from({ length: 9 }, (_, i) => (i + 1) / 10);

/** Draw a rounded rectangle that is larger than a box by `margin` on each side. */
export const drawFrame = (
  className: string,
  { x, y, width, height }: Box,
  margin: number,
  radius: number,
) =>
  svg(
    "rect",
    attrs({ class: className, x: x - width / 2 - margin, y: y - height / 2 - margin, rx: radius }),
    attrs({ width: width + 2 * margin, height: height + 2 * margin }),
  );

/** Shade a majority as a whole or, if other nodes are between its members, pair by pair. */
export function drawShade(members: Box[], { boxes, radius }: Board) {
  const outsiders = boxes.filter((box) => !members.includes(box));
  const isClearBetween = (a: Box, b: Box) =>
    FRACTIONS.every(
      (fraction) => !coveredArea(square(mixPoints(a, b, fraction)), outsiders, radius),
    );
  // Each member is also paired with itself, so that it is shaded even if it joins no other.
  const pairs = members.flatMap((a, i) => members.slice(i).map((b) => [a, b]));
  const clearPairs = pairs.filter(([a, b]) => isClearBetween(a, b));
  const groups = clearPairs.length < pairs.length ? clearPairs : [members];

  // A hull through the centers of the nodes' rounded corners is too small, and has sharp corners.
  // The wide stroke below grows it by the radius and the padding, which also rounds it.
  const hulls = groups.map((group) =>
    findConvexHull(group.flatMap((box) => listInnerCorners(box, radius))),
  );
  return path("hull", hulls.map(polygonToPath).join(""), {
    "stroke-width": 2 * (radius + HULL_PADDING),
  });
}

/** Return the centers of a box's rounded corners. */
function listInnerCorners({ x, y, width, height }: Box, radius: number): Point[] {
  const dx = width / 2 - radius;
  const dy = height / 2 - radius;
  return [
    { x: x - dx, y: y - dy },
    { x: x - dx, y: y + dy },
    { x: x + dx, y: y - dy },
    { x: x + dx, y: y + dy },
  ];
}

const polygonToPath = (corners: Point[]) =>
  `M${corners.map(({ x, y }) => `${round(x)} ${round(y)}`).join("L")}Z`;

/** Return the corners of the convex hull of some points, by Andrew's monotone chain. */
function findConvexHull(points: Point[]) {
  const turn = (a: Point, b: Point, c: Point) =>
    (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
  function traceSide(sorted: Point[]) {
    const chain: Point[] = [];
    for (const point of sorted) {
      while (chain.length > 1 && turn(chain.at(-2)!, chain.at(-1)!, point) <= 0) chain.pop();
      chain.push(point);
    }
    return chain;
  }
  const leftToRight = points.toSorted((a, b) => a.x - b.x || a.y - b.y);
  return [...traceSide(leftToRight), ...traceSide(leftToRight.toReversed())];
}

/** In a table, frame each group of adjacent rows, and join them with a line down to the label. */
export function drawBrackets(nodes: number[], members: Box[], label: Point) {
  const groups: Box[][] = [];
  for (const [i, box] of members.entries()) {
    const isAdjacent = nodes[i - 1] === nodes[i] - 1;
    if (isAdjacent) groups.at(-1)!.push(box);
    else groups.push([box]);
  }
  const frames = groups.map((group) => drawFrame("edge", enclose(group), 3, 9));
  return [frames, path("edge", `M${label.x} ${members[0].y}V${label.y}`)];
}

interface LabelOptions {
  /** The name of a symbol to go before the text. */
  sign?: string;
  maxWidth: number;
  zoom?: number;
}

/** Draw a label centered on the origin. It wraps if it must. */
export function drawLabel(ruler: Ruler, text: string, { sign, maxWidth, zoom = 1 }: LabelOptions) {
  const { fontSize, weight, padding, signWidth, lineHeight, maxLines } = LABEL;
  const room = maxWidth / zoom;
  const indent = sign ? padding + signWidth : padding;
  const measure = (line: string) => ruler.width(line, fontSize, weight) + indent + padding;

  const wrapped = [""];
  for (const word of clip(text).split(" ")) {
    const longer = `${wrapped.at(-1)} ${word}`;
    if (measure(longer) > room && wrapped.length < maxLines) wrapped.push(word);
    else wrapped[wrapped.length - 1] = longer.trim();
  }
  const lines = wrapped.map((line) =>
    ruler.truncate(line, room - indent - padding, fontSize, weight),
  );

  const width = Math.max(...lines.map(measure));
  const height = 10 + lineHeight * lines.length;
  const el = svg(
    "g.label",
    attrs({ transform: `scale(${zoom})${translate(-width / 2, -height / 2)}` }),
    svg("rect", attrs({ width, height, rx: 13.5 })),
    sign && g(attrs({ transform: translate(17, height / 2) }), signDisc(sign, 10)),
    lines.map((line, row) => svg("text", attrs({ x: indent, y: 18 + lineHeight * row }), line)),
  );
  const isWhole = lines.every((line, row) => line === wrapped[row]);
  return { el, width: zoom * width, height: zoom * height, isWhole };
}
