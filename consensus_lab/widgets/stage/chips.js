/*
 * Draws printed values as chips: small boxes that take the color of the value they name. See
 * viz/scene/README.md for the format.
 */

import { attrs, g, h, s, translate } from "../shared/dom.js";

export const CHIP_HEIGHT = 20;
export const LINE_HEIGHT = 24;
const FONT_SIZE = 13;
const [PADDING, GAP] = [6, 4];
const MAX_LINES = 3; // earlier chips are left out
const ELLIPSIS = { word: "…" };

/** @type {(chip: Chip) => chip is { word: string }} */
const isWord = (chip) => typeof chip === "object" && "word" in chip;
/** @type {(chip: Chip) => string} */
const chipText = (chip) => (isWord(chip) ? chip.word : [chip].flat().join(" "));
/** @type {(chips: Chip[]) => string} */
export const chipsText = (chips) =>
  chips.map(chipText).join(chips.some(Array.isArray) && !chips.some(isWord) ? ", " : " ");

/**
 * Return the palette slot of a value that a chip names, preferring a color to the shared gray.
 *
 * @type {(run: Pick<Run, "values">, chip: Chip) => Slot}
 */
function findSlot({ values }, chip) {
  const slots = values.flatMap(([value, slot]) => ([chip].flat().includes(value) ? [slot] : []));
  return slots.length ? Math.min(...slots) : "none";
}

/** @type {(run: Pick<Run, "values">, chips: Chip[]) => HTMLElement} */
export const chipsHtml = (run, chips) =>
  h(
    "span.cl-values",
    chips.map((chip, i) => [
      i > 0 && " ",
      isWord(chip)
        ? h("span.word", chip.word)
        : h("span.chip", attrs({ "data-slot": findSlot(run, chip) }), chipText(chip)),
    ]),
  );

/**
 * Break chips into lines, without creating any elements.
 *
 * @param {Pick<Stage, "ruler">} stage
 * @param {Chip[]} chips
 * @param {number} maxWidth
 * @param {number} indent the width already taken on the first line
 */
export function wrapChips({ ruler }, chips, maxWidth, indent = 0) {
  /** @type {{ width: number, boxes: { chip: Chip, text: string, x: number, width: number }[] }[]} */
  const lines = [{ width: indent, boxes: [] }];
  for (const chip of chips) {
    const [padding, weight] = isWord(chip) ? [1, 400] : [PADDING, 600];
    const text = ruler.truncate(chipText(chip), maxWidth - 2 * padding, FONT_SIZE, weight);
    const width = Math.ceil(ruler.width(text, FONT_SIZE, weight)) + 2 * padding;
    const taken = lines[lines.length - 1].width;
    if (taken && taken + GAP + width > maxWidth) {
      // Keep a word with the value that it introduces.
      const full = lines[lines.length - 1];
      const word = full.boxes[full.boxes.length - 1];
      const isCarried =
        full.boxes.length > 1 && isWord(word.chip) && word.width + GAP + width <= maxWidth;
      if (isCarried) Object.assign(full, { width: word.x - GAP, boxes: full.boxes.slice(0, -1) });
      lines.push(
        isCarried ? { width: word.width, boxes: [{ ...word, x: 0 }] } : { width: 0, boxes: [] },
      );
    }
    const line = lines[lines.length - 1];
    const x = line.width && line.width + GAP;
    line.boxes.push({ chip, text, x, width });
    line.width = x + width;
  }
  if (lines.length <= MAX_LINES) return lines;
  const kept = lines.slice(1 - MAX_LINES);
  return [
    { width: indent + 16, boxes: [{ chip: ELLIPSIS, text: "…", x: indent, width: 16 }] },
    ...kept,
  ];
}

/**
 * Draw chips in SVG, starting at the origin.
 *
 * @param {Pick<Stage, "ruler" | "run">} stage
 * @param {Chip[]} chips
 * @param {number} [maxWidth]
 * @param {{ indent?: number, alignRight?: boolean }} [options]
 */
export function drawChips(stage, chips, maxWidth = Infinity, { indent, alignRight } = {}) {
  const lines = wrapChips(stage, chips, maxWidth, indent);
  const boxes = lines.flatMap((line, row) =>
    line.boxes.map(({ chip, text, x, width }) =>
      g(
        attrs({
          class: isWord(chip) ? "word" : "chip",
          "data-slot": findSlot(stage.run, chip),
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
 * with the class `recedes` it is muted, and inside one with `stopped` it is dashed.
 *
 * @param {Pick<Stage, "ruler" | "run">} stage
 * @param {Pick<StageMessage, "label" | "content">} message
 * @param {number} [maxWidth]
 */
export function drawPill(stage, { label, content }, maxWidth = 360) {
  const name = stage.ruler.truncate(label, maxWidth - 20, FONT_SIZE, 650);
  const indent = name ? Math.ceil(stage.ruler.width(name, FONT_SIZE, 650)) + 1 : 0;
  const chips = drawChips(stage, content ?? [], maxWidth - 20, { indent });
  const [width, height] = [chips.width + 20, chips.height + 10];
  const el = g(
    attrs({ transform: translate(-width / 2, -height / 2) }),
    s("rect.pill-frame", attrs({ width, height, rx: 15 })),
    s("text.pill-name", attrs({ x: 11, y: 19.5 }), name),
    g(attrs({ transform: translate(11, 5) }), chips.el),
  );
  return { el, width, height };
}
