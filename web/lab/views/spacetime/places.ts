/* Lists the places where a label or a note could go, for placement.ts. All lengths are in pixels. */

import type { Size } from "../boxes.ts";
import type { Point } from "../curves.ts";
import { crosses, CROSSING, type Place, type Stroke } from "./placement.ts";

/** From a lifeline to a note. The last clears the ring of a violation. */
export const NOTE_GAPS = [7, 12, 17];
const NOTE_SLIDES = [0, 0.5, -0.5, 1, -1];
const ASIDE = 12; // from a mark to a note that is wholly to its left
const STRIDE = 6; // between two places along an arrow, at least
const OFF_CENTER = 25; // the cost of a label that its arrows enter near one end
const FAN_DEPTH = 30; // from the sender's lifeline, at best
const INSET = 9; // from the end of a label to an arrow that enters it

/** Return whether an arrow passes well inside a label, and not just through a corner. */
export const isAcross = (stroke: Stroke, { x, y }: Point, { width, height }: Size) =>
  crosses(stroke, { x, y, width: width - 10, height: height - 4 });

/**
 * List the places at which a label lies across some arrows from one point. That of one arrow is best
 * between two lifelines, near its middle. That of a fan is best near the sender.
 */
export function listLabelPlaces(strokes: Stroke[], size: Size, rowHeight: number) {
  const [{ start, end }] = strokes;
  const side = Math.sign(end.y - start.y);
  const getRise = ({ end }: Stroke) => Math.abs(end.y - start.y);
  const reach = Math.min(...strokes.map(getRise));
  const slopes = strokes.map((stroke) => (stroke.end.x - start.x) / getRise(stroke));
  const [steepest, flattest] = [Math.min(...slopes), Math.max(...slopes)];
  const isFan = strokes.length > 1;
  const places: Place[] = [];
  for (let depth = size.height / 2 + 5; depth < reach; depth += STRIDE + depth / 20) {
    const y = start.y + side * depth;
    const low = start.x + steepest * depth;
    const high = start.x + flattest * depth;
    const offCenter = Math.abs(((depth / rowHeight) % 1) - 0.5) + Math.abs(depth / reach - 0.5);
    const cost = isFan ? Math.abs(depth - FAN_DEPTH) / 8 : 20 * offCenter;
    places.push(
      { x: (low + high) / 2, y, cost },
      { x: low + size.width / 2 - INSET, y, cost: cost + OFF_CENTER },
      { x: high - size.width / 2 + INSET, y, cost: cost + OFF_CENTER },
    );
    if (high - low > 3 * size.width) break; // Its arrows are too far apart from here on.
  }
  return places.filter((place) => !isFan || strokes.every((each) => isAcross(each, place, size)));
}

/** List the places next to a sender that any arrow toward one side is likely to pass through. */
export const listFanPlaces = (sender: Point, side: number, { width, height }: Size) =>
  [8, 13, 18].map((gap): Place => ({
    x: sender.x + width / 2 - INSET,
    y: sender.y + side * (gap + height / 2),
    cost: gap,
  }));

/**
 * List the places over and under a mark. A note is best on the side `outward`, if that isn't 0. The
 * sides that are `busy` will have arrows that leave the mark toward the right.
 */
export function listNotePlaces(mark: Point, size: Size, outward: number, busy: number[] = []) {
  const shifts = [
    ...NOTE_SLIDES.map((slide) => slide * (size.width / 2 - 4)),
    -size.width / 2 - ASIDE,
  ];
  const places: Place[] = [];
  for (const side of [-1, 1])
    for (const gap of NOTE_GAPS)
      for (const shift of shifts) {
        const isInTheWay = busy.includes(side) && shift + size.width / 2 > 4;
        const cost =
          gap + side + (40 * Math.abs(shift)) / size.width + (side === -outward ? 30 : 0);
        const y = mark.y + side * (gap + size.height / 2);
        places.push({ x: mark.x + shift, y, cost: cost + (isInTheWay ? CROSSING : 0) });
      }
  return places;
}
