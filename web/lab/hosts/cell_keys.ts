/*
 * Keeps what a reader types in a widget from running Jupyter's commands, such as "dd".
 *
 * Those bindings match whatever has the focus, even if an ancestor suppresses shortcuts. Stopping
 * the event is enough for JupyterLab, but Notebook handles it before the widget does. Both leave a
 * key alone if the focused element itself suppresses shortcuts, so it does, for that key only.
 */

import { findFocused, NO_SCROLL, SUPPRESS_SHORTCUTS } from "../ui/hooks.ts";

const [SUPPRESS] = Object.keys(SUPPRESS_SHORTCUTS);
/** A character, the start of one, or an arrow that would collapse or expand a heading. */
const TYPING_KEYS = /^(.|Dead|Process|ArrowLeft|ArrowRight)$/u;
/** Merge, split and move cells, and collapse headings. */
const CELL_KEYS_WITH_CTRL_SHIFT = /^([mM_-]|Arrow\w+)$/;

/** The keys that run a cell, save, or move up or down to another cell aren't among these. */
function isCellKey({ key, ctrlKey, metaKey, shiftKey, altKey }: KeyboardEvent) {
  if (metaKey || altKey) return false;
  if (!ctrlKey) return TYPING_KEYS.test(key);
  return key === "Backspace" || (shiftKey && CELL_KEYS_WITH_CTRL_SHIFT.test(key));
}

/** Guard the keys that are pressed within an element, or after a click in it. Return a function that stops. */
export function guardCellKeys(getContainer: () => HTMLElement | null) {
  let marked: Element | undefined;
  function onKeyDown(event: KeyboardEvent) {
    marked?.removeAttribute(SUPPRESS);
    marked = undefined;
    const target = event.target as HTMLElement;
    if (!isCellKey(event) || !getContainer()?.contains(target)) return;
    // Jupyter leaves an editor's keys alone, and CodeMirror redraws if its attributes change.
    if (target.isContentEditable || target.hasAttribute(SUPPRESS)) return;
    marked = target;
    marked.setAttribute(SUPPRESS, "");
  }
  /**
   * Let the container take the focus that the cell would get: from a control that is removed, or
   * from a press on a slider's track or, in Safari, on a button.
   */
  function catchFocus({ target }: Event) {
    const container = getContainer();
    if (!container?.closest(".jp-Cell") || !container.contains(target as Node)) return;
    container.tabIndex = -1;
    container.style.outline = "none";
  }
  /** Give the keys back. Jupyter doesn't focus a cell that already has the focus inside it. */
  function focusCell() {
    findFocused(getContainer())?.closest<HTMLElement>(".jp-Cell")?.focus(NO_SCROLL);
  }
  function leaveOnPrompt({ target }: Event) {
    if ((target as Element).closest(".jp-InputPrompt")) focusCell();
  }
  function leaveOnEscape({ key, defaultPrevented }: KeyboardEvent) {
    if (key === "Escape" && !defaultPrevented) focusCell();
  }
  const listeners = new AbortController();
  const options = { capture: true, signal: listeners.signal };
  addEventListener("keydown", onKeyDown, options);
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, catchFocus, options);
  addEventListener("pointerdown", leaveOnPrompt, options);
  addEventListener("keydown", leaveOnEscape, { ...options, capture: false }); // after the widget
  return () => listeners.abort();
}
