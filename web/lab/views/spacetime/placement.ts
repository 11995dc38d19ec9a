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

export const overlaps = (a: Box, b: Box) =>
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

const toStrip = (x: number) => Math.floor(x / STRIP_WIDTH);

/** Files things under the vertical strips that they touch, so that a search doesn't scan the run. */
class Strips<Item> {
  readonly #strips = new Map<number, { item: Item; first: number }[]>();

  add(item: Item, left: number, right: number) {
    const first = toStrip(left);
    for (let i = first; i <= toStrip(right); i++) {
      if (!this.#strips.has(i)) this.#strips.set(i, []);
      this.#strips.get(i)!.push({ item, first });
    }
  }
  /** Return the items that may be between two x coordinates, each once. */
  find(left: number, right: number) {
    const found: Item[] = [];
    const start = toStrip(left - CLEARANCE);
    for (let i = start; i <= toStrip(right + CLEARANCE); i++)
      for (const { item, first } of this.#strips.get(i) ?? [])
        if (Math.max(first, start) === i) found.push(item);
    return found;
  }
}

export class Placer {
  readonly #boxes = new Strips<Box>();
  readonly #removed = new Set<Box>();
  readonly #strokes = new Strips<Stroke>();
  readonly #isInside: (box: Box) => boolean;

  /** A text must be in `bounds`, and between the `lifelines`, which are y coordinates. */
  constructor(lifelines: number[], bounds: { left: number; top: number; bottom: number }) {
    this.#isInside = ({ x, y, width, height }) =>
      x - width / 2 >= bounds.left &&
      y - height / 2 >= bounds.top &&
      y + height / 2 <= bounds.bottom &&
      lifelines.every((line) => Math.abs(y - line) >= height / 2 + 2 * CLEARANCE);
  }

  addBox(box: Box) {
    this.#boxes.add(box, box.x - box.width / 2, box.x + box.width / 2);
  }
  removeBox(box: Box) {
    this.#removed.add(box);
  }
  addStroke(stroke: Stroke) {
    this.#strokes.add(stroke, stroke.start.x, stroke.end.x);
  }
  findBoxes(left: number, right: number) {
    return this.#boxes.find(left, right).filter((box) => !this.#removed.has(box));
  }
  findStrokes(left: number, right: number) {
    return this.#strokes.find(left, right);
  }

  /** Return the cheapest free box of a size, if there is one. */
  find({ width, height }: Size, places: Place[], { own = [], replaces, drafted }: Exceptions = {}) {
    if (!places.length) return;
    const left = Math.min(...places.map(({ x }) => x)) - width / 2;
    const right = Math.max(...places.map(({ x }) => x)) + width / 2;
    const taken = this.findBoxes(left, right).filter((box) => box !== replaces);
    const strokes = this.findStrokes(left, right).filter((stroke) => !own.includes(stroke));
    taken.push(...(drafted?.boxes ?? []));
    strokes.push(...(drafted?.strokes ?? []));
    let best: { box: Box; cost: number } | undefined;
    for (let { x, y, cost } of places) {
      const limit = best?.cost ?? Infinity;
      if (cost >= limit) continue;
      const box = { x, y, width, height };
      if (!this.#isInside(box) || taken.some((other) => overlaps(box, other))) continue;
      for (const stroke of strokes)
        if (crosses(stroke, box, CLEARANCE) && (cost += CROSSING) >= limit) break;
      if (cost < limit) best = { box, cost };
    }
    return best;
  }
}
