/*
 * Reads printed values. Python prints a field or a message's contents as a list of chips:
 *
 *     "red"             a box
 *     ["T2", "x=1"]     a box with several parts
 *     { word: "from" }  plain text between boxes
 *
 * A box has the color of the value that it names. See consensus_lab/viz/scene/types.py.
 */

import type { Chip, Chips, Scene, Slot } from "./types.ts";

/** The slot shared by the values that have no color of their own. */
export const SHARED_SLOT = 4;

export const isWord = (chip: Chip): chip is { word: string } =>
  typeof chip === "object" && "word" in chip;

/** Return whether a value is None or an empty collection, which Python prints without a box. */
export const isBlank = (chips: Chips) =>
  chips.length === 1 && isWord(chips[0]) && ["none", "[]", "{}", "()"].includes(chips[0].word);

export function chipText(chip: Chip) {
  if (isWord(chip)) return chip.word;
  return Array.isArray(chip) ? chip.join(" ") : chip;
}

/** Return chips as plain text. Boxes with several parts need commas, unless words separate them. */
export function chipsText(chips: Chips) {
  const needsCommas = chips.some(Array.isArray) && !chips.some(isWord);
  return chips.map(chipText).join(needsCommas ? ", " : " ");
}

/** Return the palette slot of a value that a chip names, preferring a color to the shared gray. */
export function findSlot({ values }: Pick<Scene, "values">, chip: Chip): Slot {
  const texts = Array.isArray(chip) ? [...chip, chipText(chip)] : [chipText(chip)];
  const slots = values.filter(([value]) => texts.includes(value)).map(([_value, slot]) => slot);
  const colors = slots.filter((slot) => slot !== SHARED_SLOT);
  if (colors.length) return Math.min(...colors);
  return slots.length ? SHARED_SLOT : "none";
}
