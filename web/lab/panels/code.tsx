/*
 * The lines of code that ran: a few in a figure's strip, or all in the source pane.
 *
 * A row is an index into `run.code`. Each row that ran in a step has a note, which shows the values
 * that mattered and may be empty. The key row is the one that decided the step.
 */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import type { Chip, CodeRow, Step } from "../scene/types.ts";
import { classes } from "../shared/values.ts";
import { Chips } from "../ui/chips.tsx";
import { highlight } from "../ui/highlight.tsx";
import { useSize } from "../ui/hooks.ts";
import { Text } from "../ui/text.tsx";

const STRIP_LINES = 3;
const BOUNDARY = /^\s*(def |class |match |@|#|$)/; // The strip doesn't extend across these lines.
const NO_CODE = "No code runs in this event.";
const REMARKS: Record<string, string> = {
  crash: NO_CODE,
  drop: NO_CODE,
  duplicate: NO_CODE,
  restart: "A restart resets every field that isn’t listed in durable.",
};

type Notes = Map<number, Chip[]>; // by row

const getIndent = (text: string) => text.length - text.trimStart().length;

/** Return the text of a row, or "" if there is no such row. */
function getText(code: CodeRow[], row: number) {
  const [, text] = code[row] ?? [null, ""];
  return text;
}

/** Return the notes of the rows that ran in step k. */
const getNotes = ({ steps }: Run, k: number): Notes =>
  new Map(steps[k - 1]?.lines?.map(([row, note]) => [row, note ?? []]));

interface LineProps {
  run: Run;
  row: number;
  /** A line with a note, even an empty one, is marked as having run. */
  note?: Chip[];
  isKey?: boolean;
  /** What it printed. */
  output?: string;
  /** The columns of indentation to remove. */
  margin?: number;
}

function Line({ run, row, note, isKey, output, margin = 0 }: LineProps) {
  const [number, text] = run.code![row];
  return (
    <div
      class={classes("cl-line", note && "ran", isKey && "key")}
      style={{ "--indent": getIndent(text) - margin }}
    >
      <span class="number" aria-hidden>
        {number}
      </span>
      <span class="text">{highlight(text.trimStart())}</span>
      {!!note?.length && <Chips run={run} chips={note} />}
      {output !== undefined && <samp class="cl-printed">{output}</samp>}
    </div>
  );
}

/** A run's source, scrolled to the lines of step k. `line` is text in the one to show, if it ran. */
export function SourcePane(props: { run: Run; k: number; label?: string; line?: string }) {
  const { run, k, label = "Source code", line: keyText = "" } = props;
  const { ref, width } = useSize(); // At another width, the lines wrap differently.
  // Preact skips the lines that are unchanged.
  const plainLines = useMemo(() => run.code?.map((_, row) => <Line run={run} row={row} />), [run]);
  const notes = getNotes(run, k);
  const prints = new Map(run.steps[k - 1]?.prints);
  const keyRow = findKeyRow(run.code ?? [], run.steps[k - 1], notes, keyText);
  useLayoutEffect(() => {
    const pane = ref.current!;
    const line = pane.children[keyRow] as HTMLElement | undefined;
    if (!line) return;
    const room = Math.max(pane.clientHeight - line.offsetHeight, 1);
    const position = (line.offsetTop - pane.scrollTop) / room;
    // Scroll only if the line is near an edge, and then put it a third of the way down.
    if (position < 0.1 || position > 0.6) pane.scrollTop = line.offsetTop - room / 3;
  }, [run, k, width]);
  return (
    <div ref={ref} class="cl-code cl-source" role="group" aria-label={label} tabindex={0}>
      {plainLines?.map((line, row) =>
        notes.has(row) || prints.has(row) ? (
          <Line
            run={run}
            row={row}
            note={notes.get(row)}
            isKey={row === keyRow}
            output={prints.get(row)}
          />
        ) : (
          line
        ),
      )}
    </div>
  );
}

/**
 * Return the consecutive rows around `keyRow` that say the most about a step.
 *
 * It tries a window of up to `STRIP_LINES` rows that starts at the key row, and then slides it up
 * one row at a time, for as long as its first row ran. The window with the best score wins. If that
 * has room to spare and is right below a `def`, the `def` is included.
 */
function chooseRows(code: CodeRow[], notes: Notes, keyRow: number) {
  const isInBody = (row: number) => row in code && !BOUNDARY.test(getText(code, row));
  const isCase = (row: number) => /^\s*case /.test(getText(code, row));

  /** Return as many rows from `first` on as fit, and belong together. */
  function listRowsFrom(first: number) {
    const rows = [first];
    for (let row = first + 1; rows.length < STRIP_LINES; row++) {
      if (!isInBody(row) || isCase(row)) break;
      rows.push(row);
    }
    return rows;
  }
  /** A row counts once if it ran, and again if its note has values. */
  function score(rows: number[]) {
    const ran = rows.filter((row) => notes.has(row));
    const withValues = ran.filter((row) => notes.get(row)!.length > 0);
    return ran.length + withValues.length;
  }

  let best = [keyRow];
  for (let first = keyRow; first > keyRow - STRIP_LINES; first--) {
    if (!isInBody(first) || !notes.has(first)) break;
    const rows = listRowsFrom(first);
    if (first === keyRow || (rows.includes(keyRow) && score(rows) > score(best))) best = rows;
  }
  const above = best[0] - 1;
  const isBelowSignature = /^\s*def /.test(getText(code, above));
  return isBelowSignature && best.length < STRIP_LINES ? [above, ...best] : best;
}

/** Return the row to show: one that ran and contains `text`, or else the step's key row. */
function findKeyRow(code: CodeRow[], step: Step | undefined, notes: Notes, text: string) {
  // Every row contains "", so without a `text` the first candidate wins.
  const candidates = [step?.line, ...notes.keys()];
  const match = candidates.find((row) => row !== undefined && getText(code, row).includes(text));
  return match ?? step?.line ?? -1;
}

/** Remove some rows from the end, or from the start once the key row is the last. */
function dropRows(rows: number[], keyRow: number, count: number) {
  const kept = [...rows];
  for (let i = 0; i < count; i++) {
    if (kept.at(-1) === keyRow) kept.shift();
    else kept.pop();
  }
  return kept;
}

/** The strip under a figure's picture. `line` is text in the line to show, if it ran. */
export function CodeStrip({ run, k, line = "" }: { run: Run; k: number; line?: string }) {
  const { ref, width } = useSize();
  const code = run.code ?? [];
  const step = run.steps[k - 1];
  const notes = getNotes(run, k);
  const keyRow = findKeyRow(code, step, notes, line);
  const chosenRows = keyRow < 0 ? [] : chooseRows(code, notes, keyRow);

  // The height is fixed and lines can wrap, so render again with one row fewer until the rest fit.
  // `layout` matters only for its identity. It is a new object whenever the contents or the width
  // change, which makes the stored count out of date, so that the fitting starts again from 0.
  const layout = useMemo(() => ({}), [run, k, line, width]);
  const [dropped, setDropped] = useState({ layout, count: 0 });
  const dropCount = dropped.layout === layout ? dropped.count : 0;
  const rows = dropRows(chosenRows, keyRow, dropCount);
  useLayoutEffect(() => {
    const strip = ref.current!;
    if (rows.length > 1 && strip.scrollHeight > strip.clientHeight)
      setDropped({ layout, count: dropCount + 1 });
    strip.scrollTop = strip.scrollHeight; // If even one line is too long, keep its values in view.
  }, [layout, dropCount]);

  const margin = Math.min(...rows.map((row) => getIndent(getText(code, row))));
  return (
    <div ref={ref} class="cl-code cl-excerpt" role="group" aria-label="Code that ran">
      {rows.map((row) => (
        <Line run={run} row={row} note={notes.get(row)} margin={margin} />
      ))}
      {!rows.length && REMARKS[step?.kind] && (
        <p>
          <Text>{REMARKS[step.kind]}</Text>
        </p>
      )}
    </div>
  );
}
