/*
 * The coordinates of a space-time diagram, from which each of its parts is drawn. layout.ts computes
 * them. Each node has a horizontal lifeline, with its name in the left margin. If the lifelines are
 * too long for the picture, it shows a window onto them. All lengths are in pixels.
 */

import type { Focus, Message, Violation } from "../../scene/types.ts";
import type { Box } from "../boxes.ts";
import type { Context } from "../view.ts";
import type { TextBlock } from "./lines.ts";
import type { Stroke } from "./placement.ts";

/** How far a mark or a text may extend to the left of the lifelines. */
export const BLEED = 8;

/** Where the steps and the arrows are. Each x is a distance from the start of the lifelines. */
export interface Spacing {
  /** The length of a lifeline. */
  length: number;
  /** Return the x of a display time, `u` (see scene/timeline.ts). */
  toX(u: number): number;
  /** The arrow of each message that has one. */
  arrows: Map<Message, Stroke>;
  labels: Label[];
}

/** A text on the arrows of some messages, or a note beside the mark of a step. */
export interface Label {
  text: TextBlock;
  box: Box;
  /** The step at which it appears, and the node that takes that step. */
  step: number;
  node: number;
  /** The copies of a message that it lies across. A note has none. */
  messages: Message[];
}

export interface Rows {
  /** The y under the last node's notes, and under the badge of a violation. */
  floor: number;
  axis: number;
  /** The y above the first node's notes. */
  ceiling: number;
  toY(node: number): number;
}

export interface Layout extends Spacing, Rows {
  width: number;
  height: number;
  /** The nodes' names, truncated to fit. */
  names: string[];
  /** How far below its name a node's ID is, or 0 if it is beside it. */
  idDrop: number;
  /** The most width that a field under a name may take. */
  fieldWidth: number;
  violation?: Violation;
  /** In the picture, the names start at `edge`, and the window is from `left` to `right`. */
  edge: number;
  left: number;
  right: number;
  /** The x of each step. */
  xs: number[];
}

/**
 * The diagram after step k, of which the part from `left` to `right` is visible. These two are
 * distances from the start of the lifelines, unlike `layout.left` and `layout.right`.
 */
export interface Viewport extends Context {
  layout: Layout;
  k: number;
  focus: Focus;
  left: number;
  right: number;
}
