/* The list of a run's events, virtualized for long runs. */

import { attrs, h } from "../shared/dom.js";
import { clamp } from "../shared/values.js";
import { icon, MARK_SHAPES, nodeIcon } from "../shared/glyphs.js";

const ROW_HEIGHT = 36; // long text wraps onto a second line
const TALL_ROW_HEIGHT = 46; // puts the effect below the text, if that is long or has letter spacing
const MAX_SHORT_TEXT = 36;
const MAX_UNVIRTUALIZED_ROWS = 300;
export const TEXT_UPDATE_INTERVAL_MS = 80; // throttles text changes during playback

/** @param {Stage} stage */
export function createEventList(stage) {
  /** @type {Map<number, any>} */
  const mountedRows = new Map();
  const rows = h("div.rows", attrs({ role: "presentation" }));
  const count = h("span.num");
  const list = h(
    "div.cl-list",
    attrs({
      id: `${stage.id}list`,
      role: "listbox",
      tabindex: 0,
      "aria-label": "Events of the run",
    }),
    rows,
  );
  const title = h("b", "Events");
  const fold = h(
    "button.cl-fold",
    attrs({ "aria-expanded": true, "aria-controls": list.id }),
    title,
    count,
    icon("right"),
  );
  const el = h("div.cl-events", attrs({ role: "group", "aria-label": "Events" }), fold, list);
  /** @type {Run} */
  let run;
  let rowHeight = ROW_HEIGHT;
  let first = 1;
  let last = 0;
  let height = 400;
  let top = 0;
  /** @type {number | null} */
  let scrollTarget = null;
  let lastScrollTime = 0;
  let scrollFrame = 0;

  function chooseRowHeight() {
    const isLong = run.steps.some(({ text }) => text.length > MAX_SHORT_TEXT);
    return isLong || getComputedStyle(list).letterSpacing !== "normal"
      ? TALL_ROW_HEIGHT
      : ROW_HEIGHT;
  }
  function load() {
    run = stage.run;
    rowHeight = chooseRowHeight();
    stage.box.classList.toggle("spaced", rowHeight === TALL_ROW_HEIGHT);
    first = 1;
    last = 0;
    scrollTarget = null;
    if (top) list.scrollTop = top = 0;
    mountedRows.clear();
    rows.replaceChildren();
    rows.style.height = `${run.N * rowHeight}px`;
    renderRows();
  }
  /** @param {number} k */
  function makeRow(k) {
    const { text, effect, mark, msg, node, kind, by } = run.steps[k - 1];
    const glyph = MARK_SHAPES[mark];
    const row = h(
      "div",
      attrs({
        role: "option",
        id: `${stage.id}e${k}`,
        "data-k": k,
        "data-m": msg,
        "aria-setsize": run.N,
        "aria-posinset": k,
        title: text,
      }),
      h("span.n", k),
      h("span.tx", text),
      h(
        "span.ef",
        glyph && nodeIcon(glyph, run.slot(run.states[k][node]?.value)),
        h("span", by === "reader" ? `you: ${effect || kind}` : effect),
      ),
    );
    row.style.top = `${(k - 1) * rowHeight}px`;
    mountedRows.set(k, row);
    paint(k);
    return row;
  }
  /** @param {number} k */
  function paint(k) {
    const row = mountedRows.get(k);
    const { mark, msg } = run.steps[k - 1] ?? {};
    if (!row) return;
    const major = mark && mark !== "vote" ? " major" : "";
    const hoverClass = msg === stage.hoveredMessage ? " hovered" : "";
    const causalClass = run.annotation?.needed?.includes(k) ? " causal" : "";
    row.className = `ev num${major}${hoverClass}${causalClass}${k > stage.k ? " future" : ""}`;
    row.setAttribute("aria-selected", k === stage.k);
  }
  function renderRows() {
    if (stage.isCompact()) return; // a figure hides the list
    const showAll = run.N <= MAX_UNVIRTUALIZED_ROWS;
    const a = showAll ? 1 : Math.max(1, Math.floor(top / rowHeight) - 8);
    const b = showAll ? run.N : Math.min(run.N, Math.ceil((top + height) / rowHeight) + 8);
    /** @type {any[]} */
    const before = [];
    /** @type {any[]} */
    const after = [];
    if (a === first && b === last) return;
    for (const [k, row] of mountedRows)
      if (k < a || k > b) {
        row.remove();
        mountedRows.delete(k);
      }
    for (let k = a; k <= b; k++)
      if (!mountedRows.has(k)) (k < first ? before : after).push(makeRow(k));
    rows.prepend(...before);
    rows.append(...after);
    first = a;
    last = b;
  }
  /**
   * @param {number} k
   * @param {number} previous
   */
  function updateText(k, previous) {
    count.textContent = `${k} of ${run.N}`;
    if (list.hidden) return;
    const y = (k - 1) * rowHeight;
    const max = Math.max(0, run.N * rowHeight + 8 - height);
    if (y < top + rowHeight || y > top + height - 3 * rowHeight)
      scrollTarget = clamp(Math.round((y - height * 0.45) / rowHeight) * rowHeight, 0, max);
    for (let j = Math.min(k, previous); j <= Math.max(k, previous); j++) paint(j);
    if (!stage.playing) flush();
    if (mountedRows.has(k)) list.setAttribute("aria-activedescendant", `${stage.id}e${k}`);
    else list.removeAttribute("aria-activedescendant");
  }
  function flush() {
    // During playback this runs at the start of a frame, while the layout is still clean.
    if (
      scrollTarget === null ||
      (stage.playing && performance.now() - lastScrollTime < 5 * TEXT_UPDATE_INTERVAL_MS)
    )
      return;
    lastScrollTime = performance.now();
    top = scrollTarget;
    scrollTarget = null;
    renderRows();
    // A manual step invalidates the layout, so scroll in the next frame to avoid a reflow.
    if (stage.playing) list.scrollTop = top;
    else
      scrollFrame = requestAnimationFrame(() => {
        list.scrollTop = top;
        scrollFrame = 0;
      });
  }
  const repaint = () => {
    for (const k of mountedRows.keys()) paint(k);
  };
  /** @param {boolean} folded */
  function setFolded(folded) {
    list.hidden = folded;
    fold.setAttribute("aria-expanded", !folded);
    if (!folded) {
      renderRows();
      repaint();
      updateText(stage.k, stage.k);
    }
  }
  const resizeObserver = new ResizeObserver(() => {
    if (!run) return;
    if (chooseRowHeight() !== rowHeight) load();
    if (!list.clientHeight) return;
    height = list.clientHeight;
    renderRows();
    updateText(stage.k, stage.k);
  });
  resizeObserver.observe(list);
  resizeObserver.observe(title); // detects changes in letter spacing
  list.addEventListener("scroll", () => {
    // Scroll events arrive a frame late, so one must not overwrite a newer, pending position.
    if (!scrollFrame) top = list.scrollTop;
    renderRows();
  });
  return {
    el,
    list,
    fold,
    load,
    updateText,
    flush,
    setFolded,
    repaint,
    destroy: () => resizeObserver.disconnect(),
  };
}
