/*
 * Draws outlines, which mark a majority or a violation. outline_selection.ts chooses which to show.
 *
 * An outline is a shape behind the nodes and a label in front of them. A majority is shaded, a
 * violation is a line between the two nodes that conflict, and in a table of logs either is a
 * bracket. The label goes at the shape's "anchor", such as the middle of that line. If it would
 * cover a node or a message there, it moves to a row under the nodes. All lengths are in pixels.
 */

import { getOutcome, isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Message } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { coveredArea, enclose, square, type Box, type Size } from "../boxes.ts";
import { curveToPath, mixPoints, pointAt, type Curve, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, translate, type Child } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";
import { selectOutlines, type Outline } from "./outline_selection.ts";
import { drawBrackets, drawFrame, drawLabel, drawShade, FRACTIONS } from "./outline_shapes.ts";

export const LABEL_ROW_HEIGHT = 28;
const PICTURE_MARGIN = 2;
const COLUMN_PADDING = 4;
const MIN_WIDTH_FOR_COUNT = 220; // of a column
/** The room that a label needs around it in order to stay at its anchor. */
const CLEARANCE = { majority: 2, violation: 8 };
const WRAPPED_SHARES = [0.5, 0.55, 0.6, 0.65, 0.7, 0.8]; // of its width; the narrowest is the most even
const PILL_WIDTH = 110; // the room to leave for the label of a message
const SIGN_RADIUS = 15;
const SIGN_BOX_SIZE = 32;
const BRACKET_ANCHOR_OFFSET = 3; // to the right of the members
const SHADE_ANCHOR_OFFSET = 24; // below the members
const MASK_MARGIN = 6;

/** The part of the picture's width in which a label must stay. */
interface Column {
  left: number;
  width: number;
}

/** An outline with its geometry. One that has no members has no `bounds` and no `shape`. */
interface ShapedOutline extends Outline {
  /** The box around its members. */
  bounds?: Box;
  shape?: Child;
  /** The line that joins two nodes in conflict. */
  line?: Element;
  /** The best place for its label. */
  anchor?: Point;
}

/** Return the room that a picture needs under its nodes for the labels of outlines. */
export function measureLabelRow({ run, show, isGame, hasMajority }: Context) {
  const mayHaveOutlines =
    hasMajority || run.majorities || run.violations.length || show?.length || isGame;
  return mayHaveOutlines ? LABEL_ROW_HEIGHT : 0;
}

/**
 * Draw the outlines after `k` steps. Return the drawings for behind and in front of the nodes, and
 * the boxes that the labels of messages must avoid.
 */
export function drawOutlines(context: Context, board: Board, k: number, focus: Focus) {
  const { run } = context;
  const outlines = selectOutlines(context, k, focus).map((outline) => addShape(outline, board, k));
  const columns = assignColumns(outlines, board);

  const behind: Element[] = [];
  const inFront: Element[] = [];
  const boxes: Box[] = [];
  for (const outline of outlines) {
    const style = getStyle(run, outline);
    const shape = g(style, outline.shape);
    if (outline.shape) behind.push(shape);
    const column = columns.get(outline);
    if (!column) continue;

    const obstacles = [...board.obstacles, ...reserveRoutes(run, board, focus, outline)];
    const options = drawLabelForms(context, board, outline, column).map((label) => ({
      label,
      ...placeLabel(label, outline, column, board, obstacles),
    }));
    const { label, box, isAtAnchor } = options.find((each) => each.isAtAnchor) ?? options[0];
    inFront.push(g(style, attrs({ transform: translate(box.x, box.y) }), label.el));
    boxes.push(box);

    // If a violation's label has to leave its line, its symbol stays there. A bare line would look
    // like a message, so a picture with one badge does without both.
    const { sign, anchor, line } = outline;
    if (!line || (context.isUnnarrated && !isAtAnchor)) continue;
    shape.prepend(line);
    if (sign && anchor && !isAtAnchor) {
      const position = attrs({ transform: translate(anchor.x, anchor.y) });
      inFront.push(g(position, signDisc(sign, SIGN_RADIUS)));
      boxes.push(square(anchor, SIGN_BOX_SIZE));
    }
  }
  if (behind.length && !board.table) behind.push(...maskOutsiders(outlines, board));
  return { behind, inFront, boxes };
}

/** Draw an outline's shape, and find the anchor of its label. */
function addShape(outline: Outline, board: Board, k: number): ShapedOutline {
  const { nodes } = outline;
  if (!nodes.length) return { ...outline, anchor: board.center };
  const members = nodes.map((node) => getMemberBox(outline, node, board, k));
  const bounds = enclose(members);

  // The `x` and `y` of a box are its center.
  if (board.table) {
    const anchor = { x: bounds.x + bounds.width / 2 + BRACKET_ANCHOR_OFFSET, y: board.labelY };
    return { ...outline, bounds, anchor, shape: drawBrackets(nodes, members, anchor) };
  }
  if (outline.kind === "violation") {
    const [first, second] = nodes;
    const curve = getCenterLine(board, first, second);
    const shape = members.map((member) => drawFrame("ring", member, 0, board.radius));
    const line = path("edge", curveToPath(curve));
    return { ...outline, bounds, anchor: pointAt(curve, 0.5), shape, line };
  }
  const bottom = bounds.y + bounds.height / 2;
  const lowestMembers = members.filter(({ y, height }) => y + height > bottom);
  const anchor = { x: enclose(lowestMembers).x, y: bottom + SHADE_ANCHOR_OFFSET };
  return { ...outline, bounds, anchor, shape: drawShade(members, board) };
}

/** Return the box of the log entry that an outline is about, or else that of the whole node. */
function getMemberBox({ index }: Outline, node: number, board: Board, k: number) {
  const entry = index ? board.table?.getCell(node, index, k) : undefined;
  return entry ?? board.boxes[node];
}

/** Return the curve halfway between the two directions of a link. */
function getCenterLine({ getRoute }: Board, a: number, b: number): Curve {
  const there = getRoute(a, b);
  const back = getRoute(b, a);
  return {
    start: mixPoints(there.start, back.end, 0.5),
    control: mixPoints(there.control, back.control, 0.5),
    end: mixPoints(there.end, back.start, 0.5),
  };
}

/** Divide the picture's width evenly among the outlines that have labels, from left to right. */
function assignColumns(outlines: ShapedOutline[], picture: Size) {
  const getX = (outline: ShapedOutline) => outline.bounds?.x ?? 0;
  const labeled = outlines.filter(({ text }) => text).sort((a, b) => getX(a) - getX(b));
  const width = (picture.width - 2 * PICTURE_MARGIN) / labeled.length;
  const columns = new Map<ShapedOutline, Column>();
  for (const [i, outline] of labeled.entries()) {
    columns.set(outline, { left: PICTURE_MARGIN + width * i, width });
  }
  return columns;
}

/** Draw an outline's label. A picture's only badge may also wrap, in order to stay on its line. */
function drawLabelForms(context: Context, board: Board, outline: ShapedOutline, column: Column) {
  const text = getLabelText(outline, column);
  const draw = (maxWidth: number) =>
    drawLabel(context.ruler, text, { sign: outline.sign, maxWidth, zoom: board.labelZoom });
  const label = draw(column.width - 2 * COLUMN_PADDING);
  if (!context.isUnnarrated || !outline.line) return [label];
  const wrapped = WRAPPED_SHARES.map((share) => draw(share * label.width));
  return [label, ...wrapped.filter(({ isWhole }) => isWhole)];
}

/** Return a label's text. In a narrow column, "red wins: 3 of 5" becomes "red wins". */
function getLabelText({ kind, text }: Outline, column: Column) {
  const dropsCount = kind === "majority" && column.width < MIN_WIDTH_FOR_COUNT;
  return dropsCount ? text.replace(/:[^:]*$/, "") : text;
}

/** Return a label's box: at its anchor if that is clear, and otherwise in the row under the nodes. */
function placeLabel(
  label: Size,
  { kind, anchor }: ShapedOutline,
  column: Column,
  board: Board,
  obstacles: Box[],
) {
  if (anchor) {
    const box = fitLabel(label, anchor, column, board);
    if (!coveredArea(box, obstacles, CLEARANCE[kind])) return { box, isAtAnchor: true };
  }
  const inRow = { x: board.center?.x ?? anchor?.x ?? board.width / 2, y: board.labelY };
  return { box: fitLabel(label, inRow, column, board), isAtAnchor: false };
}

/** Return the box for a label that is as near to a point as its column and the picture allow. */
function fitLabel({ width, height }: Size, point: Point, column: Column, picture: Size): Box {
  const minX = column.left + width / 2 + COLUMN_PADDING;
  const maxX = column.left + column.width - width / 2 - COLUMN_PADDING;
  const maxY = picture.height - height / 2 - PICTURE_MARGIN;
  return { x: clamp(point.x, minX, maxX), y: Math.min(point.y, maxY), width, height };
}

/** Return boxes along the routes of the messages in focus, which keep room for their labels. */
function reserveRoutes(run: Run, board: Board, focus: Focus, { kind, nodes }: Outline) {
  function needsRoom(message: Message) {
    if (message.from === message.to) return false;
    if (kind === "violation") return true;
    // A majority makes way only for messages among its members, or that one of them turns down.
    if (!nodes.includes(message.to)) return false;
    return nodes.includes(message.from) || isStopped(getOutcome(run, message));
  }
  const boxes: Box[] = [];
  for (const id of focus.messages) {
    const message = run.messages[id];
    if (!needsRoom(message)) continue;
    const route = board.getRoute(message.from, message.to);
    for (const fraction of FRACTIONS)
      boxes.push({ ...pointAt(route, fraction), width: PILL_WIDTH, height: 1 });
  }
  return boxes;
}

/**
 * Return a patch in the background color for each node that isn't in any outline. It goes over the
 * shading, so that the node doesn't look like a member.
 */
function maskOutsiders(outlines: Outline[], { boxes, radius }: Board) {
  const members = new Set(outlines.flatMap(({ nodes }) => nodes));
  const outsiders = boxes.filter((_, node) => !members.has(node));
  return outsiders.map((box) => drawFrame("gap", box, MASK_MARGIN, radius + MASK_MARGIN));
}

/** Return the attributes that CSS selects on. `data-slot` chooses the color of a chosen value. */
function getStyle(run: Run, { kind, nodes, value }: Outline) {
  return attrs({
    class: `outline ${kind}`,
    "data-slot": value === undefined ? null : run.slot(value),
    "data-nodes": nodes.join(" "),
  });
}
