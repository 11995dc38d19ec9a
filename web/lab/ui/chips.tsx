/* Shows a printed value (see scene/chips.ts) in HTML. views/chips.ts does the same in SVG. */

import { chipText, findSlot, isWord } from "../scene/chips.ts";
import type { Chip, Scene } from "../scene/types.ts";
import { clip } from "../shared/text.ts";

/** A printed value, as boxes in the colors of the values that they name. */
export const Chips = ({ run, chips }: { run: Pick<Scene, "values">; chips: Chip[] }) => (
  <span class="cl-values">
    {chips.map((chip, i) => (
      <>
        {i > 0 && " "}
        {isWord(chip) ? (
          <span class="word">{chip.word}</span>
        ) : (
          <span class="chip" data-slot={findSlot(run, chip)}>
            {clip(chipText(chip))}
          </span>
        )}
      </>
    ))}
  </span>
);
