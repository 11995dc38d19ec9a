/* Edge paths, highlight rings and hit testing for a state graph. */

import { attrs, s } from "../shared/dom.js";
import { round } from "../shared/values.js";

/** @typedef {ReturnType<typeof import("./layout.js").computeLayout>} Layout */

const HIT_RADIUS_PX = 26;

/**
 * Return the SVG path data for an edge. An edge within a layer curves below it.
 * @param {Layout} layout
 * @param {number} a
 * @param {number} b
 * @param {boolean} isSameLayer
 */
export function getEdgePath({ x, y }, a, b, isSameLayer) {
  const middle = isSameLayer ? Math.max(y[a], y[b]) + 18 : round((y[a] + y[b]) / 2);
  return `M${x[a]} ${y[a]}C${x[a]} ${middle} ${x[b]} ${middle} ${x[b]} ${y[b]}`;
}

/**
 * @param {Layout} layout
 * @param {number} point
 * @param {string} name
 */
export function renderRing({ x, y, radius }, point, name) {
  return s(
    `circle.${name}`,
    attrs({ cx: x[point], cy: y[point], r: radius(point) + 4.5, fill: "none" }),
  );
}

/**
 * Return the dot nearest to the pointer, or null if none is in range.
 * @param {Layout} layout
 * @param {Element} svg
 * @param {number} plotWidth
 * @param {MouseEvent} event
 */
export function findNearest({ x, y }, svg, plotWidth, { clientX, clientY }) {
  const { left, top, width } = svg.getBoundingClientRect();
  const scale = width / plotWidth || 1; // The page may be zoomed.
  let best = null;
  let bestDistance = HIT_RADIUS_PX ** 2;
  for (let i = 0; i < x.length; i++) {
    const distance = (x[i] - (clientX - left) / scale) ** 2 + (y[i] - (clientY - top) / scale) ** 2;
    if (distance < bestDistance) {
      bestDistance = distance;
      best = i;
    }
  }
  return best;
}
