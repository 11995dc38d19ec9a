/*
 * The interface of a board: the part of the network view that arranges and draws the nodes.
 *
 * There are four: cards, a ring, a table of logs, and a cluster. A board tells the network view
 * where the nodes are and where there is room, and the view adds the rest: messages, each with a
 * "pill" that labels it, and outlines around groups of nodes. All lengths are in pixels.
 */

import type { Focus, Message } from "../../scene/types.ts";
import type { Box, Size } from "../boxes.ts";
import type { Curve, Point } from "../curves.ts";
import type { Frame } from "../view.ts";

/** Returns the curve from one node's edge to another's. */
export type Router = (from: number, to: number) => Curve;

export type PillText = Pick<Message, "label" | "content">;

export interface Board extends Size {
  /** The CSS class of the picture. It goes into a selector, so "a.b" gives it two classes. */
  name: string;
  el: SVGElement;
  /** How much smaller than its size the picture is displayed. */
  scale: number;
  /** The box of each node, and the radius of its corners. */
  boxes: Box[];
  radius: number;
  /** The fields that each node shows. */
  fields: string[][];
  /** Everything that pills and labels must not cover. */
  obstacles: Box[];
  /** The middle of a row that is free for the labels of outlines. */
  labelY: number;
  /** An empty place among the nodes, for a violation that concerns them all. */
  center?: Point;
  /** How much larger than usual those labels are. */
  labelZoom?: number;
  getRoute: Router;
  /**
   * Return a line that separates a group of nodes from the rest, if it suits the board better than
   * a box.
   */
  getBorder?(group: number[]): Curve | undefined;
  maxPillWidth: number;
  /** Whether it has no room for whole messages, even in a detailed picture. */
  isCramped?: boolean;
  /** The most copies of a broadcast that get a pill each. If more are in focus, only one does. */
  maxCopies: number;
  /** Present if the nodes are the rows of a table. */
  table?: Table;
  /** Show the nodes after step k. */
  showStep(k: number, focus: Focus): void;
  /** Update what can change between steps, such as which node is selected. */
  draw(frame: Frame): void;
}

export interface Table {
  /** Return the box of a log entry after step k, if its column is in view. */
  getCell(node: number, index: number, k: number): Box | undefined;
  /**
   * The y at which the dock starts: a list of pills under the table. It is present only if there is
   * no room for pills on their routes.
   */
  dockTop?: number;
}
