/*
 * Measures and formats text. SVG doesn't wrap or truncate text, so views lay it out with a `Ruler`.
 */

import { cut } from "./fitting.ts";

const MAX_TEXT_LENGTH = 2000; // in characters

export type Ruler = ReturnType<typeof createRuler>;

/** Load the fonts of fonts.css. A host waits for this, so that text is measured as it is drawn. */
export const loadFonts = () =>
  document.fonts.load('1em "Inter Variable", "Source Code Pro Variable"').catch(() => {});

/** Create helpers that measure and truncate text on a canvas, without forcing a layout. */
export function createRuler(family: string) {
  const context = document.createElement("canvas").getContext("2d")!;
  context.textRendering = "geometricPrecision"; // as in ui/base.css
  context.letterSpacing = "0.0001px"; // Any spacing turns off ligatures, as ui/base.css does.
  const widths = new Map<string, number>();
  let currentFont = "";

  /** Return a text's width in pixels, at a font size and weight. */
  function width(text: string, size: number, weight = 400) {
    const font = `${weight} ${size}px ${family}`;
    const key = font + text;
    if (!widths.has(key)) {
      if (font !== currentFont) {
        context.font = font;
        currentFont = font;
      }
      widths.set(key, context.measureText(text).width);
    }
    return widths.get(key)!;
  }

  /** Return a test of whether a text fits a width. */
  const within = (maxWidth: number, size: number, weight?: number) => (text: string) =>
    width(text, size, weight) <= maxWidth;

  /** Shorten a text with an ellipsis until it fits a width, but keep at least one character. */
  function truncate(text: string, maxWidth: number, size: number, weight?: number) {
    const fits = within(maxWidth, size, weight);
    return fits(text) ? text : cut(text, fits);
  }

  return { width, within, truncate };
}

/** Cut off a text that no one would read. A run's values can be long enough to stall the layout. */
export const clip = (text: string) =>
  text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text;

/** Format a count with its noun: "1 event", "1,024 events". A locale would take 30 ms to load. */
export const pluralize = (count: number, noun: string) =>
  `${String(count).replace(/\B(?=(\d{3})+$)/g, ",")} ${noun}${count === 1 ? "" : "s"}`;

/** Join items as an English list: "A and B", "A, B, and C". */
export const joinWords = (items: string[]) =>
  items.length < 3 ? items.join(" and ") : `${items.slice(0, -1).join(", ")}, and ${items.at(-1)}`;

/** Convert a class name to sentence case: "ElectionSafety" becomes "Election safety". */
export const splitCamelCase = (name: string) =>
  name.replace(/([a-z])([A-Z])(?=[a-z])/g, (_, last, first) => `${last} ${first.toLowerCase()}`);
