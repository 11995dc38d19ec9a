/*
 * Shows Jupyter's dialogs, such as File Save Error, in front of ours.
 *
 * They are ordinary children of the body, so a modal dialog covers them and makes them inert. Only
 * a later modal dialog can come in front, so each of them is moved into one.
 */

const LAYER_STYLE =
  "width: 100%; height: 100%; max-width: none; max-height: none; padding: 0; border: 0; background: none";

export const isInJupyterDialog = (target: EventTarget | null) =>
  target instanceof Element && !!target.closest(".jp-Dialog");

/** Put Jupyter's dialog in a modal one until Jupyter removes it. The focus then goes back. */
function raise(dialog: Element) {
  const layer = document.createElement("dialog");
  layer.style.cssText = LAYER_STYLE; // It may outlast the widget's style sheet.
  dialog.replaceWith(layer);
  layer.append(dialog);
  layer.showModal();
  layer.focus(); // Jupyter moves a focus that is outside its dialog to the default button.
  new MutationObserver(() => layer.close()).observe(layer, { childList: true });
  // If the browser closes the layer by itself, Jupyter still needs its answer.
  layer.addEventListener("close", () => layer.replaceWith(...layer.children));
  layer.addEventListener("keydown", (event) => event.stopPropagation()); // It isn't for our dialog.
}

/** Raise each dialog that Jupyter opens. Return a function that stops. */
export function raiseJupyterDialogs() {
  const raiseAll = () => document.querySelectorAll("body > .jp-Dialog").forEach(raise);
  const observer = new MutationObserver(raiseAll);
  observer.observe(document.body, { childList: true });
  return () => observer.disconnect();
}
