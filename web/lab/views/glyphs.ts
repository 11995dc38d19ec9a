/* The small shapes that stand for values, node states and violations. */

import type { Slot } from "../scene/types.ts";
import { round } from "../shared/values.ts";
import { attrs, circle, g, path, s, type Child } from "./svg.ts";

/** Each palette slot has its own arrow tip and hatch pattern, so values never differ by color alone. */
const ARROW_TIPS = [
  "M-7.5-4.2 0 0-7.5 4.2Z",
  "M-6-5 0 0-6 5",
  "M0 0-4.2-3.1A3.4 3.4 0 1 0-4.2 3.1Z",
  "M-8.5-4.4 0 0-8.5 4.4Z",
  "M-7-2.8 0 0-7 2.8Z", // shared by all further values
];

export const getArrowTip = (slot: Slot) => ARROW_TIPS[slot === "none" ? 4 : slot];

/** Return the selector suffix for a hatch pattern that is made of dots. */
export const getDotsClass = (slot: Slot) => (slot === 2 ? ".dots" : "");

/** Return the path data of a slot's hatch pattern: three strokes or five dots. */
export function hatchPath(slot: Slot, gap: number, length: number, outer = 0.72 * length) {
  const dot = (x: number, y: number) => `M${round(x * gap)} ${round(y * gap)}h.01`;
  const stroke = (x: number, y: number, dx: number, dy: number) =>
    `M${round(x - dx)} ${round(y - dy)}l${round(2 * dx)} ${round(2 * dy)}`;
  const drawThree = (draw: (offset: number, half: number) => string) =>
    draw(-gap, outer) + draw(0, length) + draw(gap, outer);
  const q = Math.SQRT1_2;

  if (slot === 0) return drawThree((offset, half) => stroke(offset, 0, 0, half));
  if (slot === 1) return drawThree((offset, half) => stroke(0, offset, half, 0));
  if (slot === 2) return dot(0, 0) + dot(-1, -1) + dot(1, -1) + dot(-1, 1) + dot(1, 1);
  if (slot === 3)
    return drawThree((offset, half) => stroke(offset * q, offset * q, half * q, -half * q));
  return "";
}

/** Symbols for property violations, centered on the origin. */
export const SIGNS: Record<string, string> = {
  ne: "M-4-1.9H4M-4 1.9H4M2.3-4.6-2.3 4.6",
  cross: "M-3.2-3.2 3.2 3.2M3.2-3.2-3.2 3.2",
  bang: "M0-4.6V.8M0 4.2v.01",
  none: "M-4.2 0A4.2 4.2 0 1 0 4.2 0A4.2 4.2 0 1 0-4.2 0M-3 3 3-3",
};

export const signDisc = (sign: string, r: number) =>
  s(
    "g.sign",
    s("circle", attrs({ r, "stroke-width": r > 12 ? 3 : 0 })),
    path("", SIGNS[sign] ?? SIGNS.bang, { transform: `scale(${round(r / 9)})` }),
  );

/** Return the path data of a cross that extends `d` from the origin. */
export const crossPath = (d: number) => `M${-d} ${-d} ${d} ${d}M${d} ${-d} ${-d} ${d}`;

/** Draw a node's state or a step's mark, centered on the origin. Other shapes are an empty circle. */
export function nodeGlyph(shape: string, slot: Slot, r = 5) {
  const disc = (radius: number) => [
    circle("fill", radius),
    path(`bars${getDotsClass(slot)}`, hatchPath(slot, r * 0.42, r * 0.62)),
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
export const MAJOR_MARKS = ["decide", "crash", "restart"];
