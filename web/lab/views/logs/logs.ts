/*
 * The board (see network/board.ts) for replicated logs: a row for each node, with the entries
 * aligned by index.
 *
 * From left to right, a row has the node's card, its log, and a margin in which messages arc from
 * row to row. If the margin is too narrow for the messages' pills, they are listed in a "dock"
 * under the table. All lengths are in pixels.
 *
 * If the servers show their machine's state, the picture is about a service, and its commands come
 * first: the entries are as tall as the cards, and a client's card spans the table.
 */

import { clamp } from "../../shared/values.ts";
import { Card, CORNER_RADIUS } from "../cards/card.ts";
import { measureCard, measureNaturalWidth } from "../cards/contents.ts";
import { LINE_HEIGHT } from "../chips.ts";
import { shiftCurve, type Curve } from "../curves.ts";
import { getCandidates, listReadFields } from "../fields.ts";
import type { Board } from "../network/board.ts";
import { countMostPillLines } from "../network/message.ts";
import { showsMachineState } from "../nodes.ts";
import { g } from "../svg.ts";
import type { Context } from "../view.ts";
import { drawKey } from "./key.ts";
import { createTable, findLastIndex, measureCommands, measureEntryHeight } from "./table.ts";

const WIDE_WIDTH = 560;
const HEADING_HEIGHT = 48; // for the key and the indexes
const LABEL_HEIGHT = 38; // under the table, for an outline's label
const BOTTOM_MARGIN = 8;
const DOCK_PITCH = 36; // for a pill of one line; the dock has room for two, besides the label
const ROW_GAP = { cramped: 6, min: 11, maxForMany: 16, maxForFew: 26 };
const MIN_CARD_WIDTH = 132;
const MAX_CARD_SHARE = 0.47; // of the picture's width
const MARGIN_WIDTH = { forArcs: 26, forPills: 190 }; // the least
const MAX_ARC_REACH = 170;
const ENTRY_HEIGHT = 38;
/** For a service. An entry has room for its term and three lines, and for a short word on each. */
const SERVICE = { entryHeight: 69, minPitch: 38, maxCardShare: 0.35 };
/**
 * The width of a column, including the gap to the next. `fitColumns` uses each of these:
 *
 * - `min` limits how many columns there are.
 * - Below `legible`, the cards on a phone give up their status to make room.
 * - To keep `comfortable`, pills give up the margin and go to the dock.
 * - `ideal` is the width if there is room, and long commands raise it. Past `max`, they would
 *   rather wrap than take the margin from the pills.
 */
const PITCH = { min: 16, legible: 30, comfortable: 48, ideal: 86, max: 104 };
const COLUMNS = { min: 2, max: 16 }; // as in logs.py
/** A row shows these fields in its own way. */
const BUILT_IN_FIELDS = ["log", "accepted", "current_term", "commit_index"];

export function createLogs(context: Context): Board {
  const { run, width } = context;
  const fields = listCardFields(context);
  const isService = showsMachineState(context);
  const divide = isService ? divideServiceWidth : divideWidth;
  const { cardContext, edge, cardWidth, left, columns, pitch, isDocked } = divide({
    ...context,
    fields,
  });
  const right = left + columns * pitch;
  const sizes = run.names.map((_, node) => {
    const spansTable = isService && !run.logs!.servers.includes(node);
    const fixedWidth = spansTable ? right - edge - 2 : cardWidth;
    return measureCard(cardContext, node, fixedWidth, fixedWidth);
  });
  const maxPillWidth = isDocked ? width - 12 : width - right - 24;
  const entryHeight = fitEntryHeight(context, pitch);
  const rowHeights = sizes.map(({ height }, node) =>
    run.logs!.servers.includes(node) && !isService ? Math.max(height, entryHeight) : height,
  );
  const dockPitch = isDocked
    ? DOCK_PITCH + (countMostPillLines(context, maxPillWidth, true) - 1) * LINE_HEIGHT
    : 0;
  const { top, gap, dockHeight, hasKey } = divideHeight(context, rowHeights, dockPitch);

  let bottom = top - gap;
  const boxes = [];
  for (const [node, size] of sizes.entries()) {
    const height = rowHeights[node];
    bottom += gap + height;
    boxes.push({ ...size, height, x: edge + size.width / 2, y: bottom - height / 2 });
  }
  const cards = boxes.map((box, node) => new Card(cardContext, node, box, node ? gap : 0));
  const rowYs = boxes.map(({ y, height }) => y - height / 2 + Math.min(entryHeight, height) / 2);
  const getRowY = (node: number) => rowYs[node];
  const table = createTable(context, { left, top, columns, pitch, height: entryHeight, getRowY });
  const entries = g();

  return {
    name: "cl-logs",
    el: g(
      hasKey && drawKey(context, edge, { mentionsDisk: run.hasCrashes }),
      cards.map((card) => card.el),
      entries,
    ),
    width,
    height: bottom + LABEL_HEIGHT + BOTTOM_MARGIN + dockHeight,
    scale: 1,
    boxes,
    radius: CORNER_RADIUS,
    fields: sizes.map((size) => [...size.fields.occupants.flat(), ...BUILT_IN_FIELDS]),
    obstacles: [{ x: right / 2, y: bottom / 2, width: right + 16, height: bottom }],
    maxCopies: 1,
    maxPillWidth,
    getRoute: (from, to) => planArc(from, to, rowYs, { left: right, right: width }),
    labelY: bottom + LABEL_HEIGHT / 2 + 6,
    table: { getCell: table.getCell, dockTop: isDocked ? bottom + 12 : undefined },
    showStep(k, focus) {
      for (const card of cards) card.showStep(k, focus);
      entries.replaceChildren(...table.draw(k, focus.fields));
    },
    draw: (frame) => cards.forEach((card) => card.draw(frame)),
  };
}

/**
 * Return the fields on each node's card, or null to leave them to the card. By default, a server
 * has only those that a violation is about.
 */
function listCardFields(context: Context) {
  const { run, fields } = context;
  return run.shown.map((shown, node) => {
    const isServer = run.logs!.servers.includes(node);
    if (!isServer && getCandidates(context, node)) return null;
    const defaults = isServer ? listReadFields(context, node) : shown;
    return (fields?.[node] ?? defaults).filter((name) => !BUILT_IN_FIELDS.includes(name));
  });
}

/** Return the height of an entry, which grows for commands that wrap, as far as there is room. */
function fitEntryHeight(context: Context, pitch: number) {
  if (showsMachineState(context)) return SERVICE.entryHeight;
  const room = context.maxHeight - HEADING_HEIGHT - LABEL_HEIGHT - BOTTOM_MARGIN - DOCK_PITCH;
  const most = room / context.run.nodeCount - ROW_GAP.min;
  return Math.max(Math.min(measureEntryHeight(context, pitch), most), ENTRY_HEIGHT);
}

/** Share the width among the cards, the entries and the margin. */
function divideWidth(context: Context) {
  const { run, width } = context;
  const isNarrow = width < WIDE_WIDTH;
  const edge = isNarrow ? 6 : 16;

  function tryCards(cardContext: Context, minWidth: number) {
    const widest = Math.max(...run.names.map((_, node) => measureNaturalWidth(cardContext, node)));
    const cardWidth = Math.min(Math.max(widest, minWidth), MAX_CARD_SHARE * width);
    const left = edge + cardWidth + edge / 2 + 6;
    return { cardContext, edge, cardWidth, left, ...fitColumns(context, width - left) };
  }
  const withStatus = tryCards({ ...context, isBrief: false }, MIN_CARD_WIDTH);
  // The entries matter more than the words on the cards.
  if (isNarrow && withStatus.isTight) return tryCards({ ...context, isBrief: true }, 0);
  return withStatus;
}

/** Like `divideWidth`, but a large state wraps, and a long log shows only its latest entries. */
function divideServiceWidth(context: Context) {
  const { run, width } = context;
  const edge = width < WIDE_WIDTH ? 6 : 16;
  const widest = Math.max(...run.logs!.servers.map((node) => measureNaturalWidth(context, node)));
  const cardWidth = Math.max(Math.min(widest, SERVICE.maxCardShare * width), MIN_CARD_WIDTH);
  const left = edge + cardWidth + edge / 2 + 6;
  const columns = fitColumns(context, width - left, SERVICE.minPitch);
  return { cardContext: context, edge, cardWidth, left, ...columns };
}

/**
 * Choose the number and width of the columns. `space` is the width to the right of the cards, which
 * they share with the margin. `isDocked` says that the margin is left too narrow for pills, and
 * `isTight` that the entries are too narrow for their text.
 */
function fitColumns(context: Context, space: number, minPitch = PITCH.min) {
  const { changes } = context.run.logs!;
  const { whole: textWidth, word: wordWidth } = measureCommands(context);
  // Empty columns show that a short log goes on, but they aren't worth splitting a word for.
  const canSpare = COLUMNS.min * (wordWidth + 10) <= space - MARGIN_WIDTH.forArcs;
  const needed = Math.max(findLastIndex(changes), canSpare ? COLUMNS.min : 1);
  const fitting = Math.floor((space - MARGIN_WIDTH.forArcs) / minPitch);
  const columns = Math.min(needed, COLUMNS.max, fitting);

  const comfortablePitch = clamp(
    textWidth + 14,
    PITCH.comfortable,
    Math.max(PITCH.max, wordWidth + 18),
  );
  const isDocked = columns * comfortablePitch + MARGIN_WIDTH.forPills > space;
  const room = space - (isDocked ? MARGIN_WIDTH.forArcs : MARGIN_WIDTH.forPills);
  let idealPitch = Math.max(textWidth + 18, PITCH.ideal);
  // Commands that wrap anyway need only room for two lines.
  if (columns * idealPitch > room)
    idealPitch = Math.max(0.6 * idealPitch, comfortablePitch, PITCH.max);
  const pitch = Math.min(idealPitch, room / columns);
  return { columns, pitch, isDocked, isTight: pitch < Math.max(textWidth + 6, PITCH.legible) };
}

/** Share the height that the cards leave among the heading, the dock and the gaps between rows. */
function divideHeight({ width, maxHeight }: Context, rows: number[], dockPitch: number) {
  const taken = rows.reduce((sum, height) => sum + height, LABEL_HEIGHT + BOTTOM_MARGIN);
  const spare = maxHeight - taken - HEADING_HEIGHT - ROW_GAP.min * (rows.length - 1);
  const minDockHeight = width < WIDE_WIDTH ? dockPitch : 0;
  // If two tables share a phone's screen, they give up the key to make room for one pill.
  if (spare < minDockHeight) {
    const top = HEADING_HEIGHT / 2;
    const room = maxHeight - taken - top - ROW_GAP.cramped * (rows.length - 1);
    return { top, gap: ROW_GAP.cramped, dockHeight: clamp(room, 0, minDockHeight), hasKey: false };
  }

  const dockHeight = Math.min(spare, 2 * dockPitch);
  const maxGap = rows.length > 3 ? ROW_GAP.maxForMany : ROW_GAP.maxForFew;
  const gap = Math.min(ROW_GAP.min + (spare - dockHeight) / rows.length, maxGap);
  return { top: HEADING_HEIGHT, gap, dockHeight, hasKey: true };
}

/** Return the arc from one row to another, through the margin to the right of the table. */
function planArc(
  from: number,
  to: number,
  rowYs: number[],
  margin: { left: number; right: number },
): Curve {
  const direction = Math.sign(to - from); // 1 is down
  // Longer trips swing out farther, and those that go up take the outer lane.
  const share = 0.5 + 0.1 * Math.min(Math.abs(to - from), 4) - 0.1 * direction;
  const reach = Math.min(share * (margin.right - margin.left - 12), MAX_ARC_REACH);
  const x = margin.left + 4;
  const arc = {
    start: { x, y: rowYs[from] + 7 * direction },
    control: { x: x + 2 * reach, y: (rowYs[from] + rowYs[to]) / 2 },
    end: { x, y: rowYs[to] - 7 * direction },
  };
  return shiftCurve(arc, 0, 4 * direction); // so that a reply doesn't start where its request ends
}
