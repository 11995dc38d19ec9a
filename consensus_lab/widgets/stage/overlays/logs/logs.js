/*
 * The replicated log overlay: a table of each server's term, role, entries and state machine, plus
 * badges on the ring and client calls in the diagram.
 */

import { attrs, h, path, updateAttribute, s } from "../../../shared/dom.js";
import { crossPath, isStriped, swatch } from "../../../shared/glyphs.js";
import { clamp } from "../../../shared/values.js";
import { callItems } from "./calls.js";
import styles from "./logs.css";
import { CROWN, createMarks } from "./marks.js";
import { entryAt, expandVersions } from "./versions.js";

/** @typedef {import("./versions.js").Log} Log */

/** @typedef {{ el: HTMLElement, renderedKey: string | null }} Cell */
/**
 * @typedef {{
 *   i: number,
 *   el: Element,
 *   head: Element,
 *   machine: Element,
 *   cells: Cell[],
 *   renderedKey: string | null,
 * }} ChartRow
 */

/** @param {Stage} stage */
export function createOverlay(stage) {
  const chart = h("div.cl-logs", attrs({ role: "table", "aria-label": "Server logs" }));
  const el = h("div", h("style", styles), chart);
  /** @type {Run} */
  let run;
  /** @type {LogsPart} */
  let data;
  /** @type {Log[]} */
  let logs = [];
  /** @type {number[]} */
  let lastIndexes = [];
  let columns = 1;
  /** @type {ChartRow[]} */
  let rows = [];
  /** @type {Element[]} */
  let heads = [];
  /** @type {() => void} */
  let showMarks;

  /** @param {number | undefined} row */
  const tag = (row) => run.tag(row) ?? "";
  /** @param {number | undefined} row */
  const owner = (row) => run.owner(row);
  /** @param {string | null} value */
  const isHatched = (value) => isStriped(run.slot(value));
  /**
   * @param {number} k
   * @param {number} i
   */
  const view = (k, i) => run.states[k][i];
  /**
   * @param {number} k
   * @param {number} i
   */
  const getLog = (k, i) => logs[view(k, i).log ?? 0];

  /* -- table rows -- */
  /** @type {Record<string, string>} */
  const statusLabels = {
    known: "committed",
    remote: "committed, but this server doesn't know yet",
    open: "not committed",
    lost: "lost",
    compacted: "in the snapshot",
  };
  /**
   * @param {number | "compacted"} id
   * @param {number} index
   * @param {number} k
   * @param {number} i
   */
  function getStatus(id, index, k, i) {
    if (id === "compacted") return "compacted";
    if (index <= (view(k, i).commit ?? 0) || getLog(k, i).known.includes(index)) return "known";
    return data.committed.some(
      ([entryIndex, entryId, step]) => entryIndex === index && entryId === id && step <= k,
    )
      ? "remote"
      : "open";
  }
  /**
   * @param {Cell} cell
   * @param {number} i
   * @param {number} index
   * @param {number} k
   * @param {boolean} isCrashed
   */
  function showCell(cell, i, index, k, isCrashed) {
    const current = entryAt(getLog(k, i), index);
    const before = k ? entryAt(getLog(k - 1, i), index) : current;
    const lost = data.lost
      .filter(([step, node, entryIndex]) => node === i && entryIndex === index && step <= k)
      .at(-1);
    const id = current ?? lost?.[3] ?? null;
    const status = id === null ? "" : current === null ? "lost" : getStatus(current, index, k, i);
    const isNew = current !== null && current !== "compacted" && current !== before && k > 0;
    const key = `${id} ${status} ${isNew} ${lost} ${isCrashed}`;
    if (cell.renderedKey === key) return;
    cell.renderedKey = key;
    cell.el.className = `e ${status}${isNew ? " fresh" : ""}${lost?.[4] ? " violated" : ""}${isCrashed && status ? " crashed" : ""}`;
    cell.el.title = "";
    if (id === null || id === "compacted")
      return cell.el.replaceChildren(h("span.vh", id ? statusLabels.compacted : "empty"));
    const [term, text, value] = data.entries[id];
    const overwritten = lost && current !== null && lost[3] !== current && data.entries[lost[3]];
    const label = `${tag(term)} ${text}: ${statusLabels[status]}${overwritten ? `; overwrote ${tag(overwritten[0])} ${overwritten[1]}` : ""}`;
    updateAttribute(cell.el, "data-owner", owner(term));
    cell.el.title = label;
    const chip = tag(term) ? [h("span.t", attrs({ "aria-hidden": true }), tag(term))] : [];
    cell.el.replaceChildren(
      ...chip,
      ...(isHatched(value) ? [swatch(run.slot(value))] : []),
      h("span.tx", attrs({ "aria-hidden": true }), text),
      h("span.vh", label),
      ...(overwritten
        ? [
            s(
              "svg.overwritten",
              attrs({ viewBox: "-4 -4 8 8", "aria-hidden": true }),
              path("", crossPath(3)),
            ),
          ]
        : []),
    );
  }
  /**
   * @param {ChartRow} row
   * @param {number} k
   * @param {number} start
   */
  function showRow(row, k, start) {
    const { i, head, machine, cells } = row;
    const current = view(k, i);
    const isCrashed = current.state === "crashed";
    const key = JSON.stringify([current.term, current.status, current.machine]);
    const { machine: state = "" } = current;
    cells.forEach((cell, j) => showCell(cell, i, start + j, k, isCrashed));
    if (row.renderedKey === key) return;
    row.renderedKey = key;
    head.className = `server${isCrashed ? " crashed" : ""}`;
    machine.className = `machine${isCrashed ? " crashed" : ""}`;
    const badge = h(
      "span.cl-badge",
      attrs({ "data-owner": owner(current.term) }),
      tag(current.term) || "–",
    );
    const role = h("span.role", attrs({ title: current.status }), current.status);
    head.replaceChildren(
      h("b", attrs({ title: run.names[i] }), run.names[i]),
      badge,
      role,
      h("span.inline", state),
    );
    machine.textContent = state;
  }
  /**
   * @param {boolean} isNarrow
   * @param {number} width
   * @param {number} [headerWidth]
   */
  function build(isNarrow, width, headerWidth) {
    const hasMachineState = data.servers.some(
      (i) => ![undefined, "empty"].includes(run.states[run.N][i].machine),
    );
    const { width: measure } = stage.ruler;
    /** @param {LogsPart["entries"][0]} options */
    const entryWidth = ([term, text, value]) =>
      measure(tag(term), 12, 700) + measure(text, 12) + (isHatched(value) ? 40 : 23);
    const fullWidth = Math.ceil(Math.max(44, ...data.entries.map(entryWidth)));
    const space = width - (headerWidth ?? (isNarrow ? 30 : hasMachineState ? 330 : 210));
    /** @param {number} entryWidth */
    const countColumns = (entryWidth) => Math.floor(space / (entryWidth + (isNarrow ? 3 : 4)));
    const longest = Math.max(...lastIndexes, clamp(countColumns(fullWidth), 1, 4)); // pad short logs
    const preferredWidth = Math.min(
      fullWidth,
      Math.max(isNarrow ? 66 : 116, Math.floor(space / longest) - 4),
    );
    // Truncate commands before hiding entries. If even the terms don't fit, show only the latest.
    const narrowest = 1 + Math.max(...data.entries.map(([term]) => measure(tag(term), 12, 700)));
    const showsAll = longest <= countColumns(narrowest);
    const cell = showsAll
      ? Math.min(preferredWidth, Math.floor(space / longest) - 4)
      : preferredWidth;
    columns = showsAll ? longest : Math.max(3, Math.min(longest, countColumns(cell)));
    const termsOnly = cell < Math.min(preferredWidth, 60);
    chart.classList.toggle("terms", termsOnly);
    chart.classList.toggle("tall", isNarrow && !termsOnly && fullWidth > cell); // two-line cells
    chart.style.setProperty("--m", columns);
    chart.style.setProperty("--w", `${cell}px`);
    heads = Array.from({ length: columns }, () => h("div.index", attrs({ role: "columnheader" })));
    rows = data.servers.map((i) => {
      const head = h("div.server", attrs({ role: "rowheader", "data-at": i }));
      const machine = h("div.machine", attrs({ role: "cell" }));
      const cells = heads.map(() => ({ el: h("div", attrs({ role: "cell" })), renderedKey: null }));
      return {
        i,
        head,
        machine,
        cells,
        renderedKey: null,
        el: h(
          "div",
          attrs({ role: "row" }),
          head,
          cells.map((cell) => cell.el),
          machine,
        ),
      };
    });
    chart.classList.toggle("bare", !hasMachineState);
    chart.replaceChildren(
      h(
        "div",
        attrs({ role: "row" }),
        h("div.corner", attrs({ role: "columnheader" }), "Logs"),
        heads,
        h(
          "div.index.machine",
          attrs({ role: hasMachineState && "columnheader" }),
          hasMachineState ? "state machine" : "",
        ),
      ),
      ...rows.map((row) => row.el),
    );
  }

  /**
   * @param {RingLayers} ring
   * @param {boolean} isNarrow
   * @param {number} [headerWidth] overrides the width reserved for everything but the entries
   */
  function layout(ring, isNarrow, headerWidth) {
    run = stage.run;
    if (!run.logs) return;
    data = run.logs;
    logs = expandVersions(data.versions);
    lastIndexes = logs.map(({ first, ids }) => first + ids.length - 1);
    showMarks = createMarks(stage, data, logs, ring);
    chart.hidden = !data.servers.length;
    build(isNarrow, stage.dom.overlays.clientWidth || stage.width, headerWidth);
  }
  /** @param {number} k */
  function step(k) {
    const end = Math.max(columns, ...data.servers.map((i) => lastIndexes[view(k, i).log ?? 0]));
    const start = end - columns + 1;
    heads.forEach((head, j) => {
      head.textContent = `${start + j}`;
    });
    for (const row of rows) showRow(row, k, start);
    showMarks();
  }
  /** @param {LegendItem} item */
  function legendItems(item) {
    /**
     * @param {string} status
     * @param {string} text
     * @param {string} [brief]
     */
    const cell = (status, text, brief) =>
      item(
        h(`span.e.${status}`, attrs({ "data-owner": 0 }), h("span.t", tag(0)), h("span.tx", "x")),
        text,
        brief,
      );
    return [
      item(
        h("span.cl-badge", attrs({ "data-owner": 0 }), tag(0)),
        "a term, on servers, messages and entries",
      ),
      item(
        s(
          "svg",
          attrs({
            width: 18,
            height: 16,
            viewBox: "-9 -8 18 16",
            "aria-hidden": true,
            "data-owner": 0,
          }),
          path("crown", CROWN),
        ),
        "leader",
      ),
      cell("known", "committed, and this server knows", "committed"),
      cell("remote", "committed, but this server doesn't know yet", "committed, not known here"),
      cell("open", "not committed", "uncommitted"),
      cell("lost", "lost"),
    ];
  }
  /** @param {DiagramScales} scales */
  const items = (scales) => callItems(stage, data, scales);

  return { el, layout, step, legendItems, items };
}
