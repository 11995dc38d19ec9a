/* Finds the lines of the reader's code that ran in a step, and the values to show beside them. */

import { render } from "preact";
import type { Run } from "#lab/scene/run.ts";
import type { Chips as ChipList, CodeRow } from "#lab/scene/types.ts";
import { Chips } from "#lab/ui/chips.tsx";
import type { TracedLine } from "./codemirror.ts";

/**
 * Return the indexes of the rows of a run's source that are lines of `code`. The others belong to
 * parent classes, whose listings are separated by rows without a number.
 */
export function findOwnRows(rows: CodeRow[], code: string) {
  const squeeze = (line: string) => line.replace(/\s/g, ""); // The rows have spaces for tabs.
  const lines = code.split("\n").map(squeeze);
  const listings: number[][] = [[]];
  rows.forEach(([number], row) => (number ? listings.at(-1)!.push(row) : listings.push([])));
  const isOwn = (row: number) => lines[rows[row][0]! - 1] === squeeze(rows[row][1]);
  return new Set(listings.filter((listing) => listing.every(isOwn)).flat());
}

function renderValues(run: Run, chips: ChipList) {
  const element = document.createElement("span");
  render(<Chips run={run} chips={chips} />, element);
  return element;
}

/** Return the lines of `code` that ran in step k. */
export function listTracedLines(run: Run, k: number, code: string): TracedLine[] {
  const { code: rows = [] } = run;
  const { lines = [], prints = [], line: key } = run.steps[k - 1] ?? {};
  const own = findOwnRows(rows, code);
  const outputs = new Map(prints);
  const notes = new Map<number, ChipList | undefined>(prints.map(([row]) => [row, undefined]));
  for (const [row, note] of lines) notes.set(row, note);
  return [...notes]
    .filter(([row]) => own.has(row))
    .map(([row, note]) => ({
      line: rows[row][0]!,
      renderValues: note?.length ? () => renderValues(run, note) : null,
      output: outputs.get(row),
      isKey: row === key,
    }));
}
