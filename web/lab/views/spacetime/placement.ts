/*
 * Finds room for a text among the marks, arrows and other texts of a diagram.
 *
 * A text lists the places where it could go. It never covers a lifeline or a box, and it takes the
 * place that costs least, counting the arrows that it would cover. All lengths are in pixels.
 */

import type { Box, Size } from "../boxes.ts";
import type { Point } from "../curves.ts";

const CLEARANCE = 2;
const STRIP_WIDTH = 128;
/** The cost of covering an arrow. A place's own cost is less, unless it is as bad. */
export const CROSSING = 100;

export interface Stroke {
  start: Point;
  end: Point;
}

/** The center of a text. */
export interface Place extends Point {
  cost: number;
}

interface Exceptions {
  /** What a text may cover at no cost: its own arrows, and the box that it had before. */
  own?: Stroke[];
  replaces?: Box;
  /** What it must also avoid, although the placer doesn't have it yet. */
  drafted?: { boxes: Box[]; strokes: Stroke[] };
}

const overlaps = (a: Box, b: Box) =>
  Math.abs(a.x - b.x) < (a.width + b.width) / 2 + CLEARANCE &&
  Math.abs(a.y - b.y) < (a.height + b.height) / 2 + CLEARANCE;

/** Return whether a stroke passes through a box, by looking for an axis that separates them. */
export function crosses({ start, end }: Stroke, { x, y, width, height }: Box, margin = 0) {
  const dx = end.x - start.x;
  const dy = end.y - start.y;
  const offsetX = start.x + dx / 2 - x;
  const offsetY = start.y + dy / 2 - y;
  const halfWidth = width / 2 + margin;
  const halfHeight = height / 2 + margin;
  return (
    Math.abs(offsetX) < halfWidth + Math.abs(dx) / 2 &&
    Math.abs(offsetY) < halfHeight + Math.abs(dy) / 2 &&
    Math.abs(offsetX * dy - offsetY * dx) <= halfWidth * Math.abs(dy) + halfHeight * Math.abs(dx)
  );
}

const toStrip = (x: number) => Math.max(Math.floor(x / STRIP_WIDTH), 0);

/** Files things under the vertical strips that they touch, so that a search doesn't scan the run. */
export class Strips<Item> {
  readonly #strips: Item[][] = [];
  readonly #getSpan: (item: Item) => [left: number, right: number];

  constructor(getSpan: (item: Item) => [left: number, right: number]) {
    this.#getSpan = getSpan;
  }
  #list(left: number, right: number) {
    const strips = [];
    for (let i = toStrip(left); i <= toStrip(right); i++) strips.push((this.#strips[i] ??= []));
    return strips;
  }
  add(item: Item) {
    for (const strip of this.#list(...this.#getSpan(item))) strip.push(item);
  }
  remove(item: Item) {
    for (const strip of this.#list(...this.#getSpan(item))) strip.splice(strip.indexOf(item), 1);
  }
  /** Return the items that may be between two x coordinates. Some may be repeated. */
  find(left: number, right: number) {
    return ([] as Item[]).concat(...this.#list(left - CLEARANCE, right + CLEARANCE));
  }
}

export const getSides = ({ x, width }: Box): [number, number] => [x - width / 2, x + width / 2];

export const isWithin = ({ x, width }: Box, left: number, right: number) =>
  left <= x - width / 2 && x + width / 2 <= right;

export class Placer {
  readonly boxes = new Strips(getSides);
  readonly strokes = new Strips<Stroke>(({ start, end }) => [start.x, end.x]);
  readonly #isInside: (box: Box) => boolean;

  /** A text must be in `bounds`, and between the `lifelines`, which are y coordinates. */
  constructor(lifelines: number[], bounds: { left: number; top: number; bottom: number }) {
    this.#isInside = ({ x, y, width, height }) =>
      x - width / 2 >= bounds.left &&
      y - height / 2 >= bounds.top &&
      y + height / 2 <= bounds.bottom &&
      lifelines.every((line) => Math.abs(y - line) >= height / 2 + 2 * CLEARANCE);
  }

  /** Return the cheapest free box of a size, if there is one. */
  find({ width, height }: Size, places: Place[], { own = [], replaces, drafted }: Exceptions = {}) {
    let best: { box: Box; cost: number } | undefined;
    for (const place of places.sort((a, b) => a.cost - b.cost)) {
      if (best && place.cost >= best.cost) break;
      const box = { x: place.x, y: place.y, width, height };
      if (!this.#isInside(box) || !this.isFree(box, replaces)) continue;
      if (drafted?.boxes.some((other) => overlaps(box, other))) continue;
      const strokes = this.strokes.find(...getSides(box)).concat(drafted?.strokes ?? []);
      const covered = strokes.filter(
        (each) => crosses(each, box, CLEARANCE) && !own.includes(each),
      );
      const cost = place.cost + CROSSING * new Set(covered).size;
      if (!best || cost < best.cost) best = { box, cost };
    }
    return best;
  }

  isFree(box: Box, ignored?: Box) {
    const isInTheWay = (other: Box) => other !== ignored && overlaps(box, other);
    return !this.boxes.find(...getSides(box)).some(isInTheWay);
  }
}
