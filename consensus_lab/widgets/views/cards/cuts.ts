/* Draws the links that are down between cards. */

import { coveredArea, type Box } from "../boxes.ts";
import { curveToPath, pointAt } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, path, s, translate } from "../svg.ts";
import type { Router } from "./routes.ts";

/** Draw a fence around the nodes that a partition cuts off, or else cross out each link. */
export function drawCuts(links: number[][], boxes: Box[], getRoute: Router) {
  const cut = new Set(links.map(String));
  const fence = findFence(cut, boxes);
  if (fence) return [drawFence(fence)];
  return links
    .filter(([from, to]) => from < to || !cut.has(`${to},${from}`))
    .map(([from, to]) => {
      const curve = getRoute(from, to);
      const { x, y } = pointAt(curve, 0.5);
      return s(
        "g.severed",
        attrs({ "data-link": `${from} ${to}` }),
        path("wire", curveToPath(curve)),
        path("", crossPath(6), { transform: translate(x, y) }),
      );
    });
}

/** Return the smallest box that is crossed by exactly the links that are cut, if there is one. */
function findFence(cut: Set<string>, boxes: Box[]): Box | undefined {
  const nodes = [...boxes.keys()];
  const getBoxes = (group: number[]) => group.map((i) => boxes[i]);
  const fences = nodes.flatMap((first) => {
    const inside = nodes.filter((i) => !cut.has(`${first},${i}`));
    const outside = nodes.filter((i) => !inside.includes(i));
    const fence = enclose(getBoxes(inside));
    const isExact =
      cut.size === 2 * inside.length * outside.length &&
      outside.every((j) => inside.every((i) => cut.has(`${i},${j}`) && cut.has(`${j},${i}`)));
    return outside.length && isExact && !coveredArea(fence, getBoxes(outside)) ? [fence] : [];
  });
  return fences.sort((a, b) => a.width * a.height - b.width * b.height)[0];
}

function enclose(boxes: Box[]): Box {
  const left = Math.min(...boxes.map(({ x, width }) => x - width / 2)) - 6;
  const right = Math.max(...boxes.map(({ x, width }) => x + width / 2)) + 6;
  const top = Math.min(...boxes.map(({ y, height }) => y - height / 2)) - 8;
  const bottom = Math.max(...boxes.map(({ y, height }) => y + height / 2)) + 8;
  const [width, height] = [right - left, bottom - top];
  return { x: (left + right) / 2, y: (top + bottom) / 2, width, height };
}

const drawFence = ({ x, y, width, height }: Box) =>
  s(
    "g.fence",
    attrs({ transform: translate(x - width / 2, y - height / 2) }),
    s("rect", attrs({ width, height, rx: 14 })),
    s("text", attrs({ x: 16, y: 4 }), "partition"),
  );
