/* Wraps, measures and draws the text of labels and notes. All lengths are in pixels. */

import { wrapText } from "../../shared/fitting.ts";
import type { Ruler } from "../../shared/text.ts";
import type { Size } from "../boxes.ts";
import { attrs, svg } from "../svg.ts";

export const TEXT_HEIGHT = 15;
const FONT_SIZE = 12;
const BASELINE = 11.8;
const SPACE = 3.4; // between the parts of a line
const MIN_VALUE_WIDTH = 120; // so that an ordinary word is never broken
const NOTE_PADDING = { width: 10, height: 0 };
/** By class, as in spacetime.css. */
const WEIGHTS = { printed: 600, strong: 650, plain: 450, muted: 400 };

export type Part = [style: keyof typeof WEIGHTS, text: string];
export type Line = Part[];

const SEPARATOR: Part = ["muted", "·"]; // between two pairs on one line
/** Words in a right-to-left script. Unless they are isolated, they reorder the punctuation around them. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff]+(?: [\u0590-\u08ff]+)*/g;

export interface TextBlock extends Size {
  lines: Line[];
}

const measureLine = (ruler: Ruler, line: Line) =>
  line.reduce(
    (sum, [style, text]) => sum + SPACE + ruler.width(text, FONT_SIZE, WEIGHTS[style]),
    -SPACE,
  );

/** If a name and its value don't fit on one line, put the value under the name, and wrap it. */
function wrapPair(ruler: Ruler, pair: Line, maxWidth: number): Line[] {
  if (measureLine(ruler, pair) <= maxWidth) return [pair];
  const [style, value] = pair.at(-1)!;
  const wrap = (width: number) =>
    wrapText(
      value,
      ruler.within(Math.max(width, MIN_VALUE_WIDTH), FONT_SIZE, WEIGHTS[style]),
      Infinity,
    );
  // Lines of about equal length make a narrower label than full lines and a short one.
  const full = wrap(maxWidth);
  const even = wrap((1.25 * measureLine(ruler, [[style, value]])) / full.length);
  const rest = (even.length === full.length ? even : full).map((text): Line => [[style, text]]);
  return pair.length > 1 ? [pair.slice(0, -1), ...rest] : rest;
}

/**
 * Lay out pairs of a name and a value in at most `maxLines`. Nothing is cut: if they need more lines
 * at `width`, the lines get longer.
 */
export function wrapPairs(ruler: Ruler, pairs: Line[], width: number, maxLines: number): Line[] {
  if (pairs.length >= maxLines) {
    const perLine = Math.ceil(pairs.length / maxLines);
    return Array.from({ length: Math.ceil(pairs.length / perLine) }, (_, row) =>
      pairs
        .slice(row * perLine, (row + 1) * perLine)
        .flatMap((pair, i) => (i ? [SEPARATOR, ...pair] : pair)),
    );
  }
  const lines = pairs.flatMap((pair) => wrapPair(ruler, pair, width));
  return lines.length <= maxLines ? lines : wrapPairs(ruler, pairs, 1.3 * width, maxLines);
}

export const measureLines = (ruler: Ruler, lines: Line[], padding: Size): TextBlock => ({
  lines,
  width: Math.max(...lines.map((line) => measureLine(ruler, line))) + padding.width,
  height: TEXT_HEIGHT * lines.length + padding.height,
});

/** Measure a note, if it has any pairs. Printed lines come first, and each wraps by itself. */
export function measureNote(ruler: Ruler, pairs: Line[], width: number, maxLines: number) {
  if (!pairs.length) return;
  const printed = pairs.filter(([[style]]) => style === "printed");
  const others = pairs.slice(printed.length);
  const lines = wrapPairs(ruler, printed, width, Math.max(maxLines, printed.length + 1));
  lines.push(...wrapPairs(ruler, others, width, Math.max(maxLines - lines.length, 1)));
  return measureLines(ruler, lines, NOTE_PADDING);
}

/** Draw lines, centered on the origin. */
export const drawLines = (lines: Line[]) =>
  lines.map((line, row) =>
    svg(
      "text",
      attrs({ y: BASELINE + TEXT_HEIGHT * (row - lines.length / 2) }),
      line.map(([style, text], i) => [
        i > 0 && " ",
        svg(`tspan.${style}`, text.replace(RIGHT_TO_LEFT, "\u2067$&\u2069")),
      ]),
    ),
  );
