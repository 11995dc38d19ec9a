/* What a widget needs to know about the notebook around it. */

const S_KEY_CODE = 83; // Unlike `key`, this is the same on a keyboard with another alphabet.

/**
 * Return whether this is VS Code, where all of a notebook's outputs share one frame. That frame is
 * taller than the notebook, so its size says nothing about what the reader can see.
 */
export const isVSCode = () => "vscodeThemeKind" in document.body.dataset;

/** Return the outermost widget around an element. */
export const findWidget = (element: Element) => element.closest(".cl-stage:not(.cl-stage *)")!;

/** Return whether a key is Ctrl+S or Cmd+S. */
export function isSaveKey({ keyCode, ctrlKey, metaKey, shiftKey, altKey }: KeyboardEvent) {
  return keyCode === S_KEY_CODE && ctrlKey !== metaKey && !shiftKey && !altKey;
}

/**
 * Keep a widget's own keys from the notebook. VS Code acts on every key that reaches it, even one
 * that has been handled, and takes Enter and plain letters for commands to the cell.
 */
export function stopWidgetKey(event: KeyboardEvent) {
  const { key, ctrlKey, metaKey, defaultPrevented } = event;
  const isCellCommand = key === "Enter" || !(ctrlKey || metaKey || key === "Escape");
  if (defaultPrevented || (isVSCode() && isCellCommand)) event.stopPropagation();
}
