/* Names the messages in a space-time diagram, because a figure has no event list to do so. */

import { attrs, s } from "../shared/dom.js";
import { clamp } from "../shared/values.js";

const MAX_STEPS = 50;
const MIN_ROW_HEIGHT = 52; // pixels
const [ABOVE, BELOW] = [-15, 24]; // offsets from the sender's lifeline

/**
 * Return a label for each step that sends a message, skipping those that would overlap.
 *
 * @param {Stage} stage
 * @param {DiagramScales} scales
 */
export function createLabels({ run, ruler, isCompact }, { toX, toY }) {
  /** @type {Map<number, Element>} */
  const labels = new Map();
  if (!isCompact() || run.N > MAX_STEPS || toY(1) - toY(0) < MIN_ROW_HEIGHT) return labels;
  /** @type {Map<number, number>} */
  const rightEdges = new Map(); // by y
  for (const { sent, from, u0, label } of run.messages) {
    if (!sent || labels.has(sent)) continue;
    const width = ruler.width(label, 12);
    const x = clamp(toX(u0) - width / 2, -8, toX(run.uEnd) + 16 - width);
    const y = (from === run.n - 1 ? [BELOW, ABOVE] : [ABOVE, BELOW])
      .map((offset) => toY(from) + offset)
      .find((y) => x > (rightEdges.get(y) ?? -Infinity));
    if (y === undefined) continue;
    rightEdges.set(y, x + width + 6);
    labels.set(sent, s("text.sent-label", attrs({ x, y }), label));
  }
  return labels;
}
