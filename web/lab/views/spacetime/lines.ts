/* Measures and draws the small text of an annotated diagram. All lengths are in pixels. */

import { chipText, isWord } from "../../scene/chips.ts";
import type { Chips } from "../../scene/types.ts";
import type { Ruler } from "../../shared/text.ts";
import { attrs, svg } from "../svg.ts";

export const TEXT_HEIGHT = 15;
const FONT_SIZE = 12;
const BASELINE = 11.8;
const GAP = 4; // between the parts of a line
/** A value may break after a space or an opening parenthesis, but a key stays with its value. */
const BREAK = /(?<=[^:] |\w\()/;
/** By class, as in spacetime.css. */
const WEIGHTS = { strong: 650, plain: 450, muted: 400 };

export type Part = [style: keyof typeof WEIGHTS, text: string];
export type Line = Part[];

/** Return chips as text. Boxes need commas between them, unless words separate them. */
export const joinChips = (chips: Chips) =>
  chips.map(chipText).join(chips.some(isWord) ? " " : ", ");

export const measureLine = (ruler: Ruler, line: Line) =>
  line.reduce(
    (sum, [style, text]) => sum + GAP + ruler.width(text, FONT_SIZE, WEIGHTS[style]),
    -GAP,
  );

const truncate = (ruler: Ruler, [style, text]: Part, maxWidth: number): Part => [
  style,
  ruler.truncate(text, maxWidth, FONT_SIZE, WEIGHTS[style]),
];

/**
 * Lay out a name and a value: on one line if they fit, and otherwise with the value under the name,
 * which is wrapped. A long name wraps at an underscore. What doesn't fit in `maxLines` ends in an ellipsis.
 */
export function wrapPair(
  ruler: Ruler,
  name: Part | null,
  value: Part,
  maxWidth: number,
  maxLines: number,
): Line[] {
  const whole = name ? [name, value] : [value];
  if (measureLine(ruler, whole) <= maxWidth) return [whole];
  if (name && maxLines === 1) {
    const left = maxWidth - GAP - measureLine(ruler, [value]);
    const short = truncate(ruler, name, Math.max(left, maxWidth / 2));
    return [[short, truncate(ruler, value, maxWidth - GAP - measureLine(ruler, [short]))]];
  }
  if (name && measureLine(ruler, [name]) > maxWidth) {
    const [style, text] = name;
    const head = [...text.matchAll(/(?<=.)_(?=.)/g)]
      .map(({ index }) => text.slice(0, index + 1))
      .findLast((head) => measureLine(ruler, [[style, head]]) <= maxWidth);
    if (head) {
      const rest = wrapPair(ruler, [style, text.slice(head.length)], value, maxWidth, maxLines - 1);
      // The value matters more than the end of the name.
      if (maxLines > 2 || isWhole(rest)) return [[[style, head]], ...rest];
    }
  }
  const lines = name ? [[truncate(ruler, name, maxWidth)]] : [];
  const [style, text] = value;
  const words = text
    .split(BREAK)
    .flatMap((word) =>
      measureLine(ruler, [[style, word]]) > maxWidth ? word.split(/(?<==|\w[_-])/) : word,
    );
  while (words.length && lines.length < maxLines) {
    let count = lines.length === maxLines - 1 ? words.length : 1;
    const take = (count: number): Part => [style, words.slice(0, count).join("").trimEnd()];
    while (count < words.length && measureLine(ruler, [take(count + 1)]) <= maxWidth) count++;
    // A word that is wider than a line is cut, and so it has to be the last.
    if (measureLine(ruler, [take(count)]) > maxWidth) count = words.length;
    lines.push([truncate(ruler, take(count), maxWidth)]);
    words.splice(0, count);
  }
  return lines;
}

/** Return whether lines have had nothing cut. */
export const isWhole = (lines: Line[]) =>
  !lines.flat().some(([_style, text]) => text.endsWith("…"));

/** Draw lines downward from `top`. */
export const drawLines = (lines: Line[], x: number, top: number) =>
  lines.map((line, row) =>
    svg(
      "text.small",
      attrs({ x, y: top + BASELINE + TEXT_HEIGHT * row }),
      line.map(([style, text], i) => svg(`tspan.${style}`, attrs({ dx: i ? GAP : null }), text)),
    ),
  );
