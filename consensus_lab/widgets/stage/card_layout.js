/* Geometry of the cards view: where the cards go, the routes between them, and free spots for pills. */

import { clamp } from "../shared/values.js";

/** @typedef {{ x: number, y: number, width: number, height: number }} Box `x` and `y` are its center */

const MARGIN = { x: 12, y: 20 };
const WIDE_WIDTH = 560;
const SCALES = [1, 0.92, 0.86, 0.8, 0.75, 0.7]; // tried in order until the picture fits
const SAMPLES = 48;
const IDEAL_ROUTE_LENGTH = 190;

/**
 * Return each card's horizontal position, from 0 to 1, and its row.
 *
 * @param {number} n
 * @param {boolean} isWide
 * @param {boolean} hasClients whether the last two of five nodes go next to the first two
 * @returns {number[][]}
 */
// prettier-ignore
function listSlots(n, isWide, hasClients) {
  if (n === 1) return [[0.5, 0]];
  if (n === 2) return [[0, 0], [1, isWide ? 0 : 1]];
  if (n === 3) return [[0, 0], [1, 0], [0.5, 1]];
  if (n === 4) return [[0, 0], [1, 0], [0, 1], [1, 1]];
  if (!isWide && hasClients) return [[0, 1], [1, 1], [1, 2], [0, 0], [1, 0]];
  if (!isWide) return [[0, 0], [1, 0], [0.5, 1], [0, 2], [1, 2]];
  if (hasClients) return [[0, 0], [1, 0], [0.5, 1], [0, 1], [1, 1]];
  return [[0, 0], [1, 0], [0, 1], [0.5, 1], [1, 1]];
}

/**
 * Arrange up to five cards in rows, with room for pills between the rows. If they are taller than
 * `maxHeight`, the result is a larger picture to be displayed at a `scale` below 1.
 *
 * @param {{ n: number, hasClients: boolean, width: number, maxHeight: number }} space
 * @param {(node: number, maxWidth: number) => { width: number, height: number }} measure
 */
export function arrangeCards({ n, hasClients, width: realWidth, maxHeight }, measure) {
  /** @param {number} scale */
  function arrange(scale) {
    const width = realWidth / scale;
    const isWide = realWidth >= WIDE_WIDTH;
    const slots = listSlots(n, isWide, hasClients);
    const rowCount = Math.max(...slots.map(([, row]) => row)) + 1;
    const inner = width - 2 * MARGIN.x;
    const sizes = slots.map(([, row], i) => {
      const count = slots.filter((slot) => slot[1] === row).length;
      const columns = n === 5 ? Math.max(count, 2) : count;
      const share = isWide ? 0.38 : 0.66;
      return measure(
        i,
        Math.floor(Math.min(share * inner, (inner - 14 * (columns - 1)) / columns)),
      );
    });
    const heights = Array.from({ length: rowCount }, (_, row) =>
      Math.max(...sizes.map(({ height }, i) => (slots[i][1] === row ? height : 0))),
    );
    const taken = heights.reduce((sum, height) => sum + height, 2 * MARGIN.y);
    // Three wide cards leave their bottom corners free, and three rows leave the sides free.
    const [least, ideal] = isWide && n === 3 ? [24, 124] : rowCount > 2 ? [64, 84] : [80, 124];
    const gaps = Math.max(rowCount - 1, 1);
    const gap = clamp((maxHeight / scale - taken) / gaps, least, ideal);
    const height = Math.floor(taken + gap * gaps);
    const boxes = sizes.map((size, i) => {
      const [across, row] = slots[i];
      const top = heights.slice(0, row).reduce((sum, above) => sum + above + gap, MARGIN.y);
      const slack = rowCount === 1 ? gap / 2 : (heights[row] - size.height) * (row / gaps);
      const x = MARGIN.x + size.width / 2 + across * (inner - size.width);
      return { ...size, x, y: top + slack + size.height / 2 };
    });
    return { width, height, scale: Math.min(scale, maxHeight / height), boxes };
  }
  const scales = SCALES.slice(realWidth < WIDE_WIDTH ? 1 : 0);
  const fitting = scales.find((scale) => arrange(scale).scale > scale - 0.005);
  return arrange(fitting ?? SCALES[SCALES.length - 1]);
}
/** @typedef {ReturnType<typeof arrangeCards>} Arrangement */

/** @type {(curve: number[], f: number) => { x: number, y: number }} on a quadratic Bezier curve */
export const pointAt = (p, f) => ({
  x: (1 - f) ** 2 * p[0] + 2 * f * (1 - f) * p[2] + f * f * p[4],
  y: (1 - f) ** 2 * p[1] + 2 * f * (1 - f) * p[3] + f * f * p[5],
});

/** @type {(curve: number[], from: number, to: number) => number[]} */
export function sliceCurve(p, from, to) {
  const [a, middle, b] = [from, (from + to) / 2, to].map((f) => pointAt(p, f));
  return [a.x, a.y, 2 * middle.x - (a.x + b.x) / 2, 2 * middle.y - (a.y + b.y) / 2, b.x, b.y];
}

/** @type {(a: Box, b: Box, padding?: number) => number} */
export const overlapArea = (a, b, padding = 0) =>
  clamp((a.width + b.width) / 2 + padding - Math.abs(a.x - b.x), 0, Math.min(a.width, b.width)) *
  clamp((a.height + b.height) / 2 + padding - Math.abs(a.y - b.y), 0, Math.min(a.height, b.height));

/** @type {(point: { x: number, y: number }, size?: number) => Box} */
const square = ({ x, y }, size = 1) => ({ x, y, width: size, height: size });

/** @type {<T extends { cost: number }>(candidates: T[]) => T} */
const cheapest = (candidates) => candidates.reduce((a, b) => (b.cost < a.cost ? b : a));

/**
 * Return a function that gives the curve from one card's edge to another's. A route bends as much
 * as it must to avoid other cards and to have room for a pill, and differs from the way back.
 *
 * @param {Arrangement} arrangement
 * @param {(from: number, to: number) => number} getPillWidth the widest pill on a route
 * @returns {(from: number, to: number) => number[]}
 */
export function createRouter({ boxes, width, height }, getPillWidth) {
  const bounds = { x: width / 2, y: height / 2, width: width - 16, height: height - 16 };
  /** @type {Map<string, { curve: number[], bend: number }>} */
  const routes = new Map();
  /** @type {(from: number, to: number, bend: number) => { curve: number[], bend: number, cost: number }} */
  function tryBend(from, to, bend) {
    const [a, b] = [boxes[from], boxes[to]];
    const ratio = bend / (Math.hypot(b.x - a.x, b.y - a.y) || 1);
    const [x, y] = [(a.x + b.x) / 2 + (b.y - a.y) * ratio, (a.y + b.y) / 2 - (b.x - a.x) * ratio];
    const whole = [a.x, a.y, x, y, b.x, b.y];
    const outside = Array.from({ length: SAMPLES }, (_, i) => i / SAMPLES)
      .map((f) => ({ f, ...square(pointAt(whole, f)) }))
      .filter((point) => !overlapArea(point, a, 2) && !overlapArea(point, b, 5));
    if (!outside.length) return { curve: whole, bend, cost: Infinity };
    const curve = sliceCurve(whole, outside[0].f, outside[outside.length - 1].f);
    const blocked = outside.filter(
      (point) =>
        !overlapArea(point, bounds) ||
        boxes.some((box) => box !== a && box !== b && overlapArea(point, box, 10)),
    );
    const middle = pointAt(curve, 0.5);
    const length = [0, 4].reduce(
      (sum, i) => sum + Math.hypot(middle.x - curve[i], middle.y - curve[i + 1]),
      0,
    );
    const pill = { ...middle, width: getPillWidth(from, to), height: 48 };
    pill.x = clamp(pill.x, pill.width / 2, width - pill.width / 2);
    const covered = boxes.reduce((sum, box) => sum + overlapArea(pill, box), 0);
    const back = routes.get(`${to} ${from}`);
    const cost =
      60 * blocked.length +
      0.06 * covered +
      Math.max(0, IDEAL_ROUTE_LENGTH - length) +
      0.2 * Math.abs(bend) -
      0.3 * Math.abs(middle.x - bounds.x) + // leave the middle for other routes
      (back ? 3 * Math.max(0, 90 - Math.abs(back.bend + bend)) : 0);
    return { curve, bend, cost };
  }
  return (from, to) => {
    const key = `${from} ${to}`;
    const route =
      routes.get(key) ??
      cheapest(Array.from({ length: 23 }, (_, i) => tryBend(from, to, 30 * (i - 11))));
    routes.set(key, route);
    return route.curve;
  };
}

/**
 * Return the spot on a curve, near the fraction `ideal`, where a box covers the least. The box may
 * be moved by `shift`, as long as it stays on the curve.
 *
 * @param {number[]} curve
 * @param {{ width: number, height: number, ideal: number }} box
 * @param {Box[]} obstacles
 * @param {{ width: number, height: number }} arrangement
 */
export function findSpot(curve, { width, height, ideal }, obstacles, arrangement) {
  const tip = square(pointAt(curve, 1), 22);
  const candidates = [];
  for (let f = 0.05; f < 0.96; f += 0.05)
    for (const slide of [0, -0.2, 0.2, -0.4, 0.4]) {
      const point = pointAt(curve, f);
      const x = clamp(point.x + slide * width, width / 2 + 4, arrangement.width - width / 2 - 4);
      const y = clamp(point.y, height / 2 + 2, arrangement.height - height / 2 - 2);
      const box = { x, y, width, height };
      const covered = obstacles.reduce((sum, other) => sum + overlapArea(box, other, 4), 0);
      const cost = covered + 2 * overlapArea(box, tip) + 200 * Math.abs(f - ideal);
      candidates.push({
        box,
        f,
        shift: [x - point.x, y - point.y],
        covered,
        cost: cost + 60 * Math.abs(slide),
      });
    }
  return cheapest(candidates);
}
