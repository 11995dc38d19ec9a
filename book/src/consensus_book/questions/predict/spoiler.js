/* Hides output that would give away the answer to a question. */

import { attrs, h } from "#widgets/shared/dom.js";

/**
 * Hide the next cell output until `reveal()` is called or the reader asks to see it. Nothing is
 * hidden in a notebook, or when the URL links to a run.
 * @param {HTMLElement} element
 * @param {string} [message]
 */
export function hideNextOutput(element, message = "Make your prediction to reveal this. ") {
  const article = element.closest(".bd-article");
  const outputs = [...(article?.querySelectorAll(".cell_output") ?? [])];
  const next = outputs[outputs.findIndex((output) => output.contains(element)) + 1];
  if (!next || location.hash.includes("=")) return { reveal() {} };
  const button = h("button.cl-open", attrs({ type: "button" }), "Show it anyway");
  const note = h("p.cl-spoiler-notice", message, button);
  const reveal = () => {
    note.remove();
    next.classList.remove("cl-spoiler");
  };
  button.addEventListener("click", reveal);
  next.classList.add("cl-spoiler");
  next.before(note);
  return { reveal };
}
