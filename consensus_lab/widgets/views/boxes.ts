/* Finds room for a box among others. */

import { clamp } from "../shared/values.ts";
import { pointAt, type Curve, type Point } from "./curves.ts";

export interface Size {
  width: number;
  height: number;
}

/** `x` and `y` are its center. */
export interface Box extends Point, Size {}

/** A place for a box: at the fraction `f` of a curve, moved from there by `shift`. */
export interface Spot {
  box: Box;
  f: number;
  shift: Point;
  /** The area of the obstacles under the box. */
  covered: number;
}

export const square = ({ x, y }: Point, size = 1): Box => ({ x, y, width: size, height: size });

export const overlapArea = (a: Box, b: Box, padding = 0) =>
  clamp((a.width + b.width) / 2 + padding - Math.abs(a.x - b.x), 0, Math.min(a.width, b.width)) *
  clamp((a.height + b.height) / 2 + padding - Math.abs(a.y - b.y), 0, Math.min(a.height, b.height));

export const coveredArea = (box: Box, obstacles: Box[], padding = 0) =>
  obstacles.reduce((sum, other) => sum + overlapArea(box, other, padding), 0);

/** Return the first of the candidates with the lowest cost. */
export const cheapest = <T extends { cost: number }>(candidates: T[]) =>
  candidates.reduce((a, b) => (b.cost < a.cost ? b : a));

/**
 * Return the spot on a curve, near the fraction `ideal`, where a box covers the least. The box may
 * slide sideways as long as it stays on the curve and in the picture.
 */
export function findSpot(
  curve: Curve,
  { width, height, ideal }: Size & { ideal: number },
  obstacles: Box[],
  picture: Size,
): Spot {
  const tip = square(pointAt(curve, 1), 22);
  const candidates = [];
  for (let f = 0.05; f < 0.96; f += 0.05)
    for (const slide of [0, -0.2, 0.2, -0.4, 0.4]) {
      const point = pointAt(curve, f);
      const x = clamp(point.x + slide * width, width / 2 + 4, picture.width - width / 2 - 4);
      const y = clamp(point.y, height / 2 + 2, picture.height - height / 2 - 2);
      const box = { x, y, width, height };
      const covered = coveredArea(box, obstacles, 4);
      const cost =
        covered + 2 * overlapArea(box, tip) + 200 * Math.abs(f - ideal) + 60 * Math.abs(slide);
      candidates.push({ box, f, shift: { x: x - point.x, y: y - point.y }, covered, cost });
    }
  return cheapest(candidates);
}
