/* Mounting and teardown helpers for the widgets other than the stage. */

import { attrs, h } from "./dom.js";

/**
 * Call `build(lifecycle, ...modules)` once the modules have loaded. It must return an object with
 * a `destroy` method. Async code should check `lifecycle.destroyed` after each await.
 *
 * @param {Element} element
 * @param {{ name: string, classes: string[], modules: any[] }} about
 * @param {(lifecycle: { destroyed: boolean }, ...modules: any[]) => any} build
 */
export function mountWhenLoaded(element, { name, classes, modules }, build) {
  const fallback = [...element.childNodes];
  const lifecycle = { destroyed: false };
  /** @type {any} */
  let widget = null;
  const ready = Promise.all(modules)
    .then((loaded) => {
      if (!lifecycle.destroyed) widget = build(lifecycle, ...loaded);
    })
    .catch((error) => console.error(`The ${name} failed to start:`, error));
  return {
    ready,
    get widget() {
      return widget;
    },
    destroy() {
      lifecycle.destroyed = true;
      widget?.destroy();
      element.classList.remove(...classes);
      element.replaceChildren(...fallback);
    },
  };
}

/**
 * Replace an element's static fallback with the widget's content.
 *
 * @param {Element} element
 * @param {string[]} classes
 * @param {any} content an element, or several
 */
export function attachWidget(element, classes, content) {
  element.classList.add(...classes);
  element.replaceChildren(...[content].flat());
}

/**
 * Mark a button as busy while its request is pending.
 *
 * @param {Element | null} button
 * @param {boolean} isBusy
 */
export function setBusy(button, isBusy) {
  if (isBusy) button?.setAttribute("aria-busy", "true");
  else button?.removeAttribute("aria-busy");
}

/* Return false if the user prefers reduced motion. */
export const isMotionAllowed = () => !matchMedia("(prefers-reduced-motion: reduce)").matches;

/**
 * Return the message to show when an action needs Python and it is unavailable.
 *
 * @type {(purpose: string, advice?: string) => string}
 */
export const noPythonMessage = (purpose, advice = "Open the chapter in a notebook.") =>
  `Python isn't available here to ${purpose}. ${advice}`;

/**
 * Save text as a file on the reader's device.
 *
 * @param {string} name
 * @param {string} type a MIME type
 * @param {string} text
 */
export function download(name, type, text) {
  const href = URL.createObjectURL(new Blob([text], { type }));
  h("a", attrs({ href, download: name })).click();
  setTimeout(() => URL.revokeObjectURL(href), 1000);
}
