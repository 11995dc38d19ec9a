/* Fits and draws the name of each node, at the start of its lifeline. All lengths are in pixels. */

import { shortenNames } from "../../shared/fitting.ts";
import { formatId, nodeButton } from "../nodes.ts";
import { attrs, svg } from "../svg.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";
import type { Layout } from "./coordinates.ts";

const NAME_FONT = [15, 650] as const;
const ID = { fontSize: 12, gap: 6, lineHeight: 14 };
const MAX_SHARE = 0.26; // of the picture's width
const MIN_ROW_FOR_TWO_LINES = 48;

/** Return the names to draw, the width that they take, and how far below its name an ID goes. */
export function layOutNames({ run, ruler, width, maxHeight }: Context) {
  const names = shortenNames(
    run.names,
    (name) => ruler.width(name, ...NAME_FONT) <= MAX_SHARE * width,
  );
  const nameWidth = Math.max(...names.map((name) => ruler.width(name, ...NAME_FONT)));
  if (!run.ids) return { names, width: nameWidth, idDrop: 0 };
  const idWidth = ruler.width(formatId(run, run.nodeCount - 1), ID.fontSize);
  // A phone has more height to spare than width.
  if (width < NARROW_WIDTH && maxHeight / run.nodeCount >= MIN_ROW_FOR_TWO_LINES)
    return { names, width: Math.max(nameWidth, idWidth), idDrop: ID.lineHeight };
  return { names, width: nameWidth + ID.gap + idWidth, idDrop: 0 };
}

export function drawName({ run, ruler }: Context, layout: Layout, node: number) {
  const { names, edge, idDrop, toY } = layout;
  const y = toY(node) + 5;
  const idX = idDrop ? edge : edge + ruler.width(names[node], ...NAME_FONT) + ID.gap;
  return [
    svg("text.node-label", attrs({ x: edge, y }), nodeButton(node), names[node]),
    run.ids && svg("text.lane-id", attrs({ x: idX, y: y + idDrop }), formatId(run, node)),
  ];
}
