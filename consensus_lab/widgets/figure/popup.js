/* Positions the inspector of a figure, which floats over the picture. */

import { clamp } from "../shared/values.js";

const GAP = 6; // pixels

/** @typedef {{ x: number, y: number, width: number, height: number }} Box */

/** Return the area that a box shares with others. @type {(box: Box, others: Box[]) => number} */
export const measureOverlap = (a, others) =>
  others.reduce((area, b) => {
    const width = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x);
    const height = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y);
    return area + Math.max(width, 0) * Math.max(height, 0);
  }, 0);

/**
 * Put the inspector beside the glyph that it describes, on the side where it covers the least.
 *
 * @param {import("./pane.js").Pane} pane
 * @param {DOMRect} glyph
 * @param {Element} figure
 */
export function placePopup({ host, stage }, glyph, figure) {
  const frame = figure.getBoundingClientRect();
  const { width, height } = stage.inspector.el.getBoundingClientRect();
  const nodes = [...host.querySelectorAll("[data-node]")].map((el) => el.getBoundingClientRect());
  const xs = [glyph.right + GAP, glyph.left - GAP - width, glyph.left];
  const ys = [glyph.top, glyph.bottom + GAP, glyph.top - GAP - height];
  const boxes = ys.flatMap((y) =>
    xs.map((x) => ({
      x: clamp(x, frame.left + GAP, frame.right - GAP - width),
      y: clamp(y, frame.top + GAP, frame.bottom - GAP - height),
      width,
      height,
    })),
  );
  const controls = /** @type {Element} */ (figure.lastElementChild).getBoundingClientRect();
  const costs = boxes.map(
    (box) => 1000 * measureOverlap(box, [glyph]) + measureOverlap(box, [...nodes, controls]),
  );
  const { x, y } = boxes[costs.indexOf(Math.min(...costs))];
  const origin = stage.box.getBoundingClientRect();
  host.style.setProperty("--x", `${x - origin.x}px`);
  host.style.setProperty("--y", `${y - origin.y}px`);
}
