/*
 * Draws printed values and messages in SVG.
 *
 * A value is printed as a list of chips: small boxes, each in the color of the value that it
 * names, and plain words between them. A message is a pill: a rounded frame around its name and
 * the chips of its contents. All lengths are in pixels.
 */

import { chipText, findSlot, isWord } from "../scene/chips.ts";
import type { Chip, Chips, Message, Scene } from "../scene/types.ts";
import { wrapText } from "../shared/fitting.ts";
import type { Ruler } from "../shared/text.ts";
import { classes } from "../shared/values.ts";
import { attrs, g, svg, translate } from "./svg.ts";

export const CHIP_HEIGHT = 20;
export const LINE_HEIGHT = 24;
const FONT_SIZE = 13;
const BASELINE = 14.5; // from the top of a chip
const BOX_STYLE = { padding: 6, weight: 600 };
const WORD_STYLE = { padding: 1, weight: 400 };
const GAP = 4; // between chips
const MAX_LINES = 3; // of chips, before which others are left out, and of the text in one chip
const TEXT_LINE_HEIGHT = 18; // within a chip
const PILL = { paddingX: 10, paddingY: 5, textLeft: 11, nameWeight: 650 };

interface ChipContext {
  ruler: Ruler;
  run: Pick<Scene, "values">;
}

/** A chip at its place in a line. If it has several `texts`, it extends into the lines below. */
interface PlacedChip {
  chip: Chip;
  texts: string[];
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
    const { texts, width } = fitChip(ruler, chip, maxWidth, line.width ? line.width + GAP : 0);
    if (line.width && line.width + GAP + width > maxWidth) {
      line = breakLine(line, maxWidth - GAP - width);
      lines.push(line);
    }
    const x = line.width ? line.width + GAP : 0;
    line.chips.push({ chip, texts, x, width });
    line.width = x + width;
  }
  // If there are too many lines, keep the last ones, after a first line that has only an ellipsis.
  if (lines.length > MAX_LINES) {
    const ellipsis = { chip: { word: "…" }, texts: ["…"], x: indent, width: 16 };
    const first = { width: indent + ellipsis.width, chips: [ellipsis] };
    lines.splice(0, lines.length - MAX_LINES + 1, first);
  }
  return lines.flatMap((line) => {
    const extraLines = Math.max(1, ...line.chips.map(({ texts }) => texts.length)) - 1;
    return [line, ...Array.from({ length: extraLines }, () => ({ ...line, chips: [] }))];
  });
}

/**
 * Return a chip's lines of text and its width. One that is too long for a line of its own wraps. It
 * then stays beside the `taken` part of the current line, if that splits no word.
 */
function fitChip(ruler: Ruler, chip: Chip, maxWidth: number, taken: number) {
  const { padding, weight } = isWord(chip) ? WORD_STYLE : BOX_STYLE;
  const text = chipText(chip);
  const fitsIn = (room: number) => ruler.within(Math.floor(room) - 2 * padding, FONT_SIZE, weight);
  const hasWholeWords = (lines: string[]) => lines.join(" ") === text;
  let texts = maxWidth === Infinity ? [text] : wrapText(text, fitsIn(maxWidth), MAX_LINES);
  if (isWord(chip) && !hasWholeWords(texts)) texts = wrapText(text, fitsIn(maxWidth), 1);
  if (texts.length > 1 && taken && taken < maxWidth / 2) {
    const beside = wrapText(text, fitsIn(maxWidth - taken), MAX_LINES);
    if (hasWholeWords(beside)) texts = beside;
  }
  const widest = Math.max(...texts.map((line) => ruler.width(line, FONT_SIZE, weight)));
  return { texts, width: Math.ceil(widest) + 2 * padding };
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
    return line.chips.map(({ chip, texts, x, width }) => {
      const extraLines = texts.length - 1;
      const height = CHIP_HEIGHT + extraLines * LINE_HEIGHT;
      const y = BASELINE + (extraLines * (LINE_HEIGHT - TEXT_LINE_HEIGHT)) / 2;
      const { padding } = isWord(chip) ? WORD_STYLE : BOX_STYLE;
      return g(
        attrs({
          class: classes(
            isWord(chip) ? "word" : "chip",
            extraLines > 0 && "wrapped",
            chipText(chip) === "[]" && "brackets",
          ),
          "data-slot": findSlot(run, chip),
          transform: translate(x + left, row * LINE_HEIGHT),
        }),
        !isWord(chip) && svg("rect", attrs({ width, height, rx: 5 })),
        texts.map((text, i) =>
          svg(
            "text",
            attrs({ x: extraLines ? padding : width / 2, y: y + i * TEXT_LINE_HEIGHT }),
            text,
          ),
        ),
      );
    });
  }
  const lines = wrapChips(ruler, chips, maxWidth, indent);
  return {
    el: g(lines.map(drawLine)),
    width: Math.max(...lines.map(({ width }) => width)),
    height: CHIP_HEIGHT + (lines.length - 1) * LINE_HEIGHT,
  };
}

type PillText = Pick<Message, "label" | "content">;

/** Return a pill's name, the width that it takes, and the width inside the frame. */
function fitPillName(ruler: Ruler, label: string, maxWidth: number) {
  const innerWidth = maxWidth - 2 * PILL.paddingX;
  const name = ruler.truncate(label, innerWidth, FONT_SIZE, PILL.nameWeight);
  const indent = name ? Math.ceil(ruler.width(name, FONT_SIZE, PILL.nameWeight)) + 1 : 0;
  return { name, indent, innerWidth };
}

export function countPillLines(ruler: Ruler, { label, content }: PillText, maxWidth: number) {
  const { indent, innerWidth } = fitPillName(ruler, label, maxWidth);
  return wrapChips(ruler, content, innerWidth, indent).length;
}

/**
 * Draw a message as a pill with its name and contents, centered on the origin. Inside an element
 * with the class `stopped` it is dashed.
 */
export function drawPill(context: ChipContext, { label, content }: PillText, maxWidth: number) {
  const { name, indent, innerWidth } = fitPillName(context.ruler, label, maxWidth);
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
