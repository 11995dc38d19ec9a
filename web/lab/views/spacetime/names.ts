/* Fits and draws the name of each node, at the start of its lifeline. All lengths are in pixels. */

import type { Ruler } from "../../shared/text.ts";
import { attrs, svg } from "../svg.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";
import type { Layout } from "./layout.ts";

const NAME_FONT = [15, 650] as const;
const ID = { fontSize: 12, gap: 6, lineHeight: 14 };
const MAX_SHARE = 0.26; // of the picture's width
const MIN_ROW_FOR_TWO_LINES = 48;
const CONTEXT = 3; // characters before the first that tells two names apart

const formatId = (node: number) => `id ${node}`;

/** Return the names to draw, the width that they take, and how far below its name an ID goes. */
export function layOutNames({ run, ruler, width, maxHeight }: Context) {
  const names = shortenNames(ruler, run.names, MAX_SHARE * width);
  const nameWidth = Math.max(...names.map((name) => ruler.width(name, ...NAME_FONT)));
  if (!run.ids) return { names, width: nameWidth, idDrop: 0 };
  const idWidth = ruler.width(formatId(run.nodeCount - 1), ID.fontSize);
  // A phone has more height to spare than width.
  if (width < NARROW_WIDTH && maxHeight / run.nodeCount >= MIN_ROW_FOR_TWO_LINES)
    return { names, width: Math.max(nameWidth, idWidth), idDrop: ID.lineHeight };
  return { names, width: nameWidth + ID.gap + idWidth, idDrop: 0 };
}

/**
 * Cut the middle out of the names that are too wide. Those that then look alike keep the part at
 * which they begin to differ instead or, if that isn't enough, end in their IDs.
 */
export function shortenNames(ruler: Ruler, names: string[], maxWidth: number) {
  function cutMiddle(name: string) {
    const characters = [...name];
    let text = name;
    for (let n = characters.length - 1; n >= 2 && ruler.width(text, ...NAME_FONT) > maxWidth; n--) {
      const tail = Math.floor(n / 2);
      text = [...characters.slice(0, n - tail), "…", ...characters.slice(-tail)].join("");
    }
    return text;
  }
  function cutAroundDifference(name: string, other: string) {
    const [characters, others] = [[...name], [...other]];
    const shared = [...characters, ""].findIndex((character, i) => character !== others[i]);
    const text = shared > CONTEXT ? `…${characters.slice(shared - CONTEXT).join("")}` : name;
    return ruler.truncate(text, maxWidth, ...NAME_FONT);
  }
  const replaceLookalikes = (texts: string[], replace: (node: number, other: number) => string) =>
    texts.map((text, node) => {
      const other = texts.findIndex((each, i) => each === text && i !== node);
      return other < 0 ? text : replace(node, other);
    });

  const cut = replaceLookalikes(names.map(cutMiddle), (node, other) =>
    cutAroundDifference(names[node], names[other]),
  );
  return replaceLookalikes(cut, (node) => `${cut[node]}#${node}`);
}

export function drawName({ run, ruler }: Context, layout: Layout, node: number) {
  const { names, edge, idDrop, toY } = layout;
  const y = toY(node) + 5;
  const idX = idDrop ? edge : edge + ruler.width(names[node], ...NAME_FONT) + ID.gap;
  return [
    svg("text.node-label", attrs({ x: edge, y, "data-at": node }), names[node]),
    run.ids && svg("text.lane-id", attrs({ x: idX, y: y + idDrop }), formatId(node)),
  ];
}
