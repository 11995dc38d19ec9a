/*
 * Rectangles, and searches for a place to put one among others.
 *
 * Labels are placed by trial: list some candidate places, give each a cost for what it would
 * cover and how far it is from the ideal, and take the cheapest. All lengths are in pixels.
 */

import { clamp } from "../shared/values.ts";
import { getDistance, pointAt, type Curve, type Point } from "./curves.ts";

export interface Size {
  width: number;
  height: number;
}

/** `x` and `y` are its center. */
export interface Box extends Point, Size {}

/** A place for a box, at or near a fraction of a curve. */
export interface Spot {
  box: Box;
  fraction: number;
  /** Whether the box covers an obstacle, or would seem to belong to another curve. */
  isBlocked: boolean;
}

/** What is already in a picture. */
interface Surroundings {
  picture: Size;
  /** These must stay uncovered. */
  obstacles: Box[];
  /** As little of these as possible should be covered. */
  otherCurves: Curve[];
  /** Return whether a box would seem to belong to another curve. */
  isMisleading(box: Box): boolean;
}

/** The least room between a spot and an obstacle. */
export const CLEARANCE = 3;
const COMFORTABLE_CLEARANCE = 10;
const EDGE = 10; // between a spot and the edge of the picture

// The candidates for a spot are every combination of these three.
const FRACTIONS = Array.from({ length: 19 }, (_, i) => (i + 1) / 20); // along the curve
const SLIDES = [0, -0.2, 0.2, -0.4, 0.4]; // sideways, as fractions of the box's width
const LIFTS = [0, -12, 12, -26, 26, -40, 40, -54]; // up or down

/** What a spot costs. `tip` and `crowding` are per square pixel, and a pixel of a line costs 1. */
const COST = { obstacle: 1e4, tip: 3, crowding: 0.15, fraction: 200, slide: 60, lift: 5 };
const ACCEPTABLE_COST = 40;

export const square = ({ x, y }: Point, size = 1): Box => ({ x, y, width: size, height: size });

/**
 * Return the area that two boxes share. With a `padding`, boxes that are less than that far apart
 * also overlap. Callers often use the result as a truth value, since 0 means that they don't.
 */
export function overlapArea(a: Box, b: Box, padding = 0) {
  const width = (a.width + b.width) / 2 + padding - Math.abs(a.x - b.x);
  const height = (a.height + b.height) / 2 + padding - Math.abs(a.y - b.y);
  return (
    clamp(width, 0, Math.min(a.width, b.width)) * clamp(height, 0, Math.min(a.height, b.height))
  );
}

/** Return the total area of the obstacles under a box. It is 0 if the box is in the clear. */
export const coveredArea = (box: Box, obstacles: Box[], padding = 0) =>
  obstacles.reduce((sum, other) => sum + overlapArea(box, other, padding), 0);

/** Return the first of the candidates with the lowest cost. */
export const cheapest = <Candidate extends { cost: number }>(candidates: Candidate[]) =>
  candidates.reduce((best, other) => (other.cost < best.cost ? other : best));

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
export function findSpot(curve: Curve, size: Size, ideal: number, around: Surroundings): Spot {
  const { picture, obstacles, otherCurves, isMisleading } = around;
  const { width, height } = size;
  // Small squares stand for the arrow tips and for the lines.
  const tips = [curve, ...otherCurves].map((line) => square(pointAt(line, 1), 20));
  const lines = otherCurves.flatMap((line) =>
    FRACTIONS.map((fraction) => square(pointAt(line, fraction), 4)),
  );

  function trySpot(fraction: number, slide: number, lift: number) {
    const point = pointAt(curve, fraction);
    const x = clamp(point.x + slide * width, width / 2 + EDGE, picture.width - width / 2 - EDGE);
    const y = clamp(point.y + lift, height / 2 + EDGE, picture.height - height / 2 - EDGE);
    const box = { x, y, width, height };
    const covered = coveredArea(box, obstacles, CLEARANCE);
    const isBlocked = covered > 0 || isMisleading(box);
    // A spot costs the sum of three parts: what the box hides, how far it strays from the ideal,
    // and how close it comes to obstacles. Covering an obstacle outweighs the rest, but it is
    // allowed, so a caller must check `isBlocked`.
    const hiding = isBlocked
      ? COST.obstacle + covered
      : COST.tip * coveredArea(box, tips) + coveredArea(box, lines);
    const straying =
      COST.fraction * Math.abs(fraction - ideal) +
      COST.slide * Math.abs(slide) +
      COST.lift * Math.abs(lift);
    const crowding = COST.crowding * coveredArea(box, obstacles, COMFORTABLE_CLEARANCE);
    return { box, fraction, isBlocked, cost: hiding + straying + crowding };
  }

  const candidates = [];
  // Try the curve itself first, and go farther from it only while no spot is good enough.
  for (const lift of LIFTS) {
    for (const fraction of FRACTIONS)
      for (const slide of SLIDES) candidates.push(trySpot(fraction, slide, lift));
    if (cheapest(candidates).cost < ACCEPTABLE_COST) break;
  }
  return cheapest(candidates);
}

/** Scan a whole picture for the free place nearest to a box. If there is none, the box stays. */
export function findRoom(
  box: Box,
  obstacles: Box[],
  picture: Size,
  isMisleading = (_: Box) => false,
): Box {
  const padding = 5;
  const min = { x: box.width / 2 + EDGE, y: box.height / 2 + 6 };
  const max = {
    x: picture.width - box.width / 2 - padding,
    y: picture.height - box.height / 2 - padding,
  };
  let best = box;
  let bestDistance = Infinity;
  for (let x = min.x; x < max.x; x += 8)
    for (let y = min.y; y < max.y; y += 4) {
      const place = { ...box, x, y };
      const distance = getDistance(box, place);
      if (
        distance < bestDistance &&
        !coveredArea(place, obstacles, padding) &&
        !isMisleading(place)
      ) {
        best = place;
        bestDistance = distance;
      }
    }
  return best;
}
