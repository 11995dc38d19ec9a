/* The history strip: a table of the latest ballots. */

import type { Run } from "../scene/run.ts";
import { Chips } from "../ui/chips.tsx";

type Change = NonNullable<Run["history"]>["changes"][number];

/** Return the strip's height in pixels, as in history.css. */
export const getHistoryHeight = ({ history }: Run) => (history ? 33 + 26 * history.lines : 0);

/** The table after step k. The run must have a history. */
export function History({ run, k }: { run: Run; k: number }) {
  const { columns, changes, lines } = run.history!;
  const rows: Change[][] = [];
  for (const change of changes) if (change[0] <= k) (rows[change[1]] ??= [])[change[2]] = change;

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
        style={{ "--columns": columns.length - 2, "--lines": lines }}
      >
        <div role="row">
          {columns.map((text) => (
            <div role="columnheader">{text}</div>
          ))}
        </div>
        {rows
          .filter(Boolean)
          .slice(-lines)
          .map((row) => (
            <div role="row">{columns.map((_, column) => renderCell(row[column]))}</div>
          ))}
      </div>
    </div>
  );
}
