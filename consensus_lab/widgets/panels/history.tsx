/* The history strip: a table of ballots or of aligned logs, with the latest part in view. */

import { useMemo } from "preact/hooks";
import { chipsText } from "../scene/chips.ts";
import type { Run } from "../scene/run.ts";
import type { Ruler } from "../shared/text.ts";
import { clamp, classes } from "../shared/values.ts";
import { Chips } from "../ui/chips.tsx";
import { useSize } from "../ui/hooks.ts";
import { getRuler } from "./picture.tsx";

type Table = NonNullable<Run["history"]>;
type Change = Table["changes"][number];

const HEADING_WIDTH = 116; // in pixels, including the strip's padding
const [MIN_ENTRY_WIDTH, MAX_ENTRY_WIDTH] = [27, 120];
const MAX_ENTRIES = 16; // as in log_table.py

/** Return the strip's height in pixels, as in history.css. */
export const getHistoryHeight = ({ history }: Run) => (history ? 33 + 26 * history.lines : 0);

/** Choose how many columns to show. Abridge log entries if that lets all fit, or if few would. */
function fitColumns({ columns, changes }: Table, stripWidth: number, ruler: Ruler | null) {
  if (columns) return { width: 128, count: columns.length - 1, isAbridged: false };
  const entries = changes.filter(([, , column]) => column > 0);
  const texts = [...new Set(entries.map(([, , , chips]) => chipsText(chips)))];
  const widest = Math.max(0, ...texts.map((text) => (ruler?.width(text, 13, 600) ?? 0) + 18));
  const width = clamp(widest, 2 * MIN_ENTRY_WIDTH, MAX_ENTRY_WIDTH);
  const longest = entries.reduce((most, [, , column]) => Math.max(most, column), 3);
  const [full, abridged] = [width, MIN_ENTRY_WIDTH].map((width) =>
    clamp(Math.floor((stripWidth - HEADING_WIDTH) / width), 2, MAX_ENTRIES),
  );
  const isAbridged = full < longest && (longest <= abridged || full < 3);
  return { width, count: Math.min(longest, isAbridged ? abridged : full), isAbridged };
}

/** The table after step k. The run must have a history. */
export function History({ run, k }: { run: Run; k: number }) {
  const { ref, ...size } = useSize();
  const table = run.history!;
  const { width, count, isAbridged } = useMemo(
    () => fitColumns(table, size.width, ref.current && getRuler(ref.current)),
    [table, size.width],
  );
  const rows: Change[][] = [];
  for (const change of table.changes)
    if (change[0] <= k) (rows[change[1]] ??= [])[change[2]] = change;
  const visible = rows.filter(Boolean).slice(-table.lines);
  const ends = visible.map((row) => row.findLastIndex((change) => change?.[3].length));
  const offset = Math.max(count, ...ends) - count;
  const columns = Array.from({ length: count + 1 }, (_, j) => j && j + offset);

  function renderCell(change?: Change) {
    if (!change) return <div role="cell" />;
    const [step, , column, chips, isTentative] = change;
    const shown = chips.map((chip) => (isAbridged && Array.isArray(chip) ? chip[0] : chip));
    return (
      <div
        role={(column ? "cell" : "rowheader") as "cell"}
        class={classes(isTentative && "tentative", k > 0 && step === k && "new")}
        title={chipsText(chips) + (isTentative ? ", not known here to be committed" : "")}
      >
        <Chips run={run} chips={shown} />
      </div>
    );
  }

  return (
    <div ref={ref} class="cl-history-strip">
      <div
        class="cl-history"
        role="table"
        aria-label={table.columns ? "Ballots" : "Logs"}
        style={{ "--width": `${width}px`, "--columns": count - 1, "--lines": table.lines }}
      >
        <div role="row">
          {(table.columns ?? columns.map((index) => index || "log")).map((text) =>
            text ? <div role="columnheader">{text}</div> : <div role="cell" />,
          )}
        </div>
        {visible.map((row) => (
          <div role="row">{columns.map((column) => renderCell(row[column]))}</div>
        ))}
      </div>
    </div>
  );
}
