/* Draws the links that are down. */

import { findCuts, findCutStep } from "../../scene/network.ts";
import type { Run } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { coveredArea, square } from "../boxes.ts";
import { curveToPath, pointAt, sliceCurve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, path, s, translate } from "../svg.ts";
import type { Board } from "./board.ts";
import { findCrossing, findFence, type Fence } from "./fences.ts";

const MAX_CROSSES = 3;
const CROSS_PLACE = 0.5; // of a route

/** Fence off a partition, or cross out each link that is down. If most are, draw those that are up. */
export function drawCuts(links: number[][], board: Board) {
  const fence = findFence(links, board);
  if (fence) return drawFence(fence, board);
  const { boxes, getRoute, table } = board;
  const cut = new Set(links.map(String));
  const severed = links.filter(([from, to]) => from < to || !cut.has(`${to},${from}`));
  const pairs = boxes.flatMap((_, i) => boxes.slice(0, i).map((_, j) => [j, i]));
  const live = pairs.filter(([a, b]) => !cut.has(`${a},${b}`) && !cut.has(`${b},${a}`));
  if (!table && severed.length > MAX_CROSSES && severed.length >= live.length) {
    const wires = live.map(([a, b]) =>
      path("live-wire", `M${boxes[a].x} ${boxes[a].y}L${boxes[b].x} ${boxes[b].y}`),
    );
    return { elements: wires, boxes: [] };
  }
  const crosses = severed.map(([from, to]) => square(pointAt(getRoute(from, to), CROSS_PLACE), 14));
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

function drawFence(fence: Fence, { obstacles }: Board) {
  const labels = fence.labelSpots.map(({ x, y }) => ({ x, y, width: 64, height: 16 }));
  const label = labels.find((box) => !coveredArea(box, obstacles));
  if (!label) return { elements: [s("g.fence", fence.draw())], boxes: [] };
  const text = s(
    "text",
    attrs({ x: label.x, y: label.y + 7, "text-anchor": "middle" }),
    "partition",
  );
  return { elements: [s("g.fence", fence.draw(), text)], boxes: [label] };
}

/** Return a function that gives the route of a message. That of a lost one ends where its link is cut. */
export function createRouteFinder(run: Run, board: Board) {
  const fences = new Map<string, Fence | undefined>(); // by the links that are down

  return function findRoute(m: Message) {
    const route = board.getRoute(m.from, m.to);
    const step = findCutStep(run, m);
    if (step === undefined) return route;
    const links = findCuts(run, step);
    const key = String(links);
    if (!fences.has(key)) fences.set(key, findFence(links, board));
    const fence = fences.get(key);
    const crossing = fence && findCrossing(route, fence);
    return sliceCurve(route, 0, crossing ?? CROSS_PLACE);
  };
}
