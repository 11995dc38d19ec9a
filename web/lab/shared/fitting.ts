/* Fits values and names into the room that there is. A caller's `fits` measures one line. */

type Fits = (line: string) => boolean;

/** Where a line may end, best first: after a comma, a space, other punctuation, or any letter. */
const BREAKS = [/, /g, / /g, /[=([{_/-]/g, /.\p{M}*/gsu];
const MAX_LINE_LENGTH = 200; // in characters
const LONG_WORD = 20;

/**
 * Break a text into at most `maxLines` lines. It takes worse breaks only if that shows more of the
 * text. If the text is too long even so, the last line ends in an ellipsis.
 */
export function wrapText(text: string, fits: Fits, maxLines: number) {
  const wrap = (breaks: RegExp[]) => {
    const lines = [];
    let rest = text;
    while (lines.length < maxLines - 1 && !fitsWhole(rest, fits)) {
      const end = breaks.reduce((found, pattern) => found || findBreak(rest, pattern, fits), 0);
      if (!end) break;
      lines.push(rest.slice(0, end).trimEnd());
      rest = rest.slice(end).trimStart();
    }
    return [...lines, rest];
  };
  const best = wrap(BREAKS);
  if (fitsWhole(best.at(-1)!, fits)) return best;
  const tight = wrap([/[ =([{_/-]/g, BREAKS.at(-1)!]);
  return fitsWhole(tight.at(-1)!, fits) ? tight : [...best.slice(0, -1), cut(best.at(-1)!, fits)];
}

const fitsWhole = (text: string, fits: Fits) => text.length <= MAX_LINE_LENGTH && fits(text);

/** Return the length of the longest start of a text that ends with a pattern and fits, or 0. */
function findBreak(text: string, pattern: RegExp, fits: Fits) {
  const matches = [...text.slice(0, MAX_LINE_LENGTH).matchAll(pattern)];
  const ends = [0, ...matches.map((match) => match.index + match[0].length)];
  return ends[findMost(0, ends.length - 1, (i) => fits(text.slice(0, ends[i]).trimEnd()))];
}

/** Bisect for the highest number from `low` to `high` that passes a test, or else return `low`. */
function findMost(low: number, high: number, passes: (count: number) => boolean) {
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (passes(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** Return as much of a text as fits before an ellipsis and a `tail`, but at least one character. */
export function cut(text: string, fits: Fits, tail = "") {
  const characters = [...text.slice(0, MAX_LINE_LENGTH)];
  const take = (count: number) => characters.slice(0, count).join("");
  const count = findMost(1, characters.length, (count) => fits(`${take(count)}…${tail}`));
  return `${take(count).trimEnd()}…${tail}`;
}

/** Split a text where a long word may break, as in "Accept(", "ballot=" and "Ballot(". */
export function splitLongWords(text: string) {
  const parts = [""];
  for (const word of text.split(/(?<= )/)) {
    const [first, ...rest] = word.length > LONG_WORD ? word.split(/(?<=[(=])(?=[^ )=])/) : [word];
    parts.push(parts.pop() + first, ...rest);
  }
  return parts;
}

/** Ways to abbreviate a name, briefest first. "Backup server 2" is B, B2, Bs2, Ba and Bac. */
const ABBREVIATIONS = [
  /^./gu,
  /^.|\d+$/gu,
  /\d+|(?<!\p{L})\p{L}|(?<=\p{Ll})\p{Lu}/gu,
  /^..?/gu,
  /^.{1,3}/gu,
];

/** Replace the names that don't fit by their initials, or else cut them, so that they still differ. */
export function abbreviateNames(names: string[], fits: Fits) {
  for (const pattern of ABBREVIATIONS) {
    const short = names.map((name) =>
      fits(name) ? name : (name.match(pattern)?.join("") ?? name),
    );
    if (new Set(short).size === new Set(names).size && short.every(fits)) return short;
  }
  return shortenNames(names, fits);
}

/**
 * Cut the names that don't fit, so that they still differ. Those that start alike keep their ends,
 * as in "repl…1". If that isn't enough, they end in their index in `names`.
 */
export function shortenNames(names: string[], fits: Fits) {
  const shortened = names.map((name) => (fits(name) ? name : cut(name, fits)));
  return names.map((name, index) => {
    if (shortened[index] === name) return name;
    const start = shortened[index].slice(0, -1);
    const alike = [...new Set(names.filter((other) => other.startsWith(start)))];
    if (alike.length === 1) return shortened[index];
    const getTail = (text: string, length: number) => [...text].slice(-length).join("");
    const differ = (length: number) =>
      new Set(alike.map((other) => getTail(other, length))).size === alike.length;
    const lastWord = name.match(/[\p{L}\p{N}]+$/u)?.[0] ?? name;
    const lengths = [[...lastWord].length, ...[...name].map((_, i) => i + 1)];
    for (const length of lengths.filter(differ)) {
      const text = cut(name, fits, getTail(name, length));
      if (length === 1 || fits(text)) return text;
    }
    return cut(name, fits, `#${index}`);
  });
}
