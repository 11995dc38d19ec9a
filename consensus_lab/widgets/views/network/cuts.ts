/* Draws the links that are down. */

import { coveredArea, enclose, square, type Box } from "../boxes.ts";
import { curveToPath, pointAt } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, path, s, translate } from "../svg.ts";
import type { Board } from "./board.ts";

const MAX_CROSSES = 3;

/** Fence off a partition, or cross out each link that is down. If most are, draw those that are up. */
export function drawCuts(links: number[][], { boxes, getRoute, table, obstacles }: Board) {
  const cut = new Set(links.map(String));
  const fence = findFence(cut, boxes, table ? 5 : 9);
  if (fence) {
    const label = { x: fence.x, y: fence.y + fence.height / 2, width: 64, height: 16 };
    if (table || coveredArea(label, obstacles)) return { elements: [drawFence(fence)], boxes: [] };
    return { elements: [drawFence(fence, "partition")], boxes: [label] };
  }
  const severed = links.filter(([from, to]) => from < to || !cut.has(`${to},${from}`));
  const pairs = boxes.flatMap((_, i) => boxes.slice(0, i).map((_, j) => [j, i]));
  const live = pairs.filter(([a, b]) => !cut.has(`${a},${b}`) && !cut.has(`${b},${a}`));
  if (!table && severed.length > MAX_CROSSES && severed.length >= live.length) {
    const wires = live.map(([a, b]) =>
      path("live-wire", `M${boxes[a].x} ${boxes[a].y}L${boxes[b].x} ${boxes[b].y}`),
    );
    return { elements: wires, boxes: [] };
  }
  const crosses = severed.map(([from, to]) => square(pointAt(getRoute(from, to), 0.5), 14));
  const elements = severed.map(([from, to], i) =>
    s(
      "g.severed",
      attrs({ "data-link": `${from} ${to}` }),
      path("wire", curveToPath(getRoute(from, to))),
      path("", crossPath(6), { transform: translate(crosses[i].x, crosses[i].y) }),
    ),
  );
  return { elements, boxes: table ? [] : crosses };
}

/** Return the smallest box that is crossed by exactly the links that are cut, if there is one. */
function findFence(cut: Set<string>, boxes: Box[], padding: number): Box | undefined {
  const nodes = [...boxes.keys()];
  const getBoxes = (group: number[]) => group.map((i) => boxes[i]);
  const fences = nodes.flatMap((first) => {
    const inside = nodes.filter((i) => !cut.has(`${first},${i}`));
    const outside = nodes.filter((i) => !inside.includes(i));
    const fence = enclose(getBoxes(inside), padding);
    const isExact =
      cut.size === 2 * inside.length * outside.length &&
      outside.every((j) => inside.every((i) => cut.has(`${i},${j}`) && cut.has(`${j},${i}`)));
    return outside.length && isExact && !coveredArea(fence, getBoxes(outside)) ? [fence] : [];
  });
  return fences.sort((a, b) => a.width * a.height - b.width * b.height)[0];
}

const drawFence = ({ x, y, width, height }: Box, label?: string) =>
  s(
    "g.fence",
    attrs({ transform: translate(x - width / 2, y - height / 2) }),
    s("rect", attrs({ width, height, rx: 14 })),
    label && s("text", attrs({ x: width / 2, y: height + 7, "text-anchor": "middle" }), label),
  );
