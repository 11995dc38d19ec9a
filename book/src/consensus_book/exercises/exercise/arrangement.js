/* Conversion between an arrangement of puzzle pieces and Python source. */

export const MAX_DEPTH = 6; // Deeper than any solution needs.
const INDENT = "    ";

/**
 * Return the provided code followed by the placed lines.
 * @param {Puzzle} puzzle
 * @param {Line[]} placed
 */
export function toSource({ given, pieces }, placed) {
  const lines = placed.map(({ piece, depth }) => `${INDENT.repeat(depth + 1)}${pieces[piece]}\n`);
  return placed.length ? `${given}\n${lines.join("")}` : given;
}

/**
 * Recover the placed lines from source. Return [] if it was not built from the pieces.
 * @param {Puzzle} puzzle
 * @param {string} text
 */
export function parseArrangement({ given, pieces }, text) {
  if (!text.startsWith(given)) return [];
  /** @type {Line[]} */
  const placed = [];
  for (const line of text.slice(given.length).split("\n")) {
    const code = line.trimStart();
    if (!code) continue;
    const piece = pieces.findIndex(
      (candidate, i) => candidate === code && !placed.some(({ piece }) => piece === i),
    );
    if (piece < 0) return [];
    placed.push({ piece, depth: Math.max((line.length - code.length) / INDENT.length - 1, 0) });
  }
  return placed;
}

/**
 * Guess a new line's indentation: 0 for a method, and one level deeper after a colon.
 * @param {Puzzle} puzzle
 * @param {Line | undefined} above
 * @param {number} piece
 */
export function guessDepth({ pieces }, above, piece) {
  if (!above || pieces[piece].startsWith("def ")) return 0;
  return Math.min(above.depth + Number(pieces[above.piece].endsWith(":")), MAX_DEPTH);
}
