/*
 * Points and quadratic Bezier curves. A message travels along a curve, and a place on the way is
 * a fraction: 0 at the start and 1 at the end.
 */

import { round } from "../shared/values.ts";

export interface Point {
  x: number;
  y: number;
}

/** A curve runs from `start` to `end`, and bends toward `control` without reaching it. */
export interface Curve {
  start: Point;
  control: Point;
  end: Point;
}

/** Return the number at a fraction of the way from a to b. */
export const mix = (a: number, b: number, fraction: number) => a + (b - a) * fraction;

/** Return the point at a fraction of the way from a to b. */
export const mixPoints = (a: Point, b: Point, fraction: number): Point => ({
  x: mix(a.x, b.x, fraction),
  y: mix(a.y, b.y, fraction),
});

export const getDistance = (a: Point, b: Point) => Math.hypot(b.x - a.x, b.y - a.y);

/** Convert from radians, and round to one decimal place. */
export const toDegrees = (angle: number) => round((angle * 180) / Math.PI);

/** Return the point at a fraction t of a curve. */
export const pointAt = ({ start, control, end }: Curve, t: number): Point => ({
  x: (1 - t) ** 2 * start.x + 2 * t * (1 - t) * control.x + t * t * end.x,
  y: (1 - t) ** 2 * start.y + 2 * t * (1 - t) * control.y + t * t * end.y,
});

/** Return the direction at a fraction t of a curve, in degrees. */
export function getDirection({ start, control, end }: Curve, t: number) {
  const dx = (1 - t) * (control.x - start.x) + t * (end.x - control.x);
  const dy = (1 - t) * (control.y - start.y) + t * (end.y - control.y);
  return toDegrees(Math.atan2(dy, dx));
}

/** Return the part of a curve between two fractions. */
export function sliceCurve(curve: Curve, from: number, to: number): Curve {
  const start = pointAt(curve, from);
  const middle = pointAt(curve, (from + to) / 2);
  const end = pointAt(curve, to);
  // A control point is twice as far from the chord as the middle of its curve.
  const control = {
    x: 2 * middle.x - (start.x + end.x) / 2,
    y: 2 * middle.y - (start.y + end.y) / 2,
  };
  return { start, control, end };
}

/** Return whether a curve turns by more than a right angle. */
export function isHairpin({ start, control, end }: Curve) {
  const dotProduct =
    (control.x - start.x) * (end.x - control.x) + (control.y - start.y) * (end.y - control.y);
  return dotProduct < 0;
}

/** Move a curve right by `dx` and down by `dy`. */
export function shiftCurve({ start, control, end }: Curve, dx: number, dy: number): Curve {
  const shift = ({ x, y }: Point) => ({ x: x + dx, y: y + dy });
  return { start: shift(start), control: shift(control), end: shift(end) };
}

/** Return a curve that runs parallel to another, at a distance to its right. */
export function offsetCurve({ start, control, end }: Curve, distance: number): Curve {
  const first = getNormal(start, control);
  const second = getNormal(control, end);
  // The control point moves to where the two shifted tangents meet, as in a miter joint.
  const miter = 1 + first.x * second.x + first.y * second.y;
  const joint = { x: (first.x + second.x) / miter, y: (first.y + second.y) / miter };
  const shift = (point: Point, direction: Point) => ({
    x: point.x + distance * direction.x,
    y: point.y + distance * direction.y,
  });
  return { start: shift(start, first), control: shift(control, joint), end: shift(end, second) };
}

/** Return the unit vector that points to the right of the way from a to b. */
export function getNormal(a: Point, b: Point): Point {
  const length = getDistance(a, b) || 1;
  return { x: -(b.y - a.y) / length, y: (b.x - a.x) / length };
}

/** Return the SVG path data of a curve. */
export function curveToPath({ start, control, end }: Curve) {
  const format = ({ x, y }: Point) => `${round(x)} ${round(y)}`;
  return `M${format(start)}Q${format(control)} ${format(end)}`;
}
