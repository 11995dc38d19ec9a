/*
 * The buttons under a chapter's listing, and the dialog that they open. The editor and the recorded
 * results load on demand, and the listing itself always shows the original code.
 */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { attachWidget } from "#widgets/shared/widget.js";
import { isEdited } from "../../exercises/exercise/saved_code.js";
import styles from "./dialog.css";

const FIGURE_HEIGHT = 550; // pixels
const CLOSE_EVENT = "editor-close";
const EDITED_NOTE = "Your changes are saved in the editor. The chapter shows the original code.";
const LOAD_FAILED = "The editor could not be loaded. Check your connection and try again.";

/** @type {(name: string, load: Load) => Promise<[Modules["exercise"], { default: ExercisePayload }, any]>} */
const loadEditor = (name, load) =>
  Promise.all([load("exercise"), load(`listing_${name}`), load("editor").catch(() => null)]);

/**
 * Open a listing's editor in a dialog.
 *
 * @param {string} name
 * @param {WidgetOptions} options
 * @param {number} [template] 0 for the printed code, or the number of a suggested edit
 */
export async function openEditor(name, options, template = 0) {
  const { load, request } = options;
  if (request && !template)
    load("pyodide_client").then(({ warmUp }) => warmUp(request, {}), Boolean);
  const [{ mount }, { default: payload }] = await loadEditor(name, load);
  if (document.querySelector(".cl-listing-dialog")) return; // after a double click
  const host = h("div");
  const close = h("button.cl-close", icon("back"), "Back to the text");
  const label = `Edit ${payload.title}`;
  const dialog = h(
    "dialog.cl-stage.cl-listing-dialog",
    attrs({ "aria-label": label }),
    close,
    host,
  );
  dialog.append(h("style", styles));
  document.body.append(dialog);
  dialog.showModal();
  const editor = mount(host, payload, { request, load, figureHeight: FIGURE_HEIGHT });
  editor.open(template);
  host.querySelector("select").focus(NO_SCROLL);

  close.addEventListener("click", () => dialog.close());
  dialog.addEventListener("keydown", (/** @type {TargetedEvent<KeyboardEvent>} */ event) => {
    event.stopPropagation(); // The theme has shortcuts, and cancels Escape.
    if (event.key === "Escape" && event.target.closest(".cm-editor")) event.preventDefault();
  });
  dialog.addEventListener("close", () => {
    editor.destroy();
    dialog.remove();
    dispatchEvent(new Event(CLOSE_EVENT));
  });
}

/**
 * @param {HTMLElement} element
 * @param {{ name: string, title: string, questions: string[] }} payload
 * @param {WidgetOptions} options
 */
export function mount(element, { name, title, questions }, options) {
  const note = h("p", attrs({ role: "status" }));
  const templates = ["", ...questions];
  const buttons = templates.map((question, index) => {
    const label = question ? h("span", question) : [icon("edit"), h("span", "Edit")];
    const button = h(question ? "button" : "button.cl-edit", label, h("b.cl-edited", "Edited"));
    button.addEventListener("click", async () => {
      button.setAttribute("aria-busy", "true");
      await openEditor(name, options, index).catch(() => (note.textContent = LOAD_FAILED));
      button.removeAttribute("aria-busy");
    });
    return button;
  });
  function markEdited() {
    const edited = templates.map((template) => isEdited(name, template));
    buttons.forEach((button, i) => (button.lastChild.hidden = !edited[i]));
    note.textContent = edited.includes(true) ? EDITED_NOTE : "";
  }
  const bar = h("div", attrs({ role: "group", "aria-label": `Edit ${title}` }), buttons, note);
  const preload = () => loadEditor(name, options.load).catch(() => {}); // a click reports failures
  bar.addEventListener("pointerover", preload, { once: true });
  for (const type of ["storage", "pageshow", CLOSE_EVENT]) addEventListener(type, markEdited);
  markEdited();
  attachWidget(element, ["cl-stage"], bar);
}
