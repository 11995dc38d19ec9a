/* Glyphs for a promise (a bar) and a vote (a flag). Both are dashed while in flight. */

import { attrs, g, path, s } from "../../../shared/dom.js";
import { getDotsClass, hatchPath } from "../../../shared/glyphs.js";

const FLAG_PATH = "M0-8.5H13.5L10.5-4.25 13.5 0H0Z";

/**
 * @param {number} x
 * @param {boolean} [isInFlight]
 */
export const drawPromise = (x, isInFlight = false) =>
  s(`rect.bar${isInFlight ? ".sent" : ""}`, attrs({ x, y: -2.5, width: 14, height: 5, rx: 2.5 }));
/**
 * @param {Slot} slot
 * @param {boolean} [isInFlight]
 */
export const drawVote = (slot, isInFlight = false) =>
  g(
    attrs({ class: `flag${isInFlight ? " sent" : ""}`, "data-slot": slot }),
    path("pole", "M0-9.5V8"),
    path("pennant", FLAG_PATH),
    path(`bars${getDotsClass(slot)}`, hatchPath(slot, 2.8, 3, 2.6), {
      transform: "translate(5.6 -4.25)",
    }),
  );
