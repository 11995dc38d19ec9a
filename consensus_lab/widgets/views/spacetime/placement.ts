/* Places labels on the space-time diagram so that they don't cover each other. */

import { clamp, classes } from "../../shared/values.ts";
import { cheapest, type Size } from "../boxes.ts";
import { attrs, g, translate } from "../svg.ts";
import type { Segment } from "./arrows.ts";

/** `left` and `top` are its corner, whereas a Box is given by its center. */
export interface Rect extends Size {
  left: number;
  top: number;
}

export type Bounds = Record<"left" | "right" | "top" | "bottom", number>;

export interface Label {
  el: SVGElement;
  style?: string | false;
  isInFocus: boolean;
  /** Where it may go, best first. */
  places: Rect[];
}

/** Return a rectangle within the bounds, as close to the given corner as possible. */
export const fitRect = (bounds: Bounds, { width, height }: Size, left: number, top: number) => ({
  left: clamp(left, bounds.left, bounds.right - width),
  top: clamp(top, bounds.top, bounds.bottom - height),
  width,
  height,
});

export function crosses({ x0, y0, x1, y1 }: Segment, { left, top, width, height }: Rect) {
  const [a, b] = [top, top + height].map((edge) => clamp((edge - y0) / (y1 - y0), 0, 1));
  const ends = [a, b].map((f) => x0 + (x1 - x0) * f);
  return a !== b && Math.max(...ends) > left && Math.min(...ends) < left + width;
}

const measureOverlap = (a: Rect, others: Rect[]) =>
  others.reduce((area, b) => {
    const width = Math.min(a.left + a.width, b.left + b.width) - Math.max(a.left, b.left);
    const height = Math.min(a.top + a.height, b.top + b.height) - Math.max(a.top, b.top);
    return area + Math.max(width, 0) * Math.max(height, 0);
  }, 0);

/** Return functions that place labels one at a time, each avoiding the earlier ones. */
export function createPlacer() {
  const taken: Rect[] = [];

  function place({ el, style, isInFocus }: Label, rect: Rect) {
    taken.push({ ...rect, left: rect.left - 4, width: rect.width + 8 });
    const transform = translate(rect.left, rect.top);
    return g(attrs({ class: classes("note", style, !isInFocus && "recedes"), transform }), el);
  }

  function placeIfFree(label: Label) {
    const rect = label.places.find((candidate) => !measureOverlap(candidate, taken));
    return rect ? [place(label, rect)] : [];
  }

  /** Place a label where it covers the least of the earlier ones, and then of `avoided`. */
  function placeAnywhere(label: Label, avoided: Rect[]) {
    const candidates = label.places.map((rect, i) => ({
      rect,
      cost: 20 * measureOverlap(rect, taken) + measureOverlap(rect, avoided) + 20 * i,
    }));
    return place(label, cheapest(candidates).rect);
  }

  return { placeIfFree, placeAnywhere };
}
