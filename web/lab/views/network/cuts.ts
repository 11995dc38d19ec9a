/*
 * Draws the links that are down, which are called cuts, and ends a lost message's route at its cut.
 */

import { findCuts, findCutStep } from "../../scene/network.ts";
import type { Run } from "../../scene/run.ts";
import type { Link, Message } from "../../scene/types.ts";
import { coveredArea, square, type Box } from "../boxes.ts";
import { curveToPath, pointAt, sliceCurve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { crosses } from "../spacetime/placement.ts";
import { attrs, path, svg, translate } from "../svg.ts";
import type { Board } from "./board.ts";
import { findCrossing, findFence, type Fence } from "./fences.ts";

const MAX_CROSSES = 3;
const CROSS_PLACE = 0.5; // of a route

/** What to draw, and the boxes that messages' labels must avoid. */
interface Drawing {
  elements: SVGElement[];
  boxes: Box[];
}

/**
 * Draw the links that are down, in one of three ways. A partition gets a fence. Otherwise each link
 * gets a cross, unless most are down, in which case the links that are up are drawn as wires.
 */
export function drawCuts(links: Link[], board: Board): Drawing {
  const fence = findFence(links, board);
  if (fence) return drawFence(fence, board);

  // A link as a string is "from,to", such as "0,2".
  const keys = new Set(links.map(String));
  const isDown = (from: number, to: number) => keys.has(`${from},${to}`);
  // A link that is down in both directions gets one cross.
  const severed = links.filter(([from, to]) => from < to || !isDown(to, from));
  const live: Link[] = [];
  for (const to of board.boxes.keys())
    for (let from = 0; from < to; from++)
      if (!isDown(from, to) && !isDown(to, from)) live.push([from, to]);

  const areMostDown = severed.length > MAX_CROSSES && severed.length >= live.length;
  return areMostDown && !board.table ? drawWires(live, board) : drawCrosses(severed, board);
}

/** Draw the links that a system has as wires, and a cross on each of those that is among the `cuts`. */
export function drawTopology(links: Link[], cuts: Link[], board: Board): Drawing {
  const down = new Set(cuts.map(String));
  const isDown = (link: Link) => down.has(String(link));
  const undirected = (links: Link[]) => [
    ...new Map(
      links.map((link) => [String([Math.min(...link), Math.max(...link)]), link]),
    ).values(),
  ];
  const wires = drawWires(undirected(links.filter((link) => !isDown(link))), board);
  const crosses = drawCrosses(undirected(links.filter(isDown)), board);
  return { elements: [...wires.elements, ...crosses.elements], boxes: crosses.boxes };
}

/** A wire is straight, unless it would then seem to end at a third node. */
function drawWires(links: Link[], { boxes, getRoute }: Board): Drawing {
  const elements = links.map(([from, to]) => {
    const [start, end] = [boxes[from], boxes[to]];
    const isBlocked = boxes.some(
      (box) => box !== start && box !== end && crosses({ start, end }, box),
    );
    const straight = `M${start.x} ${start.y}L${end.x} ${end.y}`;
    return path("live-wire", isBlocked ? curveToPath(getRoute(from, to)) : straight);
  });
  return { elements, boxes: [] };
}

function drawCrosses(links: Link[], { getRoute, table }: Board): Drawing {
  const crosses = links.map(([from, to]) => square(pointAt(getRoute(from, to), CROSS_PLACE), 14));
  const elements = links.map(([from, to], i) =>
    svg(
      "g.severed",
      attrs({ "data-link": `${from} ${to}` }),
      path("wire", curveToPath(getRoute(from, to))),
      path("", crossPath(6), { transform: translate(crosses[i].x, crosses[i].y) }),
    ),
  );
  return { elements, boxes: table ? [] : crosses };
}

function drawFence(fence: Fence, { obstacles }: Board): Drawing {
  const labels = fence.labelSpots.map(({ x, y }) => ({ x, y, width: 64, height: 16 }));
  const label = labels.find((box) => !coveredArea(box, obstacles));
  if (!label) return { elements: [svg("g.fence", fence.draw())], boxes: [] };
  const text = svg(
    "text",
    attrs({ x: label.x, y: label.y + 7, "text-anchor": "middle" }),
    "partition",
  );
  return { elements: [svg("g.fence", fence.draw(), text)], boxes: [label] };
}

/**
 * Return a function that gives the route of a message. That of a lost one ends where its link is
 * cut.
 */
export function createRouteFinder(run: Run, board: Board) {
  const fences = new Map<string, Fence | undefined>(); // by the links that are down

  return function findRoute(message: Message) {
    const route = board.getRoute(message.from, message.to);
    const step = findCutStep(run, message);
    if (step === undefined) return route;
    const links = findCuts(run, step);
    const key = String(links);
    if (!fences.has(key)) fences.set(key, findFence(links, board));
    const fence = fences.get(key);
    const crossing = fence && findCrossing(route, fence);
    return sliceCurve(route, 0, crossing ?? CROSS_PLACE);
  };
}
