/*
 * Draws printed values and messages in SVG.
 *
 * A value is printed as a list of chips: small boxes, each in the color of the value that it
 * names, and plain words between them. A message is a pill: a rounded frame around its name and
 * the chips of its contents. All lengths are in pixels.
 */

import { chipText, findSlot, isWord } from "../scene/chips.ts";
import type { Chip, Chips, Message, Scene } from "../scene/types.ts";
import type { Ruler } from "../shared/text.ts";
import { attrs, g, svg, translate } from "./svg.ts";

export const CHIP_HEIGHT = 20;
export const LINE_HEIGHT = 24;
const FONT_SIZE = 13;
const BASELINE = 14.5; // from the top of a chip
const BOX_STYLE = { padding: 6, weight: 600 };
const WORD_STYLE = { padding: 1, weight: 400 };
const GAP = 4; // between chips
const MAX_LINES = 3; // earlier chips are left out
const PILL = { paddingX: 10, paddingY: 5, textLeft: 11, nameWeight: 650 };

interface ChipContext {
  ruler: Ruler;
  run: Pick<Scene, "values">;
}

/** A chip at its place in a line. `text` may be truncated. */
interface PlacedChip {
  chip: Chip;
  text: string;
  x: number;
  width: number;
}

interface Line {
  width: number;
  chips: PlacedChip[];
}

/** Break chips into lines. `indent` is the width already taken on the first line. */
export function wrapChips(ruler: Ruler, chips: Chips, maxWidth: number, indent = 0): Line[] {
  let line: Line = { width: indent, chips: [] };
  const lines = [line];
  for (const chip of chips) {
    const { padding, weight } = isWord(chip) ? WORD_STYLE : BOX_STYLE;
    const text = ruler.truncate(chipText(chip), maxWidth - 2 * padding, FONT_SIZE, weight);
    const width = Math.ceil(ruler.width(text, FONT_SIZE, weight)) + 2 * padding;
    if (line.width && line.width + GAP + width > maxWidth) {
      line = breakLine(line, maxWidth - GAP - width);
      lines.push(line);
    }
    const x = line.width ? line.width + GAP : 0;
    line.chips.push({ chip, text, x, width });
    line.width = x + width;
  }
  // If there are too many lines, keep the last ones, after a first line that has only an ellipsis.
  if (lines.length <= MAX_LINES) return lines;
  const ellipsis = { chip: { word: "…" }, text: "…", x: indent, width: 16 };
  const lastLines = lines.slice(-(MAX_LINES - 1));
  return [{ width: indent + ellipsis.width, chips: [ellipsis] }, ...lastLines];
}

/**
 * Return the line that follows a full one. If the full line ends in a word, that word introduces
 * the chip that didn't fit. So it is removed from `full` and starts the new line, provided that it
 * fits in `space`, the width that the chip leaves there.
 */
function breakLine(full: Line, space: number): Line {
  const last = full.chips.at(-1)!;
  if (full.chips.length < 2 || !isWord(last.chip) || last.width > space)
    return { width: 0, chips: [] };
  full.chips.pop();
  full.width = last.x - GAP;
  return { width: last.width, chips: [{ ...last, x: 0 }] };
}

/** Return the width of chips on a single line. */
export const measureChips = (ruler: Ruler, chips: Chips, indent = 0) =>
  wrapChips(ruler, chips, Infinity, indent)[0].width;

/** Draw chips, starting at the origin. */
export function drawChips(
  { ruler, run }: ChipContext,
  chips: Chips,
  maxWidth = Infinity,
  { indent = 0, alignRight = false } = {},
) {
  function drawLine(line: Line, row: number) {
    const left = alignRight ? maxWidth - line.width : 0;
    return line.chips.map(({ chip, text, x, width }) =>
      g(
        attrs({
          class: isWord(chip) ? "word" : "chip",
          "data-slot": findSlot(run, chip),
          transform: translate(x + left, row * LINE_HEIGHT),
        }),
        !isWord(chip) && svg("rect", attrs({ width, height: CHIP_HEIGHT, rx: 5 })),
        svg("text", attrs({ x: width / 2, y: BASELINE }), text),
      ),
    );
  }
  const lines = wrapChips(ruler, chips, maxWidth, indent);
  return {
    el: g(lines.map(drawLine)),
    width: Math.max(...lines.map(({ width }) => width)),
    height: CHIP_HEIGHT + (lines.length - 1) * LINE_HEIGHT,
  };
}

/**
 * Draw a message as a pill with its name and contents, centered on the origin. Inside an element
 * with the class `stopped` it is dashed.
 */
export function drawPill(
  context: ChipContext,
  { label, content }: Pick<Message, "label" | "content">,
  maxWidth: number,
) {
  const { ruler } = context;
  const innerWidth = maxWidth - 2 * PILL.paddingX;
  const name = ruler.truncate(label, innerWidth, FONT_SIZE, PILL.nameWeight);
  const indent = name ? Math.ceil(ruler.width(name, FONT_SIZE, PILL.nameWeight)) + 1 : 0;
  const chips = drawChips(context, content, innerWidth, { indent });
  const width = chips.width + 2 * PILL.paddingX;
  const height = chips.height + 2 * PILL.paddingY;
  const el = g(
    attrs({ transform: translate(-width / 2, -height / 2) }),
    svg("rect.pill-frame", attrs({ width, height, rx: 15 })),
    svg("text.pill-name", attrs({ x: PILL.textLeft, y: PILL.paddingY + BASELINE }), name),
    g(attrs({ transform: translate(PILL.textLeft, PILL.paddingY) }), chips.el),
  );
  return { el, width, height };
}
