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
/** By class, as in spacetime.css. */
const WEIGHTS = { strong: 650, plain: 450, muted: 400 };

export type Part = [style: keyof typeof WEIGHTS, text: string];
export type Line = Part[];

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
  const fits = ruler.within(Math.max(maxWidth, MIN_VALUE_WIDTH), FONT_SIZE, WEIGHTS[style]);
  const rest = wrapText(value, fits, Infinity).map((text): Line => [[style, text]]);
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
      pairs.slice(row * perLine, (row + 1) * perLine).flat(),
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

/** Draw lines, centered on the origin. */
export const drawLines = (lines: Line[]) =>
  lines.map((line, row) =>
    svg(
      "text",
      attrs({ y: BASELINE + TEXT_HEIGHT * (row - lines.length / 2) }),
      line.map(([style, text], i) => [i > 0 && " ", svg(`tspan.${style}`, text)]),
    ),
  );
