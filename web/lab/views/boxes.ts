/* Finds room for a box among others. */

import { clamp } from "../shared/values.ts";
import { pointAt, type Curve, type Point } from "./curves.ts";

export interface Size {
  width: number;
  height: number;
}

/** `x` and `y` are its center. */
export interface Box extends Point, Size {}

/** A place for a box: at or near the fraction `f` of a curve. */
export interface Spot {
  box: Box;
  f: number;
  /** The area of the obstacles under the box. */
  covered: number;
}

const EDGE = 10; // pixels between a spot and the edge of the picture
const SLIDES = [0, -0.2, 0.2, -0.4, 0.4]; // sideways, as fractions of a box's width
const LIFTS = [0, -12, 12, -26, 26, -40, 40, -54]; // pixels
const SAMPLES = Array.from({ length: 19 }, (_, i) => (i + 1) / 20); // fractions of a curve

export const square = ({ x, y }: Point, size = 1): Box => ({ x, y, width: size, height: size });

export const overlapArea = (a: Box, b: Box, padding = 0) =>
  clamp((a.width + b.width) / 2 + padding - Math.abs(a.x - b.x), 0, Math.min(a.width, b.width)) *
  clamp((a.height + b.height) / 2 + padding - Math.abs(a.y - b.y), 0, Math.min(a.height, b.height));

export const coveredArea = (box: Box, obstacles: Box[], padding = 0) =>
  obstacles.reduce((sum, other) => sum + overlapArea(box, other, padding), 0);

/** Return the first of the candidates with the lowest cost. */
export const cheapest = <T extends { cost: number }>(candidates: T[]) =>
  candidates.reduce((a, b) => (b.cost < a.cost ? b : a));

/** Return the smallest box around others, grown by a padding. */
export function enclose(boxes: Box[], padding = 0): Box {
  const left = Math.min(...boxes.map(({ x, width }) => x - width / 2)) - padding;
  const right = Math.max(...boxes.map(({ x, width }) => x + width / 2)) + padding;
  const top = Math.min(...boxes.map(({ y, height }) => y - height / 2)) - padding;
  const bottom = Math.max(...boxes.map(({ y, height }) => y + height / 2)) + padding;
  return {
    x: (left + right) / 2,
    y: (top + bottom) / 2,
    width: right - left,
    height: bottom - top,
  };
}

/**
 * Return the spot on a curve, near the fraction `ideal`, where a box covers no obstacle and the
 * least of the other curves. The box leaves its curve only if there is no room on it.
 */
export function findSpot(
  curve: Curve,
  { width, height }: Size,
  ideal: number,
  obstacles: Box[],
  others: Curve[],
  picture: Size,
): Spot {
  const tips = [curve, ...others].map((line) => square(pointAt(line, 1), 20));
  const lines = others.flatMap((line) => SAMPLES.map((f) => square(pointAt(line, f), 4)));
  const candidates = [];
  for (const lift of LIFTS) {
    for (const f of SAMPLES)
      for (const slide of SLIDES) {
        const point = pointAt(curve, f);
        const x = clamp(
          point.x + slide * width,
          width / 2 + EDGE,
          picture.width - width / 2 - EDGE,
        );
        const y = clamp(point.y + lift, height / 2 + EDGE, picture.height - height / 2 - EDGE);
        const box = { x, y, width, height };
        const covered = coveredArea(box, obstacles, 3);
        const hidden = covered
          ? 1e4 + covered
          : 3 * coveredArea(box, tips) + coveredArea(box, lines);
        const strain = 200 * Math.abs(f - ideal) + 60 * Math.abs(slide) + 5 * Math.abs(lift);
        const cost = hidden + strain + 0.15 * coveredArea(box, obstacles, 10);
        candidates.push({ box, f, covered, cost });
      }
    if (cheapest(candidates).cost < 40) break;
  }
  return cheapest(candidates);
}

/** Return the free place in a picture that is nearest to a box. */
export function findRoom(box: Box, obstacles: Box[], { width, height }: Size): Box {
  let best = { ...box, cost: Infinity };
  for (let x = box.width / 2 + EDGE; x < width - box.width / 2 - 5; x += 8)
    for (let y = box.height / 2 + 6; y < height - box.height / 2 - 5; y += 4) {
      const place = { ...box, x, y, cost: Math.hypot(x - box.x, y - box.y) };
      if (place.cost < best.cost && !coveredArea(place, obstacles, 5)) best = place;
    }
  return best;
}
