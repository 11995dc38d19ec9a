/*
 * Measures and formats text. SVG doesn't wrap or truncate text, so views lay it out with a `Ruler`.
 */

// In characters.
const MAX_TEXT_LENGTH = 2000;
const MAX_LINE_LENGTH = 200;

export type Ruler = ReturnType<typeof createRuler>;

/** Load the fonts of fonts.css. A host waits for this, so that text is measured as it is drawn. */
export const loadFonts = () =>
  document.fonts.load('1em "Inter Variable", "Source Code Pro Variable"').catch(() => {});

/** Create helpers that measure and truncate text on a canvas, without forcing a layout. */
export function createRuler(family: string) {
  const context = document.createElement("canvas").getContext("2d")!;
  context.textRendering = "geometricPrecision"; // as in ui/base.css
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

  /** Shorten a text with an ellipsis until it fits a width, but keep at least one character. */
  function truncate(text: string, maxWidth: number, size: number, weight?: number) {
    if (width(text, size, weight) <= maxWidth) return text;
    const characters = [...text.slice(0, MAX_LINE_LENGTH)];
    const take = (count: number) => characters.slice(0, count).join("");
    // Bisect for the most characters that fit.
    let low = 1;
    let high = characters.length;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (width(`${take(middle)}…`, size, weight) <= maxWidth) low = middle;
      else high = middle - 1;
    }
    return `${take(low).trimEnd()}…`;
  }

  return { width, truncate };
}

/** Cut off a text that no one would read. A run's values can be long enough to stall the layout. */
export const clip = (text: string) =>
  text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text;

/** Format a count with its noun: "1 event", "1,024 events". */
export const pluralize = (count: number, noun: string) =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

/** Join items as an English list: "A and B", "A, B, and C". */
export const joinWords = (items: string[]) =>
  items.length < 3 ? items.join(" and ") : `${items.slice(0, -1).join(", ")}, and ${items.at(-1)}`;

/** Convert a class name to sentence case: "ElectionSafety" becomes "Election safety". */
export const splitCamelCase = (name: string) =>
  name.replace(/([a-z])([A-Z])(?=[a-z])/g, (_, last, first) => `${last} ${first.toLowerCase()}`);
