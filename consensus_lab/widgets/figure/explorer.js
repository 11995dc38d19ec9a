/* Explore: moves a pane's stage into a dialog that fills the window, with all of its controls. */

import { attrs, h, NO_SCROLL, SUPPRESS_SHORTCUTS } from "../shared/dom.js";
import { icon } from "../shared/glyphs.js";

/** @typedef {import("./pane.js").Pane} Pane */

const MIN_VIEW_HEIGHT = 280; // pixels

/**
 * Sphinx cancels an Escape that reaches the document, which would keep the dialog open.
 *
 * @param {KeyboardEvent} event
 */
const keepEscape = (event) => event.key === "Escape" && event.stopPropagation();

/**
 * @param {Pane[]} panes
 * @param {{ onopen: (pane: Pane) => void, onclose: () => void }} listeners
 */
export function createExplorer(panes, { onopen, onclose }) {
  const tabs = panes.map((pane) => {
    const tab = h("button", pane.stage.entry().title);
    tab.addEventListener("click", () => open(pane));
    return tab;
  });
  const close = h("button.cl-leave", icon("back"), "Back to the text", h("kbd", "Esc"));
  const el = h(
    "dialog.cl-explorer",
    attrs({ "aria-label": "Explore this run", ...SUPPRESS_SHORTCUTS }),
    h("div.cl-explorer-bar", close, panes.length > 1 && tabs),
  );
  /** @type {Pane | null} */
  let current = null;

  /** @param {Pane} pane */
  function open(pane) {
    const { host, stage } = pane;
    restore();
    current = pane;
    onopen(pane);
    tabs.forEach((tab, i) => tab.setAttribute("aria-pressed", panes[i] === pane));
    pane.el.style.height = `${pane.el.offsetHeight}px`; // keep the text behind the dialog in place
    host.classList.remove("cl-compact");
    el.append(host);
    if (!el.open) el.showModal();
    document.documentElement.addEventListener("keydown", keepEscape);
    stage.maxViewHeight = Infinity;
    observer.observe(stage.picture.el.parentElement);
    stage.width = host.clientWidth;
    stage.frame.invalidate();
    stage.setFolded(false);
    stage.box.focus(NO_SCROLL);
  }
  /* In a wide window, the views get the height that the controls and tables leave. */
  function fitViews() {
    if (!current) return;
    const { stage } = current;
    const cell = stage.picture.el.parentElement;
    const isConstrained = getComputedStyle(cell).overflowY === "auto";
    const { outcomes } = stage.verdicts;
    const taken = getComputedStyle(outcomes).position === "static" ? outcomes.offsetHeight : 0;
    const free = cell.clientHeight - taken - 1;
    const height = isConstrained ? Math.max(MIN_VIEW_HEIGHT, free) : Infinity;
    if (height === stage.maxViewHeight) return;
    stage.maxViewHeight = height;
    stage.maxDiagramHeight = isConstrained ? stage.diagram.el.clientHeight - 1 : undefined;
    stage.layout();
  }
  const observer = new ResizeObserver(() => requestAnimationFrame(fitViews));
  function restore() {
    if (!current) return;
    const { host, stage } = current;
    stage.player.pause();
    stage.select(null);
    stage.maxDiagramHeight = undefined;
    if (!stage.moves.isFolded()) stage.moves.toggle();
    host.classList.add("cl-compact");
    current.el.firstChild.after(host);
    observer.disconnect();
    current = null;
  }
  close.addEventListener("click", () => el.close());
  el.addEventListener("close", () => {
    document.documentElement.removeEventListener("keydown", keepEscape);
    restore();
    onclose();
    for (const pane of panes) pane.el.style.height = "";
  });
  return { el, open, isOpen: () => current !== null };
}
