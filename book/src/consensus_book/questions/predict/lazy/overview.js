/* Progress overview, with buttons to export, import and delete the stored progress. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { isRecord, notifyStorageChange } from "#widgets/shared/store.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { getCompletion, watchProgress, KEY_PREFIX, readRecords } from "../completion.js";
import { progress, sanitizeProgress } from "../progress.js";

const MAX_FILE_BYTES = 1_000_000;

/** @param {HTMLElement} element @param {OverviewPayload} payload */
export function mount(element, { chapters }) {
  const classes = ["cl-stage", "cl-overview"];

  function build() {
    const table = h("ul.cl-chapters");
    const note = h("span.cl-note", attrs({ role: "status" }));
    /** @type {(label: string, title: string) => any} */
    const createButton = (label, title) => h("button", attrs({ type: "button", title }), label);
    const exportButton = createButton("Export my progress", "Save your progress to a file");
    const importButton = createButton("Import", "Load progress from an exported file");
    const deleteButton = createButton(
      "Delete my progress",
      "Delete all answers, exercises and games from this browser",
    );
    const fileInput = h(
      "input",
      attrs({
        type: "file",
        accept: ".json",
        hidden: true,
        "aria-label": "Progress file",
      }),
    );
    const tools = h("div.cl-tools", exportButton, importButton, deleteButton, fileInput, note);

    function draw() {
      table.replaceChildren(
        ...chapters.map((chapter) => {
          const { fraction, summary } = getCompletion(chapter);
          return h(
            "li",
            h(
              "i.cl-done",
              attrs({ style: `--done: ${fraction}` }),
              fraction === 1 && icon("check"),
            ),
            h("a", attrs({ href: `${chapter.page}.html` }), chapter.title),
            h("span", summary),
          );
        }),
      );
    }
    function exportProgress() {
      const text = JSON.stringify(readRecords(), null, 1);
      const url = URL.createObjectURL(new Blob([text], { type: "application/json" }));
      h("a", attrs({ href: url, download: "consensus-lab-progress.json" })).click();
      setTimeout(() => URL.revokeObjectURL(url), 10_000);
    }
    async function importProgress() {
      const [file] = fileInput.files;
      fileInput.value = "";
      if (!file) return;
      try {
        const data = file.size < MAX_FILE_BYTES ? JSON.parse(await file.text()) : null;
        const entries = Object.entries(isRecord(data) ? data : {}).filter(
          ([key, text]) => key.startsWith(KEY_PREFIX) && typeof text === "string",
        );
        if (!entries.length) throw new Error("no progress entries");
        for (const [key, text] of entries) localStorage.setItem(key, text);
        progress.write(sanitizeProgress(progress.read()));
        note.textContent = "Progress imported.";
      } catch {
        note.textContent = "That isn’t a progress file. Choose one exported from this page.";
      }
    }
    let isConfirming = false;
    function deleteProgress() {
      if (!isConfirming) {
        isConfirming = true;
        deleteButton.textContent = "Really delete everything?";
        return;
      }
      for (const key of Object.keys(readRecords())) localStorage.removeItem(key);
      notifyStorageChange();
      isConfirming = false;
      deleteButton.textContent = "Delete my progress";
      note.textContent = "Progress deleted.";
    }
    exportButton.addEventListener("click", exportProgress);
    importButton.addEventListener("click", () => fileInput.click());
    fileInput.addEventListener("change", importProgress);
    deleteButton.addEventListener("click", deleteProgress);

    attachWidget(
      element,
      classes,
      h("section", attrs({ "aria-label": "Your progress" }), table, tools),
    );
    return { destroy: watchProgress(draw) };
  }
  return mountWhenLoaded(element, { name: "overview", classes, modules: [] }, build);
}
