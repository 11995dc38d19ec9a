import { attrs, h } from "#widgets/shared/dom.js";

/**
 * Create the textarea that is used while CodeMirror is loading or unavailable.
 * @param {HTMLElement} parent
 * @param {EditorOptions} options
 * @returns {Editor}
 */
export function createPlainEditor(parent, { label, onchange, onsubmit }) {
  const textarea = h(
    "textarea",
    attrs({
      "aria-label": label,
      spellcheck: "false",
      autocapitalize: "off",
      wrap: "off",
      rows: 12,
    }),
  );
  const resize = () => {
    textarea.rows = Math.min(Math.max(textarea.value.split("\n").length + 1, 8), 40);
  };
  textarea.addEventListener("input", () => {
    resize();
    onchange();
  });
  textarea.addEventListener("keydown", (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    event.stopPropagation(); // Otherwise a notebook would run the cell.
    onsubmit();
  });
  parent.append(textarea);
  return {
    get text() {
      return textarea.value;
    },
    set text(value) {
      textarea.value = value;
      resize();
      onchange();
    },
    load(value) {
      textarea.value = value;
      resize();
    },
    trace() {}, // A textarea can't highlight lines.
    mark(line) {
      if (!line) return;
      const lines = textarea.value.split("\n");
      const from = lines.slice(0, line - 1).join("\n").length + (line > 1);
      textarea.setSelectionRange(from, from + (lines[line - 1] ?? "").length);
    },
    destroy: () => textarea.remove(),
  };
}
