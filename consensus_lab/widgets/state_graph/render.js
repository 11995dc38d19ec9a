/* Renders the edges, dots and labels of a state graph. */

import { attrs, s } from "../shared/dom.js";
import { renderDots, renderPivots } from "./dots.js";
import { formatNumber } from "./graph.js";

/**
 * @typedef {object} View
 * @property {ReturnType<typeof import("./layout.js").computeLayout>} positions
 * @property {(point: number) => boolean} isVisible
 * @property {(point: number) => Point} getPosition
 * @property {(a: number, b: number) => string} curve
 */

/**
 * @param {GraphPayload} payload
 * @param {ReturnType<typeof import("./graph.js").createGraph>} graph
 * @param {View} view
 */
export function renderGraph(
  { kinds, kind, count },
  graph,
  { positions, isVisible, getPosition, curve },
) {
  const { size, slots, edges, twoWay, getValueSlot, isBivalent } = graph;
  /** @type {Map<string, string[]>} */
  const lines = new Map();
  /** @type {Map<string, Point[]>} */
  const groups = new Map();
  /** @template Item @param {Map<string, Item[]>} table @param {string} key @param {Item} item */
  const add = (table, key, item) => {
    const items = table.get(key) ?? [];
    table.set(key, items);
    items.push(item);
  };
  for (let a = 0; a < size; a++) {
    if (!isVisible(a)) continue;
    for (const [b] of edges[a].filter(([to]) => isVisible(to)))
      add(
        lines,
        `${getValueSlot(b)} ${isBivalent(a) && !isBivalent(b) ? "settles" : ""}`,
        curve(a, b),
      );
    add(groups, `${kind[a]} ${positions.radius(a)}`, getPosition(a));
  }
  return [
    ...positions.labels.map((y, k) => s("text.layer.num", attrs({ x: 22, y: y + 4 }), `${k}`)),
    ...[...lines].sort().map(([key, d]) => {
      const [slot, settles] = key.split(" ");
      return s(`path.edges${settles && ".settles"}`, attrs({ "data-slot": slot, d: d.join("") }));
    }),
    ...[...groups].map(([key, points]) => {
      const [kindIndex, r] = key.split(" ");
      return renderDots(kinds[+kindIndex], slots, points, +r);
    }),
    renderPivots([...twoWay.keys()].filter(isVisible).map(getPosition), positions.radius(0)),
    ...(count ?? []).map((n, i) =>
      s(
        "text.count",
        attrs({ x: positions.x[i] + positions.radius(i) + 6, y: positions.y[i] + 4 }),
        formatNumber(n),
      ),
    ),
  ];
}
