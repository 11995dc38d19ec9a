/* The entries of replicated logs, aligned by index. */

import { findSlot } from "../../scene/chips.ts";
import type { Focus, LogChange } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { enclose, type Box } from "../boxes.ts";
import { attrs, g, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";

type TableContext = Pick<Context, "run" | "ruler">;

/** In pixels. `pitch` is the width of a column, and `height` that of an entry. */
interface Grid {
  left: number;
  top: number;
  columns: number;
  pitch: number;
  height: number;
  getRowY(node: number): number;
}

const isSnapshot = (change?: LogChange) => change?.[4] === "snapshot" && !change[3];

/** Create a table that shows the latest entries. */
export function createTable(context: TableContext, grid: Grid) {
  const { servers, words, changes } = context.run.logs!;
  const { left, top, columns, pitch, height, getRowY } = grid;

  /** Return the first index in view after step k. */
  const findFirst = (k: number) =>
    changes.reduce((most, [step, , i]) => (step <= k ? Math.max(most, i - columns + 1) : most), 1);
  const getCell = (node: number, column: number): Box => ({
    x: left + (column + 0.5) * pitch,
    y: getRowY(node),
    width: pitch - (pitch < 30 ? 2 : 7),
    height: height,
  });

  /** Draw the entries after step k, and outline those that are named. */
  function draw(k: number, named: Focus["fields"] = []) {
    const first = findFirst(k);
    const entries = new Map<string, LogChange>();
    for (const change of changes)
      if (change[0] <= k) entries.set(`${change[1]} ${change[2]}`, change);
    return Array.from({ length: columns }, (_, column) => {
      const index = first + column;
      const heading = column || pitch < 56 ? index : `${words[0]} ${index}`;
      const cells = servers.map((node) => {
        const isNamed = named.some(([i, name]) => i === node && name === `log[${index}]`);
        const [change, next] = [index, index + 1].map((i) => entries.get(`${node} ${i}`));
        if (!isSnapshot(change)) return drawEntry(context, getCell(node, column), change, isNamed);
        // One bar covers all the entries that a snapshot has replaced.
        const bar = enclose([getCell(node, 0), getCell(node, column)]);
        return !isSnapshot(next) && drawEntry(context, bar, change, isNamed);
      });
      const isNumbered = pitch > 19 || index < 10 || index % 2;
      return g(
        isNumbered && s("text.index", attrs({ x: getCell(0, column).x, y: top - 8 }), heading),
        cells,
      );
    });
  }

  return {
    draw,
    getCell(node: number, index: number, k: number) {
      const column = index - findFirst(k);
      return column >= 0 && column < columns ? getCell(node, column) : undefined;
    },
  };
}

/** Draw an entry, or the empty place for one. A narrow entry shows only its term. */
function drawEntry(
  { run, ruler }: TableContext,
  box: Box,
  change: LogChange | undefined,
  isNamed: boolean,
) {
  const [, node = 0, index, stamp = "", command, isCommitted] = change ?? [];
  const { width, height } = box;
  const hasEntry = command !== undefined;
  const size = width < 56 ? 12 : 13;
  const isNarrow = width < 42 && ruler.width(command ?? "", size, 650) > width - 3;
  const brief = stamp && width < 22 ? stamp.replace(/^T/, "") : stamp;
  const lines = isNarrow ? [brief] : [brief, ruler.truncate(command ?? "", width - 3, size, 650)];
  const shown = lines.filter(Boolean);
  const description = `${stamp} ${command}, ${isCommitted ? "committed" : "not known to be committed"}`;
  return g(
    attrs({
      class: classes("entry", !hasEntry && "empty", isCommitted && "committed", isNamed && "named"),
      "data-slot": hasEntry ? findSlot(run, [stamp, command]) : null,
      "font-size": size,
      transform: translate(box.x, box.y),
    }),
    hasEntry &&
      attrs({ role: "img", "aria-label": `${run.names[node]}, index ${index}: ${description}` }),
    s("rect", attrs({ x: -width / 2, y: -height / 2, width, height, rx: Math.min(6, width / 4) })),
    shown.map((line, row) =>
      s(
        row === 0 && stamp ? "text.stamp" : "text",
        attrs({ y: 4.5 + 16 * row - 8 * (shown.length - 1) }),
        line,
      ),
    ),
  );
}
