/* A part of the space-time diagram, which is drawn only when its steps slide into view. */

import type { Span } from "../../scene/types.ts";
import type { Label } from "./coordinates.ts";

/**
 * From back to front. The future is hidden by a veil, a rectangle that covers the first three
 * layers to the right of the cursor. Marks and labels are in front of it, so that it never cuts
 * one in half, and appear at their steps instead.
 */
export type Layer = "lifelines" | "timers" | "arrows" | "marks" | "labels";

export interface Item extends Span {
  layer: Layer;
  draw(): SVGElement;
  /** The step before which the item has the class `future`. */
  revealedAt?: number;
  /** The label or note that it is. */
  label?: Label;
}

/** Return an item that belongs to step k, and stays hidden until then. */
export const createMark = (k: number, draw: Item["draw"]): Item => ({
  first: k,
  last: k,
  revealedAt: k,
  layer: "marks",
  draw,
});
