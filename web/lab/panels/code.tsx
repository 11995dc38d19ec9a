/* The lines of code that ran: a few in a figure's strip, or all in the source pane. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import type { Chip, CodeRow } from "../scene/types.ts";
import { classes } from "../shared/values.ts";
import { Chips } from "../ui/chips.tsx";
import { highlight } from "../ui/highlight.tsx";
import { useSize } from "../ui/hooks.ts";

const STRIP_LINES = 3;
const BOUNDARY = /^\s*(def |class |match |@|#|$)/; // The strip doesn't extend across these lines.
const NO_CODE = "No code runs in this step.";
const REMARKS: Record<string, string> = {
  crash: NO_CODE,
  drop: NO_CODE,
  duplicate: NO_CODE,
  restart: "A restart resets every field that isn’t listed in durable.",
};

const getIndent = (text: string) => text.length - text.trimStart().length;

/** Return the notes of the rows of `run.code` that ran in step k. */
const getNotes = ({ steps }: Run, k: number) =>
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

/** A run's source, scrolled to the lines of step k. */
export function SourcePane(props: { run: Run; k: number; label?: string }) {
  const { run, k, label = "Source code" } = props;
  const ref = useRef<HTMLDivElement>(null);
  const plain = useMemo(() => run.code?.map((_, row) => <Line run={run} row={row} />), [run]);
  const notes = getNotes(run, k);
  const prints = new Map(run.steps[k - 1]?.prints);
  const key = run.steps[k - 1]?.line ?? -1;
  useLayoutEffect(() => {
    const pane = ref.current!;
    const line = pane.children[key] as HTMLElement | undefined;
    if (!line) return;
    const room = Math.max(pane.clientHeight - line.offsetHeight, 1);
    const position = (line.offsetTop - pane.scrollTop) / room;
    if (position < 0.1 || position > 0.6) pane.scrollTop = line.offsetTop - room / 3;
  }, [run, k]);
  return (
    <div ref={ref} class="cl-code cl-source" role="group" aria-label={label} tabindex={0}>
      {plain?.map((line, row) =>
        notes.has(row) || prints.has(row) ? (
          <Line
            run={run}
            row={row}
            note={notes.get(row)}
            isKey={row === key}
            output={prints.get(row)}
          />
        ) : (
          line
        ),
      )}
    </div>
  );
}

/** Return the consecutive rows around `key` that say the most about a step. */
function chooseRows(code: CodeRow[], notes: Map<number, Chip[]>, key: number) {
  const isInside = (row: number) => code[row] && !BOUNDARY.test(code[row][1]);
  const isCase = (row: number) => /^\s*case /.test(code[row][1]);
  const score = (rows: number[]) =>
    rows.filter((row) => notes.has(row)).length +
    rows.filter((row) => notes.get(row)?.length).length;
  let best = [key];
  for (let first = key; first > key - STRIP_LINES && isInside(first) && notes.has(first); first--) {
    const rows = [first];
    for (let row = first + 1; row < first + STRIP_LINES && isInside(row) && !isCase(row); row++)
      rows.push(row);
    if (rows.includes(key) && (first === key || score(rows) > score(best))) best = rows;
  }
  const above = best[0] - 1;
  return best.length < STRIP_LINES && /^\s*def /.test(code[above]?.[1]) ? [above, ...best] : best;
}

/** The strip under a figure's picture. `line` is text in the line to show, if it ran. */
export function CodeStrip({ run, k, line = "" }: { run: Run; k: number; line?: string }) {
  const { ref, width } = useSize();
  const step = run.steps[k - 1];
  const notes = getNotes(run, k);
  const key = [step?.line, ...notes.keys()].find((row) => run.code?.[row!]?.[1].includes(line));
  const keyRow = key ?? step?.line ?? -1;
  const rows = keyRow < 0 ? [] : chooseRows(run.code!, notes, keyRow);

  // The height is fixed, so drop lines until the rest fit.
  const layout = useMemo(() => ({}), [run, k, line, width]);
  const [overflow, setOverflow] = useState({ layout, count: 0 });
  const count = overflow.layout === layout ? overflow.count : 0;
  for (let i = 0; i < count; i++) rows.splice(rows.at(-1) === keyRow ? 0 : -1, 1);
  useLayoutEffect(() => {
    const strip = ref.current!;
    if (rows.length > 1 && strip.scrollHeight > strip.clientHeight)
      setOverflow({ layout, count: count + 1 });
    strip.scrollTop = strip.scrollHeight; // If even one line is too long, keep its values in view.
  }, [layout, count]);

  const margin = Math.min(...rows.map((row) => getIndent(run.code![row][1])));
  return (
    <div ref={ref} class="cl-code cl-excerpt" role="group" aria-label="Code that ran">
      {rows.map((row) => (
        <Line run={run} row={row} note={notes.get(row)} margin={margin} />
      ))}
      {!rows.length && REMARKS[step?.kind] && <p>{REMARKS[step.kind]}</p>}
    </div>
  );
}
