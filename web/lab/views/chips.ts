/* Draws printed values as chips, which take the color of the value they name, and messages as pills. */

import { chipText, findSlot, isWord } from "../scene/chips.ts";
import type { Chip, Chips, Message, Scene } from "../scene/types.ts";
import type { Ruler } from "../shared/text.ts";
import { attrs, g, s, translate } from "./svg.ts";

export const CHIP_HEIGHT = 20;
export const LINE_HEIGHT = 24;
const FONT_SIZE = 13;
const PADDING = 6;
const GAP = 4;
const MAX_LINES = 3; // earlier chips are left out

interface ChipContext {
  ruler: Ruler;
  run: Pick<Scene, "values">;
}

interface Line {
  width: number;
  boxes: { chip: Chip; text: string; x: number; width: number }[];
}

/** Break chips into lines. `indent` is the width already taken on the first line. */
export function wrapChips(ruler: Ruler, chips: Chips, maxWidth: number, indent = 0): Line[] {
  const lines: Line[] = [{ width: indent, boxes: [] }];
  for (const chip of chips) {
    const [padding, weight] = isWord(chip) ? [1, 400] : [PADDING, 600];
    const text = ruler.truncate(chipText(chip), maxWidth - 2 * padding, FONT_SIZE, weight);
    const width = Math.ceil(ruler.width(text, FONT_SIZE, weight)) + 2 * padding;
    let line = lines.at(-1)!;
    if (line.width && line.width + GAP + width > maxWidth)
      lines.push((line = breakLine(line, maxWidth - GAP - width)));
    const x = line.width && line.width + GAP;
    line.boxes.push({ chip, text, x, width });
    line.width = x + width;
  }
  if (lines.length <= MAX_LINES) return lines;
  const ellipsis = { chip: { word: "…" }, text: "…", x: indent, width: 16 };
  return [{ width: indent + ellipsis.width, boxes: [ellipsis] }, ...lines.slice(1 - MAX_LINES)];
}

/** Start a new line. A last word moves there, if it fits `space`, to stay with its value. */
function breakLine(full: Line, space: number): Line {
  const last = full.boxes.at(-1)!;
  if (full.boxes.length < 2 || !isWord(last.chip) || last.width > space)
    return { width: 0, boxes: [] };
  full.boxes.pop();
  full.width = last.x - GAP;
  return { width: last.width, boxes: [{ ...last, x: 0 }] };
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
  const lines = wrapChips(ruler, chips, maxWidth, indent);
  const boxes = lines.map((line, row) =>
    line.boxes.map(({ chip, text, x, width }) =>
      g(
        attrs({
          class: isWord(chip) ? "word" : "chip",
          "data-slot": findSlot(run, chip),
          transform: translate(x + (alignRight ? maxWidth - line.width : 0), row * LINE_HEIGHT),
        }),
        !isWord(chip) && s("rect", attrs({ width, height: CHIP_HEIGHT, rx: 5 })),
        s("text", attrs({ x: width / 2, y: 14.5 }), text),
      ),
    ),
  );
  return {
    el: g(boxes),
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
  const name = context.ruler.truncate(label, maxWidth - 20, FONT_SIZE, 650);
  const indent = name ? Math.ceil(context.ruler.width(name, FONT_SIZE, 650)) + 1 : 0;
  const chips = drawChips(context, content, maxWidth - 20, { indent });
  const [width, height] = [chips.width + 20, chips.height + 10];
  const el = g(
    attrs({ transform: translate(-width / 2, -height / 2) }),
    s("rect.pill-frame", attrs({ width, height, rx: 15 })),
    s("text.pill-name", attrs({ x: 11, y: 19.5 }), name),
    g(attrs({ transform: translate(11, 5) }), chips.el),
  );
  return { el, width, height };
}
