/* Finds and draws the links that are down. */

import { attrs, g, path, s, translate } from "../shared/dom.js";
import { crossPath } from "../shared/glyphs.js";

/**
 * Return the [sender, receiver] links that a partition blocks at a simulated time.
 *
 * @param {RunJson | undefined} run
 * @param {number} time
 */
export const findBlockedLinks = (run, time) =>
  (run?.outages ?? []).flatMap(([start, end, links]) =>
    start <= time && time < (end ?? Infinity) ? links : [],
  );

/**
 * Return the links that the system never has.
 *
 * @param {RunJson | undefined} run
 */
export function findMissingLinks(run) {
  if (!run?.system?.links) return [];
  const present = new Set(run.system.links.map(String));
  const nodes = [...Array(run.system.n).keys()];
  return nodes.flatMap((i) =>
    nodes.filter((j) => i !== j && !present.has(`${i},${j}`)).map((j) => [i, j]),
  );
}

/**
 * Draw a link from its sender to the middle, so that a one-way cut is half a line.
 *
 * @param {number[]} link
 * @param {MeasuredRing} geometry
 */
export function drawCut([from, to], { nodes }) {
  const [a, b] = [nodes[from], nodes[to]];
  const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2];
  return g(
    attrs({ class: "cut", "data-link": `${from} ${to}` }),
    s("line", attrs({ x1: a.x, y1: a.y, x2: x, y2: y })),
    path("", crossPath(5), { transform: translate(x, y) }),
  );
}
