/* Reads printed values, which are lists of chips. See viz/scene/README.md for the format. */

import type { Chip, Chips, Scene, Slot } from "./types.ts";

export const isWord = (chip: Chip): chip is { word: string } =>
  typeof chip === "object" && "word" in chip;

export const chipText = (chip: Chip) => (isWord(chip) ? chip.word : [chip].flat().join(" "));

export const chipsText = (chips: Chips) =>
  chips.map(chipText).join(chips.some(Array.isArray) && !chips.some(isWord) ? ", " : " ");

/** Return the palette slot of a value that a chip names, preferring a color to the shared gray. */
export function findSlot({ values }: Pick<Scene, "values">, chip: Chip): Slot {
  const texts = [chip, chipText(chip)].flat();
  const slots = values.flatMap(([value, slot]) => (texts.includes(value) ? [slot] : []));
  return slots.length ? Math.min(...slots) : "none";
}
