/* The history strip: a table of ballots or of aligned logs, with the latest part in view. */

import { attrs, h } from "../../../shared/dom.js";
import { clamp } from "../../../shared/values.js";
import { chipsHtml, chipsText } from "../../chips.js";
import styles from "./history.css";

const HEADING_WIDTH = 116; // in pixels, including the strip's padding
const [MIN_ENTRY_WIDTH, MAX_ENTRY_WIDTH] = [27, 120];
const MAX_ENTRIES = 16; // as in history.py

/** @param {Stage} stage */
export function createOverlay(stage) {
  const table = h("div.cl-history", attrs({ role: "table" }));
  const el = h("div", h("style", styles), table);
  /** @type {HistoryPart} */
  let data;
  let columnCount = 0;
  let isAbridged = false; // whether entries show only their first part, such as the term
  let renderedKey = "";

  /** Choose how many entries to show. Abridge them if that lets all fit, or if very few would. */
  function fitEntries() {
    const entries = data.changes.filter(([, , column]) => column > 0);
    const texts = new Set(entries.map(([, , , chips]) => chipsText(chips)));
    const widest = Math.max(0, ...[...texts].map((text) => stage.ruler.width(text, 13, 600) + 18));
    const width = clamp(widest, 2 * MIN_ENTRY_WIDTH, MAX_ENTRY_WIDTH);
    const space = (stage.dom.overlays.clientWidth || stage.width) - HEADING_WIDTH;
    const longest = entries.reduce((most, [, , column]) => Math.max(most, column), 3);
    const fitting = clamp(Math.floor(space / width), 2, MAX_ENTRIES);
    const fittingAbridged = clamp(Math.floor(space / MIN_ENTRY_WIDTH), 2, MAX_ENTRIES);
    isAbridged = fitting < longest && (longest <= fittingAbridged || fitting < 3);
    columnCount = Math.min(longest, isAbridged ? fittingAbridged : fitting);
    return `${width}px`;
  }
  function layout() {
    if (!stage.run.history) return;
    data = stage.run.history;
    if (data.columns) [columnCount, isAbridged] = [data.columns.length - 1, false];
    table.style.setProperty("--width", data.columns ? "128px" : fitEntries());
    table.style.setProperty("--columns", columnCount - 1);
    table.setAttribute("aria-label", data.columns ? "Ballots" : "Logs");
    renderedKey = "";
  }

  /**
   * @param {HistoryPart["changes"][0] | undefined} change
   * @param {number} k
   */
  function createCell(change, k) {
    if (!change) return h("div", attrs({ role: "cell" }));
    const [step, , column, chips, isTentative] = change;
    const title = chipsText(chips) + (isTentative ? ", not known here to be committed" : "");
    const classes = `${isTentative ? ".tentative" : ""}${k && step === k ? ".new" : ""}`;
    const shown = chips.map((chip) => (isAbridged && Array.isArray(chip) ? chip[0] : chip));
    const role = column ? "cell" : "rowheader";
    return h(`div${classes}`, attrs({ role, title }), chipsHtml(stage.run, shown));
  }
  /** @param {number} k */
  function step(k) {
    const past = data.changes.filter(([step]) => step <= k);
    const key = `${past.length} ${past.some(([step]) => step === k)}`;
    if (key === renderedKey) return;
    renderedKey = key;
    /** @type {HistoryPart["changes"][]} */
    const rows = [];
    for (const change of past) (rows[change[1]] ??= [])[change[2]] = change;
    const visible = rows.filter(Boolean).slice(-data.lines);
    const ends = visible.map((row) => row.findLastIndex((change) => change?.[3].length));
    const offset = Math.max(columnCount, ...ends) - columnCount;
    const columns = Array.from({ length: columnCount + 1 }, (_, j) => j && j + offset);
    const headings = data.columns ?? columns.map((index) => index || "log");
    /** @param {Element[]} cells */
    const createRow = (cells) => h("div", attrs({ role: "row" }), cells);
    table.style.setProperty("--lines", data.lines);
    table.replaceChildren(
      createRow(
        headings.map((text) => h("div", attrs({ role: text ? "columnheader" : "cell" }), text)),
      ),
      ...visible.map((row) => createRow(columns.map((column) => createCell(row[column], k)))),
    );
  }
  return { el, layout, step };
}
