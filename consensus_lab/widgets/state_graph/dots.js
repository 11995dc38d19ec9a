/* Dots are zero-length strokes with round caps, so a few paths can draw thousands of them. */

import { attrs, s } from "../shared/dom.js";
import { round } from "../shared/values.js";

/**
 * Returns the SVG path data for a mark.
 * @typedef {(x: number, y: number, r: number) => string} Draw
 */

/** @type {Draw[]} */
const HATCHES = [
  (x, y, r) =>
    `M${x} ${round(y - r * 0.62)}v${round(r * 1.24)}` +
    (r < 4.5
      ? ""
      : `M${round(x - r * 0.42)} ${round(y - r * 0.4)}v${round(r * 0.8)}m${round(r * 0.84)} 0v${round(-r * 0.8)}`),
  (x, y, r) =>
    `M${round(x - r * 0.62)} ${y}h${round(r * 1.24)}` +
    (r < 4.5
      ? ""
      : `M${round(x - r * 0.4)} ${round(y - r * 0.42)}h${round(r * 0.8)}m0 ${round(r * 0.84)}h${round(-r * 0.8)}`),
  (x, y, r) =>
    `M${x} ${y}h0` +
    (r < 4.5
      ? ""
      : `m${round(-r * 0.4)} ${round(-r * 0.4)}h0m${round(r * 0.8)} 0h0m0 ${round(r * 0.8)}h0m${round(-r * 0.8)} 0h0`),
  (x, y, r) =>
    `M${round(x - r * 0.45)} ${round(y + r * 0.45)}l${round(r * 0.9)} ${round(-r * 0.9)}`,
  () => "",
];
/** @type {Record<string, Draw>} */
const SIGNS = {
  /**
   * @param {number} x
   * @param {number} y
   * @param {number} r
   */
  none: (x, y, r) => `M${round(x - r * 0.5)} ${round(y + r * 0.5)}l${round(r)} ${round(-r)}`,
  /**
   * @param {number} x
   * @param {number} y
   * @param {number} r
   */
  ne: (x, y, r) =>
    `M${round(x - r * 0.55)} ${round(y - r * 0.25)}h${round(r * 1.1)}m0 ${round(r * 0.5)}h${round(-r * 1.1)}`,
};
/**
 * Render the dots for one kind of configuration. `slots` maps values to palette slots.
 * @param {GraphKind} kind
 * @param {Map<string, number>} slots
 * @param {Point[]} points
 * @param {number} r
 */
export function renderDots(kind, slots, points, r) {
  const d = points.map(([x, y]) => `M${x} ${y}h0`).join("");
  const isOpen = kind.valency?.length !== 1;
  const slot =
    kind.sign || (isOpen && !kind.decided.length)
      ? "none"
      : (slots.get(isOpen ? kind.decided[0] : (kind.valency?.[0] ?? "")) ?? 4);
  /**
   * @param {string} name
   * @param {number} width
   */
  const createDiscs = (name, width) =>
    s(`path.${name}`, attrs({ d, "stroke-width": round(width) }));
  /**
   * @param {string} name
   * @param {Draw} draw
   * @param {number} width
   * @param {number} [size]
   */
  const createMarks = (name, draw, width, size = r) =>
    s(
      `path.${name}`,
      attrs({
        d: points.map(([x, y]) => draw(x, y, size)).join(""),
        "stroke-width": width,
      }),
    );
  const group = s("g", attrs({ "data-slot": slot }));
  if (kind.sign)
    group.append(
      createDiscs("ink", 2 * r + 2),
      createMarks("paper", SIGNS[kind.sign], r < 4.5 ? 1.2 : 1.6),
    );
  else {
    const core = kind.decided.length ? round(r * 0.62) : r;
    const rim = !kind.valency ? "faint" : isOpen ? "ink" : "line";
    if (core < r) group.append(createDiscs(rim, 2 * r + 1.4), createDiscs("paper", 2 * r - 1));
    if (slot !== "none")
      group.append(
        createDiscs("fill", 2 * core),
        createMarks("bars", HATCHES[slot], r < 4.5 ? 1 : 1.3, core),
      );
    else
      group.append(
        createDiscs(kind.valency ? "dim" : "faint", 2 * r),
        createDiscs("paper", 2 * r - (r < 4.5 ? 2.2 : 3)),
      );
    if (slot === "none" && !kind.valency) group.append(createDiscs("faint", 2.4));
  }
  return group;
}

/**
 * Render bivalent configurations in which one node's next step can settle either outcome.
 * @param {Point[]} points
 * @param {number} r
 */
export function renderPivots(points, r) {
  const d = points.map(([x, y]) => `M${x} ${y}h0`).join("");
  return s(
    "g",
    /** @type {[string, number][]} */ ([
      ["ink", 2 * r + 0.8],
      ["paper", 2 * r - 2],
      ["ink", r * 0.8],
    ]).map(([name, width]) => s(`path.${name}`, attrs({ d, "stroke-width": round(width) }))),
  );
}
