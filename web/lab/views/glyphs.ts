/*
 * The small shapes that stand for values, node states and violations.
 *
 * Each value in a run has a slot in the palette (ui/colors.css). Besides a color, a slot has its
 * own arrow tip and hatch pattern, so that values never differ by color alone.
 */

import { SHARED_SLOT } from "../scene/chips.ts";
import type { Slot } from "../scene/types.ts";
import { round } from "../shared/values.ts";
import { attrs, circle, g, path, svg, type Child } from "./svg.ts";

/** Path data, by slot. */
const ARROW_TIPS = [
  "M-7.5-4.2 0 0-7.5 4.2Z",
  "M-6-5 0 0-6 5",
  "M0 0-4.2-3.1A3.4 3.4 0 1 0-4.2 3.1Z",
  "M-8.5-4.4 0 0-8.5 4.4Z",
  "M-7-2.8 0 0-7 2.8Z", // shared by all further values
  "M0 0-5-3.8-10 0-5 3.8Z",
];

export const getArrowTip = (slot: Slot) => ARROW_TIPS[slot === "none" ? SHARED_SLOT : slot];

/** By slot. The shared slot has no pattern. */
const HATCH_PATTERNS = ["vertical", "horizontal", "dots", "diagonal", undefined, "backslash"];

const getPattern = (slot: Slot) => (slot === "none" ? undefined : HATCH_PATTERNS[slot]);

export const hasDots = (slot: Slot) => getPattern(slot) === "dots";

/**
 * Return the path data of a slot's hatch pattern: three strokes or five dots, `gap` apart. The
 * middle stroke extends `reach` each way from its center, and the other two `outerReach`.
 */
export function hatchPath(slot: Slot, gap: number, reach: number, outerReach = 0.72 * reach) {
  const dot = (x: number, y: number) => `M${round(x * gap)} ${round(y * gap)}h.01`;
  const stroke = (x: number, y: number, dx: number, dy: number) =>
    `M${round(x - dx)} ${round(y - dy)}l${round(2 * dx)} ${round(2 * dy)}`;
  const drawThree = (draw: (offset: number, half: number) => string) =>
    draw(-gap, outerReach) + draw(0, reach) + draw(gap, outerReach);
  const cos45 = Math.SQRT1_2;

  switch (getPattern(slot)) {
    case "vertical":
      return drawThree((offset, half) => stroke(offset, 0, 0, half));
    case "horizontal":
      return drawThree((offset, half) => stroke(0, offset, half, 0));
    case "diagonal":
      return drawThree((offset, half) =>
        stroke(offset * cos45, offset * cos45, half * cos45, -half * cos45),
      );
    case "backslash":
      return drawThree((offset, half) =>
        stroke(offset * cos45, -offset * cos45, half * cos45, half * cos45),
      );
    case "dots":
      return dot(0, 0) + dot(-1, -1) + dot(1, -1) + dot(-1, 1) + dot(1, 1);
    default:
      return "";
  }
}

/** The path data of the symbols for violations, centered on the origin: ≠, ✕, ! and ∅. */
export const SIGNS: Record<string, string> = {
  ne: "M-4-1.9H4M-4 1.9H4M2.3-4.6-2.3 4.6",
  cross: "M-3.2-3.2 3.2 3.2M3.2-3.2-3.2 3.2",
  bang: "M0-4.6V.8M0 4.2v.01",
  none: "M-4.2 0A4.2 4.2 0 1 0 4.2 0A4.2 4.2 0 1 0-4.2 0M-3 3 3-3",
};

/** Draw one of `SIGNS` on a disc of radius r. */
export const signDisc = (sign: string, r: number) =>
  svg(
    "g.sign",
    svg("circle", attrs({ r, "stroke-width": r > 12 ? 3 : 0 })),
    path("", SIGNS[sign] ?? SIGNS.bang, { transform: `scale(${round(r / 9)})` }),
  );

/** Return the path data of a cross that extends `d` from the origin. */
export const crossPath = (d: number) => `M${-d} ${-d} ${d} ${d}M${d} ${-d} ${-d} ${d}`;

/**
 * Draw a node's state or a step's mark, centered on the origin. A `shape` that isn't among the
 * `shapes` below, such as "undecided", is an empty circle.
 */
export function nodeGlyph(shape: string, slot: Slot, r = 5) {
  const disc = (radius: number) => [
    circle("fill", radius),
    path(hasDots(slot) ? "bars.dots" : "bars", hatchPath(slot, r * 0.42, r * 0.62)),
  ];
  const shapes: Record<string, () => Child> = {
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

/** The shape of each kind of step, by its `mark`. */
export const MARK_SHAPES: Record<string, string> = {
  vote: "voted",
  decide: "decided",
  drop: "lost",
  crash: "down",
  restart: "up",
};
/** The marks that remain in a diagram of ballots, which leaves out all other steps. */
export const MAJOR_MARKS = ["decide", "crash", "restart"];
