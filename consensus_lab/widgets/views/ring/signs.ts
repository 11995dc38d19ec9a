/* What is drawn between the nodes of the ring: cut links, conflicts and timeouts. */

import type { Property } from "../../scene/types.ts";
import type { Ruler } from "../../shared/text.ts";
import { coveredArea, square, type Box } from "../boxes.ts";
import { curveToPath } from "../curves.ts";
import { crossPath, signDisc } from "../glyphs.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Ring } from "./layout.ts";

const SIGN_POSITIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74]; // along a conflict, best first
const SIGN_SIZE = 34;
const CONFLICT_BEND = 32; // pixels; keeps the line clear of messages

/** A drawing, and the space that pills should leave for it. */
export interface Sign {
  el: SVGElement;
  box?: Box;
}

/** Draw a link from its sender to the middle, so that a one-way cut is half a line. */
export function drawCut({ nodes }: Ring, [from, to]: number[]) {
  const [a, b] = [nodes[from], nodes[to]];
  const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2];
  return s(
    "g.cut",
    attrs({ "data-link": `${from} ${to}`, "data-slot": 0 }), // for its red
    s("line", attrs({ x1: a.x, y1: a.y, x2: x, y2: y })),
    path("", crossPath(5), { transform: translate(x, y) }),
  );
}

/** Join the nodes that violate a property. `shift` moves its sign along the line, in sign widths. */
export function drawConflict(
  { nodes, r, cx, cy }: Ring,
  { sign, between }: Property,
  shift: number,
  obstacles: Box[],
): Sign {
  const drawSign = (x: number, y: number, radius: number) =>
    g(attrs({ transform: translate(x, y) }), signDisc(sign, radius));
  const [a, b] = between.map((node) => nodes[node]);
  if (!b) return { el: drawSign(a.x + r * 0.8, a.y + r * 0.8, 11) };

  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const length = Math.hypot(dx, dy) || 1;
  const locate = (f: number, aside: number) => ({
    x: a.x + dx * f + (dy / length) * aside,
    y: a.y + dy * f - (dx / length) * aside,
  });
  const outward = (a.x + b.x - 2 * cx) * dy < (a.y + b.y - 2 * cy) * dx ? -1 : 1;
  const candidates = [outward * CONFLICT_BEND, -outward * CONFLICT_BEND].flatMap((bend) =>
    SIGN_POSITIONS.map((f) => {
      const center = locate(f + (shift * SIGN_SIZE) / length, 4 * f * (1 - f) * bend);
      return { bend, box: square(center, SIGN_SIZE) };
    }),
  );
  const { bend, box } = candidates.find(({ box }) => !coveredArea(box, obstacles)) ?? candidates[0];
  const start = (r + 12) / length;
  const points = [locate(start, 0), locate(0.5, 2 * bend), locate(1 - start, 0)];
  const line = path("line", curveToPath(points.flatMap(({ x, y }) => [x, y])));
  return { el: g(line, drawSign(box.x, box.y, 15)), box };
}

/** Label a node whose timer has fired, on the side that faces the center. */
export function drawTimeout({ nodes, r, cx, cy }: Ring, node: number, ruler: Ruler): Sign {
  const [width, height] = [ruler.width("timeout", 12, 650) + 16, 20];
  const { x, y } = nodes[node];
  const angle = Math.atan2(cy - y, cx - x);
  const [dx, dy] = [Math.cos(angle), Math.sin(angle)];
  const reach = r + (Math.abs(dx) * width + Math.abs(dy) * height) / 2.4;
  const box = { x: x + dx * reach, y: y + dy * reach, width, height };
  const el = g(
    attrs({ transform: translate(box.x - width / 2, box.y - height / 2) }),
    s("rect", attrs({ width, height, rx: 10 })),
    s("text", attrs({ x: 8, y: 14 }), "timeout"),
  );
  return { el, box };
}
