/* SVG glyphs and icons shared by the widgets. */

import { attrs, circle, g, path, s } from "./dom.js";
import { round } from "./values.js";

/**
 * The hatch pattern and arrow tip of each palette slot, so that values never differ by color
 * alone. All further values share the last slot and get a text label.
 *
 * @type {{ tip: string, description?: string }[]}
 */
export const PALETTE = [
  { description: "vertical lines", tip: "M-7.5-4.2 0 0-7.5 4.2Z" },
  { description: "horizontal lines", tip: "M-6-5 0 0-6 5" },
  {
    description: "dots",
    tip: "M0 0-4.2-3.1A3.4 3.4 0 1 0-4.2 3.1Z",
  },
  {
    description: "diagonal lines",
    tip: "M-8.5-4.4 0 0-8.5 4.4Z",
  },
  { tip: "M-7-2.8 0 0-7 2.8Z" },
];
/** @param {Slot} slot */
export const getArrowTip = (slot) => PALETTE[slot === "none" ? 4 : slot].tip;
/** @param {Slot} slot */
export const getDotsClass = (slot) => (slot === 2 ? ".dots" : "");

/** @type {(slot: Slot) => boolean} whether the slot has a hatch pattern */
export const isStriped = (slot) => slot !== "none" && slot < 4;

/**
 * Return the path data of a slot's hatch pattern: three strokes or five dots.
 *
 * @param {Slot} slot
 * @param {number} gap
 * @param {number} length
 * @param {number} [outer]
 */
export function hatchPath(slot, gap, length, outer = 0.72 * length) {
  /**
   * @param {number} x
   * @param {number} y
   * @param {number} dx
   * @param {number} dy
   */
  const line = (x, y, dx, dy) =>
    `M${round(x - dx)} ${round(y - dy)}l${round(2 * dx)} ${round(2 * dy)}`;
  const q = Math.SQRT1_2;
  /** @type {(draw: (o: number, l: number) => string) => string} */
  const drawThree = (draw) => draw(-gap, outer) + draw(0, length) + draw(gap, outer);
  /** @param {number[]} at */
  const dot = ([x, y]) => `M${round(x * gap)} ${round(y * gap)}h.01`;
  const patterns = [
    () => drawThree((o, l) => line(o, 0, 0, l)),
    () => drawThree((o, l) => line(0, o, l, 0)),
    () =>
      [
        [0, 0],
        [-1, -1],
        [1, -1],
        [-1, 1],
        [1, 1],
      ]
        .map(dot)
        .join(""),
    () => drawThree((o, l) => line(o * q, o * q, l * q, -l * q)),
  ];
  return slot === "none" ? "" : (patterns[slot]?.() ?? "");
}
/** @param {Slot} slot */
export const swatch = (slot) =>
  s(
    "svg.sw",
    attrs({ viewBox: "0 0 16 16", "aria-hidden": true, "data-slot": slot }),
    s("rect", attrs({ width: 16, height: 16 })),
    path(`hatching${getDotsClass(slot)}`, hatchPath(slot, 4, 8, 8), {
      transform: "translate(8 8)",
    }),
  );

/* ---- glyphs ---- */
/**
 * Icon paths in an 18 x 18 box: [d, stroke width], or [d, "f"] for a filled path.
 *
 * @type {Record<string, (string | [string, (number | "f")?])[]>}
 */
export const ICONS = {
  start: ["M4.5 4v10", ["M14 4.2v9.6L7 9z", "f"]],
  end: ["M13.5 4v10", ["M4 4.2v9.6L11 9z", "f"]],
  back: ["M11 4.5 6.5 9l4.5 4.5"],
  fwd: ["M7 4.5 11.5 9 7 13.5"],
  right: ["M6.5 4 11.5 9l-5 5"],
  down: ["M4 6.5 9 11.5l5-5"],
  play: [["M6 3.6v10.8L14.4 9z", "f"]],
  pause: [["M6.3 4.4v9.2M11.7 4.4v9.2", 3]],
  seed: ["M14.5 7.2A5.8 5.8 0 1 0 14.8 10M14.8 3.4v3.9h-3.9"],
  reset: ["M3.5 7.2A5.8 5.8 0 1 1 3.2 10M3.2 3.4v3.9h3.9"],
  branch: ["M2.5 6h3.2c3.6 0 3.6 6 7.2 6h2.6M6 6h9.5"],
  run: ["M2.5 9h4M8.5 4.5v9L15.5 9z"],
  check: ["M3.5 9.5 7.2 13 14.5 5.2"],
  dots: [["M4 9h.01M9 9h.01M14 9h.01", 2.4]],
  close: ["M4.5 4.5l9 9M13.5 4.5l-9 9"],
  undo: ["M6.5 4 3.3 7.2l3.2 3.2M3.5 7.2h7a3.8 3.8 0 0 1 0 7.6H7.4"],
  open: ["M9 11V3M5.6 6.2 9 2.8l3.4 3.4M3.5 14.5h11"],
  link: [
    "M7.6 10.4a3 3 0 0 0 4.2 0l2.6-2.6a3 3 0 0 0-4.2-4.2l-.8.8M10.4 7.6a3 3 0 0 0-4.2 0l-2.6 2.6a3 3 0 0 0 4.2 4.2l.8-.8",
  ],
  full: ["M3.5 7V3.5H7M11 3.5h3.5V7M14.5 11v3.5H11M7 14.5H3.5V11"],
  frame: ["M6.5 5.5 3 9l3.5 3.5M11.5 5.5 15 9l-3.5 3.5"],
  edit: ["M3.5 14.5l.7-3.3 7.9-7.9 2.6 2.6-7.9 7.9zM10.4 5l2.6 2.6"],
  save: ["M9 3v8M5.6 7.8 9 11.2l3.4-3.4M3.5 14.5h11"],
  bulb: ["M6.6 12.2c0-1.6-2-2.4-2-5a4.4 4.4 0 0 1 8.8 0c0 2.6-2 3.4-2 5zM7 15h4"],
  eye: ["M1.8 9Q9-.2 16.2 9Q9 18.2 1.8 9M9 7a2 2 0 1 0 0 4a2 2 0 0 0 0-4"],
  clock: ["M9 3.2a5.8 5.8 0 1 0 0 11.6A5.8 5.8 0 0 0 9 3.2M9 5.8V9l2.4 1.6"],
  faster: ["M3 5.2v7.6L8.6 9zM9.4 5.2v7.6L15 9z"],
  halt: ["M5 5h8v8H5z"],
  stop: [["M5 5h8v8H5z", "f"]],
  cross: ["M5 5 13 13M13 5 5 13"],
  question: ["M6.4 6.6a2.7 2.7 0 1 1 4 2.3c-1 .6-1.4 1.1-1.4 2M9 13.6v.01"],
  key: ["M7.9 9a2.7 2.7 0 1 1-5.4 0a2.7 2.7 0 1 1 5.4 0M10.5 9h5M10.5 5h5M10.5 13h5"],
};
/** @param {string} name */
export const icon = (name) =>
  s(
    "svg.cl-i",
    attrs({ viewBox: "0 0 18 18", "aria-hidden": true }),
    ICONS[name].map((part) => {
      const [d, stroke] = typeof part === "string" ? [part] : part;
      return path(stroke === "f" ? "f" : "", d, {
        "stroke-width": typeof stroke === "number" && stroke,
      });
    }),
  );
/**
 * Symbols for property violations, centered on the origin.
 *
 * @type {Record<string, string>}
 */
export const SIGNS = {
  ne: "M-4-1.9H4M-4 1.9H4M2.3-4.6-2.3 4.6",
  cross: "M-3.2-3.2 3.2 3.2M3.2-3.2-3.2 3.2",
  bang: "M0-4.6V.8M0 4.2v.01",
  none: "M-4.2 0A4.2 4.2 0 1 0 4.2 0A4.2 4.2 0 1 0-4.2 0M-3 3 3-3",
};
/**
 * @param {string} sign
 * @param {object} [attributes]
 */
const signPath = (sign, attributes) => path("", SIGNS[sign] ?? SIGNS.bang, attributes);
/** @param {string} sign */
export const signIcon = (sign) =>
  s("svg.cl-i", attrs({ viewBox: "-6 -6 12 12", "aria-hidden": true }), signPath(sign));
/**
 * @param {string} sign
 * @param {number} r
 */
export const signDisc = (sign, r) =>
  g(
    attrs({ class: "sign" }),
    s("circle", attrs({ r, "stroke-width": r > 12 ? 3 : 0 })),
    signPath(sign, { transform: `scale(${round(r / 9)})` }),
  );

/**
 * Return the path data of a cross that extends `d` from the origin.
 *
 * @param {number} d
 */
export const crossPath = (d) => `M${-d} ${-d} ${d} ${d}M${d} ${-d} ${-d} ${d}`;
/**
 * @param {string} shape
 * @param {Slot} slot
 * @param {number} [r]
 */
export function nodeGlyph(shape, slot, r = 5) {
  /** @param {number} radius */
  const disc = (radius) => [
    circle("fill", radius),
    path(`bars${getDotsClass(slot)}`, hatchPath(slot, r * 0.42, r * 0.62)),
  ];
  /** @type {Record<string, () => any>} */
  const shapes = {
    voted: () => disc(r),
    decided: () => [disc(r - 0.5), circle("rim", r + 2)],
    crashed: () => [circle("gone", 6.75), path("ink", crossPath(2.6))],
    down: () => path("ink", crossPath(4.5)),
    lost: () => path("soft", crossPath(4)),
    alarm: () => [circle("empty", 6), path("soft", "M0-3V.4L2.2 1.6")],
    up: () => path("ink", "M4.6-1.6A4.8 4.8 0 1 0 4.8 1M5-4.8v3.3H1.7"),
  };
  return g(attrs({ class: "mini", "data-slot": slot }), shapes[shape]?.() ?? circle("empty", r));
}
/**
 * @param {string} shape
 * @param {Slot} slot
 * @param {number} [size]
 */
export const nodeIcon = (shape, slot, size = 16) =>
  s(
    "svg",
    attrs({ width: size, height: size, viewBox: "-8 -8 16 16", "aria-hidden": true }),
    nodeGlyph(shape, slot),
  );
/** @type {Record<string, string>} */
export const MARK_SHAPES = {
  vote: "voted",
  decide: "decided",
  drop: "lost",
  crash: "down",
  restart: "up",
};
export const MAJOR_MARKS = ["decide", "crash", "restart"];
