/* The legend for a run's shapes and colors. */

import { h } from "../../shared/dom.js";
import { isStriped, nodeIcon, PALETTE, swatch } from "../../shared/glyphs.js";

/** @param {Run} run */
export function createLegend(run) {
  const slot = run.values[0]?.[1] ?? 0;
  /**
   * @param {any} glyph
   * @param {string} text
   */
  const item = (glyph, text) => h("span", glyph, text);
  /**
   * @param {string} state
   * @param {string} [text]
   */
  const node = (state, text = state) =>
    item(nodeIcon(state, ["voted", "decided"].includes(state) ? slot : "none", 20), text);
  return [
    node("undecided"),
    node("voted"),
    node("decided", "decided: double ring"),
    node("crashed"),
    ...run.values.map(([value, slot]) =>
      item(swatch(slot), isStriped(slot) ? `${value}, ${PALETTE[slot].description}` : value),
    ),
    item(nodeIcon("lost", "none"), "lost"),
  ].filter(Boolean);
}
