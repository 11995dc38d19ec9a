/* Quadratic Bezier curves, along which messages travel. */

import { round } from "../shared/values.ts";

export interface Point {
  x: number;
  y: number;
}

/** The x and y of the start, of the control point and of the end. */
export type Curve = number[];

/** Return the point at a fraction f of the way. */
export const pointAt = (p: Curve, f: number): Point => ({
  x: (1 - f) ** 2 * p[0] + 2 * f * (1 - f) * p[2] + f * f * p[4],
  y: (1 - f) ** 2 * p[1] + 2 * f * (1 - f) * p[3] + f * f * p[5],
});

/** Return the direction at a fraction f of the way, in degrees. */
export function getDirection(p: Curve, f: number) {
  const [dx, dy] = [0, 1].map((i) => (1 - f) * (p[2 + i] - p[i]) + f * (p[4 + i] - p[2 + i]));
  return toDegrees(Math.atan2(dy, dx));
}

/** Return the part of a curve between two fractions. */
export function sliceCurve(p: Curve, from: number, to: number): Curve {
  const [a, middle, b] = [from, (from + to) / 2, to].map((f) => pointAt(p, f));
  return [a.x, a.y, 2 * middle.x - (a.x + b.x) / 2, 2 * middle.y - (a.y + b.y) / 2, b.x, b.y];
}

/** Return whether a curve turns by more than a right angle. */
export const isHairpin = (p: Curve) =>
  (p[2] - p[0]) * (p[4] - p[2]) + (p[3] - p[1]) * (p[5] - p[3]) < 0;

/** Move a curve down by `dy`. */
export const lowerCurve = (p: Curve, dy: number): Curve =>
  p.map((value, i) => value + (i % 2) * dy);

/** Return a curve that runs parallel to another, at a distance to its right. */
export function offsetCurve(p: Curve, distance: number): Curve {
  const [a, b] = [0, 2].map((i) => {
    const [dx, dy] = [p[i + 2] - p[i], p[i + 3] - p[i + 1]];
    const length = Math.hypot(dx, dy) || 1;
    return [-dy / length, dx / length];
  });
  const miter = 1 + a[0] * b[0] + a[1] * b[1];
  const normals = [...a, (a[0] + b[0]) / miter, (a[1] + b[1]) / miter, ...b];
  return p.map((value, i) => value + distance * normals[i]);
}

export const curveToPath = (p: Curve) =>
  `M${round(p[0])} ${round(p[1])}Q${round(p[2])} ${round(p[3])} ${round(p[4])} ${round(p[5])}`;

/** Convert from radians, and round to one decimal place. */
export const toDegrees = (angle: number) => round((angle * 180) / Math.PI);

/** Return the number at a fraction t of the way from a to b. */
export const mix = (a: number, b: number, t: number) => a + (b - a) * t;
