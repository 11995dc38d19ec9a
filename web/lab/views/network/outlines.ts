/*
 * Draws what is true of several nodes at once: a majority, or a violation. Python finds both.
 *
 * A majority is shaded, a violation is a line between the two nodes that conflict, and in a table
 * of logs either is a bracket. Each has a label, which goes to its "home" on the shape if nothing
 * is in the way, and otherwise to a row under the nodes. All lengths are in pixels.
 */

import { getOutcome, isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Majority, Message } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { coveredArea, enclose, square, type Box, type Size } from "../boxes.ts";
import { curveToPath, mixPoints, pointAt, type Curve, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, translate, type Child } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";
import { drawBrackets, drawFrame, drawLabel, drawShade, FRACTIONS } from "./outline_shapes.ts";

export const LABEL_ROW_HEIGHT = 28;
const PILL_ROOM = 110; // across a route
const MIN_WIDTH_FOR_COUNT = 220; // With less room, a majority's label drops what follows its colon.

/** A majority or, if it has a `sign`, a violation. Without `text` it has no label. */
type Outline = Omit<Majority, "step"> & { sign?: string };

/** An outline with the box of each member, and the box around them all if there are any. */
interface LocatedOutline extends Outline {
  members: Box[];
  area?: Box;
}

/** The part of the picture's width in which a label must stay. */
interface Column {
  left: number;
  width: number;
}

/** Return the room that a picture needs under its nodes for the labels of outlines. */
export function measureLabelRow({ run, show, isFixed }: Context) {
  const mayHaveOutlines = run.majorities || run.violations.length || show?.length || isFixed;
  return mayHaveOutlines ? LABEL_ROW_HEIGHT : 0;
}

/**
 * Return the drawings for behind and in front of the nodes, and the boxes that pills must avoid.
 */
export function drawOutlines(context: Context, board: Board, k: number, focus: Focus) {
  const { run, ruler } = context;
  const outlines = listOutlines(context, k, focus).map((outline) => locate(outline, board, k));
  // The labels divide the width evenly, in the order of their outlines from left to right.
  const labeled = outlines
    .filter(({ text }) => text)
    .sort((a, b) => (a.area?.x ?? 0) - (b.area?.x ?? 0));
  const columnWidth = (board.width - 4) / labeled.length;

  const behind: Element[] = [];
  const inFront: Element[] = [];
  const boxes: Box[] = [];
  for (const outline of outlines) {
    const { sign, text } = outline;
    const style = getStyle(run, outline);
    const { shape, home } = drawShape(outline, board);
    if (shape) behind.push(g(style, shape));
    if (!text) continue;

    // In a narrow column, drop a majority's count: "red wins: 3 of 5" becomes "red wins".
    const words = !sign && columnWidth < MIN_WIDTH_FOR_COUNT ? text.replace(/:[^:]*$/, "") : text;
    const label = drawLabel(ruler, words, {
      sign,
      maxWidth: columnWidth - 8,
      zoom: board.labelZoom,
    });
    const column = { left: 2 + columnWidth * labeled.indexOf(outline), width: columnWidth };
    const fit = (point: Point) => fitLabel(label, point, column, board);
    const obstacles = [...board.obstacles, ...reserveRoutes(run, board, focus, outline)];
    const isAtHome = home && !coveredArea(fit(home), obstacles, sign ? 8 : 2);
    const inRow = { x: board.center?.x ?? home?.x ?? board.width / 2, y: board.labelY };
    const box = fit(isAtHome ? home : inRow);
    inFront.push(g(style, attrs({ transform: translate(box.x, box.y) }), label.el));
    boxes.push(box);

    // If a violation's label has to leave its line, the sign stays there.
    if (sign && home && !isAtHome && outline.area && !board.table) {
      inFront.push(g(attrs({ transform: translate(home.x, home.y) }), signDisc(sign, 15)));
      boxes.push(square(home, 32));
    }
  }
  if (behind.length && !board.table) behind.push(...maskOutsiders(outlines, board));
  return { behind, inFront, boxes };
}

/** Return the majorities that matter after step k, and one violation if there has been any. */
function listOutlines(context: Context, k: number, focus: Focus): Outline[] {
  const { run } = context;
  const past = run.majorities?.filter(({ step }) => step <= k) ?? [];
  // A value stays chosen, so its majority stays outlined. A majority is listed again whenever it
  // grows, and the map keeps the latest for each value. Only the last value to be chosen is shown,
  // or the last two if the run has a conflict.
  const byValue = new Map<string, Majority>();
  for (const majority of past)
    if (majority.value !== undefined) byValue.set(majority.value, majority);
  const chosen = [...byValue.values()].slice(run.conflicts.length ? -2 : -1);

  const violation = findViolation(context, k);
  if (violation) {
    const { between: nodes, headline: text, sign, index } = violation;
    // A violation between particular nodes gets the only label. The majorities keep their shapes.
    const majorities = nodes.length
      ? chosen.map((majority) => ({ ...majority, text: "" }))
      : chosen;
    return [...majorities, { nodes, text, sign, index }];
  }
  if (chosen.length) return chosen;

  // An election or a commit is shown only while it is news: it happened after `focus.since`, at a
  // node in focus. A focus without nodes accepts any node.
  const isInFocus = (node: number) => !focus.nodes.length || focus.nodes.includes(node);
  const news = past.filter(({ step }) => step > focus.since && isInFocus(run.steps[step - 1].node));
  // Take the latest, but pass over a commit (which has an `index`) from an earlier step if there is
  // an election to show.
  const latest = news.findLast(({ step, index }) => step === k || !index) ?? news.at(-1);
  return latest ? [latest] : [];
}

/** Return the first violation up to step k, preferring a property that is on display. */
function findViolation({ run, show, isDetailed }: Context, k: number) {
  let violations = run.violations.filter(({ violated }) => violated <= k);
  // A run that ends without a decision is "stuck" only where Termination is on display.
  if (show && !isDetailed && !show.includes("Termination"))
    violations = violations.filter(({ name }) => name !== "Termination");
  return violations.find(({ name }) => show?.includes(name)) ?? violations.at(0);
}

/** Find the boxes of an outline's members: the log entries that it is about, or else the nodes. */
function locate(outline: Outline, board: Board, k: number): LocatedOutline {
  const { nodes, index } = outline;
  const members = nodes.map((node) => {
    const entry = index ? board.table?.getCell(node, index, k) : undefined;
    return entry ?? board.boxes[node];
  });
  return { ...outline, members, area: members.length ? enclose(members) : undefined };
}

/** Return an outline's shape, and the home of its label. */
function drawShape(
  { nodes, members, area, sign }: LocatedOutline,
  board: Board,
): { shape?: Child; home?: Point } {
  if (!area) return { home: board.center };
  if (board.table) {
    const home = { x: area.x + area.width / 2 + 3, y: board.labelY };
    return { shape: drawBrackets(nodes, members, home), home };
  }
  if (sign) {
    const [first, second] = nodes;
    const line = getCenterLine(board, first, second);
    const rings = members.map((member) => drawFrame("ring", member, 0, board.radius));
    return { shape: [path("edge", curveToPath(line)), rings], home: pointAt(line, 0.5) };
  }
  const bottom = area.y + area.height / 2;
  const lowest = enclose(members.filter(({ y, height }) => y + height > bottom));
  return { shape: drawShade(members, board), home: { x: lowest.x, y: bottom + 24 } };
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

/** Return the box for a label that is as near to a point as its column and the picture allow. */
const fitLabel = ({ width, height }: Size, point: Point, column: Column, picture: Size): Box => ({
  x: clamp(point.x, column.left + width / 2 + 4, column.left + column.width - width / 2 - 4),
  y: Math.min(point.y, picture.height - height / 2 - 2),
  width,
  height,
});

/** Return boxes along the routes in focus whose pills an outline's label must leave room for. */
function reserveRoutes(run: Run, board: Board, focus: Focus, { nodes, sign }: Outline) {
  function needsRoom(message: Message) {
    if (message.from === message.to) return false;
    if (sign) return true;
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
      boxes.push({ ...pointAt(route, fraction), width: PILL_ROOM, height: 1 });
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
  return outsiders.map((box) => drawFrame("gap", box, 6, radius + 6));
}

const getStyle = (run: Run, { nodes, value, sign }: Outline) =>
  attrs({
    class: sign ? "outline violation" : "outline majority",
    "data-slot": value === undefined ? null : run.slot(value),
    "data-nodes": nodes.join(" "),
  });
