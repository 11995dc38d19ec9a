/* The board for replicated logs: a row for each server, with the entries aligned by index. */

import { clamp } from "../../shared/values.ts";
import { Card } from "../cards/card.ts";
import { measureCard, measureRow } from "../cards/contents.ts";
import { drawDisk } from "../cards/disk.ts";
import type { Board } from "../network/board.ts";
import { attrs, g, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { createTable } from "./table.ts";

const WIDE_WIDTH = 560;
const HEADING_HEIGHT = 48;
const LABEL_HEIGHT = 38; // under the table, for an outline's label
const MAX_DOCK_HEIGHT = 72; // for two pills, besides the label
const MIN_GAP = 11; // between rows
const MIN_CARD_WIDTH = 132;
const PILL_ROOM = 190; // the narrowest margin that has pills in it
const ARC_ROOM = 26; // the narrowest margin
const CELL = { height: 38, min: 16, max: 104, ideal: 86 }; // widths include the gap
const MAX_COLUMNS = 16; // as in logs.py
/** A row shows these fields in its own way. */
const BUILT_IN_FIELDS = ["log", "accepted", "current_term", "commit_index"];

export function createLogs(context: Context): Board {
  const { run, width, maxHeight } = context;
  const { servers } = run.logs!;
  const edge = width < WIDE_WIDTH ? 6 : 16;
  const fields = run.shown.map((shown, node) =>
    (context.fields?.[node] ?? (servers.includes(node) ? [] : shown)).filter(
      (name) => !BUILT_IN_FIELDS.includes(name),
    ),
  );
  const layOut = (isBrief: boolean) => {
    const cardContext = { ...context, fields, isBrief };
    const widest = Math.max(...run.names.map((_, i) => measureRow(cardContext, i)));
    const cardWidth = Math.min(Math.max(widest, isBrief ? 0 : MIN_CARD_WIDTH), 0.47 * width);
    const left = edge + cardWidth + edge / 2 + 6;
    return { cardContext, cardWidth, left, ...fitColumns(context, width - left) };
  };
  // The entries matter more than the words on the cards.
  const full = layOut(false);
  const { cardContext, cardWidth, left, columns, pitch, isDocked } =
    full.isTight && width < WIDE_WIDTH ? layOut(true) : full;
  const sizes = run.names.map((_, node) => measureCard(cardContext, node, cardWidth, cardWidth));
  const right = left + columns * pitch;

  const rows = sizes.reduce((sum, { height }) => sum + height, LABEL_HEIGHT + 8);
  // If two tables share a phone's screen, they do without the key and the room for more pills.
  const spare = maxHeight - rows - HEADING_HEIGHT - MIN_GAP * (run.n - 1);
  const isCramped = spare < 0;
  const top = isCramped ? HEADING_HEIGHT / 2 : HEADING_HEIGHT;
  const dock = isDocked ? clamp(spare, 0, MAX_DOCK_HEIGHT) : 0;
  const gap = isCramped ? 6 : Math.min(MIN_GAP + (spare - dock) / run.n, run.n > 3 ? 16 : 26);
  let bottom = top - gap;
  const boxes = sizes.map((size) => {
    bottom += gap + size.height;
    return { ...size, x: edge + cardWidth / 2, y: bottom - size.height / 2 };
  });
  const cards = boxes.map((box, node) => new Card(cardContext, node, box));
  const getRowY = (node: number) => boxes[node].y - boxes[node].height / 2 + CELL.height / 2;

  const table = createTable(context, { left, top, columns, pitch, height: CELL.height, getRowY });
  const entries = g();
  const height = bottom + LABEL_HEIGHT + 8 + dock;
  return {
    name: "cl-logs",
    el: g(!isCramped && drawKey(context, edge, run.hasCrashes), cards.map(({ el }) => el), entries), // prettier-ignore
    width,
    height,
    scale: 1,
    boxes,
    radius: 10,
    fields: fields.map((names) => [...names, ...BUILT_IN_FIELDS]),
    obstacles: [{ x: right / 2, y: bottom / 2, width: right + 16, height: bottom }],
    maxCopies: 1,
    maxPillWidth: isDocked ? width - 12 : width - right - 24,
    getRoute(from, to) {
      // Messages down the table take the inner lane, and those that go up the outer one.
      const [y0, y1, down] = [getRowY(from), getRowY(to), Math.sign(to - from)];
      const reach =
        (0.5 + 0.1 * Math.min(Math.abs(to - from), 4) - 0.1 * down) * (width - right - 12);
      const x = right + 4;
      return [x, y0 + 7 * down, x + 2 * Math.min(reach, 170), (y0 + y1) / 2, x, y1 - 7 * down].map(
        (value, i) => value + (i % 2) * 4 * down,
      );
    },
    labelY: bottom + LABEL_HEIGHT / 2 + 6,
    table: { getCell: table.getCell, dockTop: isDocked ? bottom + 12 : undefined },
    showStep(k, focus) {
      for (const card of cards) card.showStep(k, focus);
      entries.replaceChildren(...table.draw(k, focus.fields));
    },
    draw: (frame) => cards.forEach((card) => card.draw(frame)),
  };
}

/** Choose how many columns to show and how wide, and whether that leaves room for pills beside them. */
function fitColumns({ run: { logs }, ruler }: Context, space: number) {
  const longest = logs!.changes.reduce((most, [, , index]) => Math.max(most, index), 2);
  const columns = Math.min(longest, MAX_COLUMNS, Math.floor((space - ARC_ROOM) / CELL.min));
  const widest = Math.max(
    0,
    ...logs!.changes.map(([, , , , text = ""]) => ruler.width(text, 13, 650)),
  );
  const isDocked = columns * clamp(widest + 14, 48, CELL.max) + PILL_ROOM > space;
  const room = space - (isDocked ? ARC_ROOM : PILL_ROOM);
  const pitch = Math.min(clamp(widest + 18, CELL.ideal, CELL.max), room / columns);
  return { columns, pitch, isDocked, isTight: pitch < Math.max(widest + 6, 30) };
}

/** Say what solid and pale entries mean and, with `showsDisk`, whether the logs are on disk. */
export function drawKey({ run: { logs, durable }, ruler }: Context, x: number, showsDisk = false) {
  const { servers, words } = logs!;
  const swatch = (style: string) =>
    g(
      attrs({ class: style, "data-slot": 1 }),
      s("rect", attrs({ x: -6, y: -6, width: 12, height: 12, rx: 3 })),
    );
  const items: [Element, string][] = [
    [swatch("swatch committed"), words[1]],
    [swatch("swatch"), "not known yet"],
  ];
  if (showsDisk && durable[servers[0]].includes("log"))
    items.push([drawDisk(), "logs are on disk"]);
  return items.map(([sign, text]) => {
    const transform = translate(x + 8, 14);
    x += ruler.width(text, 12) + 30;
    return s("g.key", attrs({ transform }), sign, s("text", attrs({ x: 11, y: 4.5 }), text));
  });
}
