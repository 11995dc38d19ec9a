/*
 * Finds the lines of the reader's code that ran in a step, and the values to show beside them.
 *
 * A run's source, `run.code`, is a list of [line number, text] pairs. It has the classes that the
 * reader's code builds on as well as the reader's own, so a line number alone is ambiguous. Steps
 * refer to code by "row", an index into that list. The "own" rows are those that are in the editor,
 * and a "line" is a line number there, counted from 1.
 */

import { render } from "preact";
import type { Run } from "#lab/scene/run.ts";
import type { Chips as ChipList, CodeRow } from "#lab/scene/types.ts";
import { Chips } from "#lab/ui/chips.tsx";
import type { TracedLine } from "./decorations.ts";

/** Return the indexes of the rows of each definition. A row without a number separates two. */
function groupByDefinition(rows: CodeRow[]) {
  const definitions: number[][] = [[]];
  rows.forEach(([lineNumber], row) => {
    if (lineNumber) definitions.at(-1)!.push(row);
    else definitions.push([]);
  });
  return definitions;
}

/** Return the indexes of the rows of a run's source that are lines of `code`. */
export function findOwnRows(rows: CodeRow[], code: string) {
  const removeSpaces = (line: string) => line.replace(/\s/g, ""); // The rows have spaces for tabs.
  const lines = code.split("\n").map(removeSpaces);
  function isInCode(row: number) {
    const [lineNumber, text] = rows[row];
    return lines[lineNumber! - 1] === removeSpaces(text);
  }
  // One row of a parent class could match by chance, so a definition must match as a whole.
  const ownDefinitions = groupByDefinition(rows).filter((definition) => definition.every(isInCode));
  return new Set(ownDefinitions.flat());
}

function renderValues(run: Run, chips: ChipList) {
  const element = document.createElement("span");
  render(<Chips run={run} chips={chips} />, element);
  return element;
}

/** Return the lines of `code` that ran in step k. */
export function listTracedLines(run: Run, k: number, code: string): TracedLine[] {
  const { code: rows = [] } = run;
  const { lines = [], prints = [], line: keyRow } = run.steps[k - 1] ?? {};
  const ownRows = findOwnRows(rows, code);
  const outputs = new Map(prints);
  const notes = new Map(lines.map(([row, note]) => [row, note]));
  const tracedRows = new Set([...outputs.keys(), ...notes.keys()]);
  return [...tracedRows]
    .filter((row) => ownRows.has(row))
    .map((row) => {
      const [lineNumber] = rows[row];
      const note = notes.get(row);
      return {
        line: lineNumber!,
        renderValues: note?.length ? () => renderValues(run, note) : null,
        output: outputs.get(row),
        isKey: row === keyRow,
      };
    });
}
