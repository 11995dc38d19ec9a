/* Geometry of the ring: node positions and message curves. */

import { round } from "../shared/values.js";

const SHORT_ROUTE = 180; // pixels; a pill doesn't fit straight between such close neighbors
const SIDE_LABEL_WIDTH = 176; // pixels

/** @type {(angle: number) => number} rounds to one decimal place */
export const toDegrees = (angle) => Math.round(angle * 572.95779513) / 10;
/** @type {(curve: number[]) => string} */
export const curveToPath = (p) =>
  `M${round(p[0])} ${round(p[1])}Q${round(p[2])} ${round(p[3])} ${round(p[4])} ${round(p[5])}`;
/** @type {(n: number) => number} */
export const nodeRadius = (n) => (n <= 5 ? 25 : n <= 7 ? 21 : n <= 10 ? 18 : 15);

/**
 * Place n nodes on an ellipse and compute the height needed for a given width.
 *
 * @param {number} n
 * @param {number} width
 * @param {boolean} isNarrow
 * @param {boolean} hasOuterNames
 * @param {number} [maxHeight] the ellipse is flattened to fit
 * @returns {Ring}
 */
export function ringGeometry(n, width, isNarrow, hasOuterNames, maxHeight = Infinity) {
  const r = Math.min(nodeRadius(n) - (isNarrow ? 2 : 0), Math.max(16, Math.round(maxHeight / 15)));
  const label = r + (hasOuterNames ? 74 : 57);
  const corner = n < 8 || isNarrow ? 0 : n < 11 ? 26 : 36; // space for the outcomes panel
  const fullRy =
    n === 1
      ? 0
      : isNarrow
        ? Math.max(0, Math.min(width / 2 - r - 24, 132))
        : 142 + (n > 5 ? 10 : 0) + (n > 9 ? 14 : 0);
  const maxRx = Math.min(fullRy * (n < 8 ? 1.75 : 1.32), 0.64 * maxHeight);
  const rx = Math.max(0, Math.min(width / 2 - r - (isNarrow ? 22 : 34), maxRx));
  const angles = Array.from(
    { length: n },
    (_, i) => (2 * Math.PI * i) / n - (n === 2 ? Math.PI / 2 : 0),
  );
  const cosines = angles.map(Math.cos);
  const low = -Math.min(...cosines);
  const high = -Math.max(...cosines);
  const sides = angles.map((a) => {
    const hasRoom = width / 2 - rx * Math.abs(Math.sin(a)) - r > SIDE_LABEL_WIDTH;
    return hasRoom && !hasOuterNames && n < 8 ? Math.sign(round(Math.sin(a))) : 0;
  });
  const below = n > 2 && sides[n >> 1] ? r + 22 : label;
  const padding = label + below + corner;
  const ry = Math.min(fullRy, Math.max(2 * r, (maxHeight - padding) / (low - high || 1)));
  const height = Math.max(
    Math.min(isNarrow ? 240 : 300, maxHeight),
    Math.round(ry * (low - high) + padding),
  );
  const cx = width / 2;
  const cy = (height + corner + label - below) / 2 - (ry * (low + high)) / 2;
  const nodes = angles.map((a, i) => ({
    x: cx + rx * Math.sin(a),
    y: cy - ry * cosines[i],
    isUpper: cosines[i] > 0.01,
    side: sides[i],
  }));
  const chord = (2 * Math.PI * Math.hypot(rx, ry) * Math.SQRT1_2) / n; // approximate node spacing
  const isCrowded = chord < (isNarrow && n > 8 ? 110 : 86);
  return { n, width, height, r, rx, ry, cx, cy, nodes, chord, isCrowded };
}

/**
 * Return the widest label that won't overlap another at the same height.
 *
 * @param {Ring["nodes"]} nodes
 * @param {number} max
 */
export const maxLabelWidth = (nodes, max) =>
  Math.min(
    max,
    ...nodes.flatMap((a, i) =>
      nodes
        .slice(0, i)
        .filter((b) => !a.side && a.isUpper === b.isUpper && Math.abs(a.y - b.y) < 16)
        .map((b) => Math.abs(a.x - b.x) - 6),
    ),
  );

/**
 * Return a message's quadratic Bezier curve. Successive lanes bend to alternate sides.
 *
 * @param {{ from: number, to: number, lane: number }} m
 * @param {Ring} ring
 * @returns {number[]} x and y of the start, of the control point and of the end
 */
export function messageCurve(m, { n, r, cx, cy, nodes }) {
  const a = nodes[m.from];
  const b = nodes[m.to];
  const dx = b.x - a.x;
  const dy = b.y - a.y;
  const len = Math.hypot(dx, dy) || 1;
  const mx = (a.x + b.x) / 2;
  const my = (a.y + b.y) / 2;
  const side = (cx - mx) * dy - (cy - my) * dx;
  const sign = Math.abs(side) < len ? (m.from < m.to ? 1 : -1) : Math.sign(side);
  const areNeighbors = n > 2 && [1, n - 1].includes((m.to - m.from + n) % n); // bend inward, away from labels
  const inward =
    n < 8 && len < SHORT_ROUTE ? [0.5, 0.3, 0.1, 0.65, -0.06] : [0.06, 0.22, -0.06, 0.38, 0.5];
  const bend = len * (areNeighbors ? inward : [0.06, -0.12, 0.24, -0.28, 0.38])[m.lane % 5] * sign;
  const qx = mx + (dy / len) * bend;
  const qy = my - (dx / len) * bend;
  /** @type {(p: { x: number, y: number }, d: number) => number[]} */
  const trim = (p, d) => {
    const l = Math.hypot(qx - p.x, qy - p.y) || 1;
    return [p.x + ((qx - p.x) / l) * d, p.y + ((qy - p.y) / l) * d];
  };
  return [...trim(a, r), qx, qy, ...trim(b, r + 8)];
}
