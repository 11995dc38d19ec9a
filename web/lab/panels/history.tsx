/* The history strip: a table of the latest ballots. */

import type { Run } from "../scene/run.ts";
import { Chips } from "../ui/chips.tsx";

type Change = NonNullable<Run["history"]>["changes"][number];

// In pixels, as in history.css.
const HEADER_HEIGHT = 33;
const ROW_HEIGHT = 26;

/** Return the strip's height in pixels. */
export const getHistoryHeight = ({ history }: Run) =>
  history ? HEADER_HEIGHT + ROW_HEIGHT * history.lines : 0;

/** Return the rows that exist after step k, with the latest change to each of their cells. */
function replayChanges(changes: Change[], k: number) {
  const rows: Change[][] = [];
  for (const change of changes) {
    const [step, row, column] = change;
    if (step > k) continue;
    rows[row] ??= [];
    rows[row][column] = change;
  }
  return rows.filter(Boolean);
}

/** The table after step k. The run must have a history. */
export function History({ run, k }: { run: Run; k: number }) {
  const { columns, changes, lines } = run.history!;
  const latestRows = replayChanges(changes, k).slice(-lines);
  const acceptorCount = columns.length - 2; // The others are the ballot and its outcome.

  function renderCell(change?: Change) {
    if (!change) return <div role="cell" />;
    const [step, , column, chips] = change;
    return (
      <div
        role={(column ? "cell" : "rowheader") as "cell"}
        class={k > 0 && step === k ? "new" : ""}
      >
        <Chips run={run} chips={chips} />
      </div>
    );
  }

  return (
    <div class="cl-history-strip">
      <div
        class="cl-history"
        role="table"
        aria-label="Ballots"
        style={{ "--columns": acceptorCount, "--lines": lines }}
      >
        <div role="row">
          {columns.map((text) => (
            <div role="columnheader">{text}</div>
          ))}
        </div>
        {latestRows.map((row) => (
          <div role="row">{columns.map((_, column) => renderCell(row[column]))}</div>
        ))}
      </div>
    </div>
  );
}
