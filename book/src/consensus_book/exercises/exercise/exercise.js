/*
 * Exercise widget: a code editor, a Check button and the grader's result, including a playable
 * counterexample. Grading happens in Python.
 */

import { attrs, getActiveElement, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { getErrorMessage } from "#widgets/shared/values.js";
import { attachWidget, download, noPythonMessage } from "#widgets/shared/widget.js";
import { createFigurePayload } from "#widgets/figure/embedded.js";
import { createForm } from "./form.js";
import { createPlainEditor } from "./plain_editor.js";
import { renderProse } from "./prose.js";
import { createResult } from "./result.js";
import { openSavedCode } from "./saved_code.js";

const PRELOAD_MARGIN = "600px"; // Load CodeMirror this close to the viewport.
const HINT =
  "Ctrl+Enter checks the last protocol you define. Press Escape, then Tab, to leave the editor.";
const NOT_SAVED = "This browser can't save your code. Download it before you leave the page.";

let instances = 0;

/**
 * @param {HTMLElement} element
 * @param {ExercisePayload} payload
 * @param {Pick<StageOptions, "request" | "load">} [options]
 */
export function mount(element, payload, { request = null, load = null } = {}) {
  const { name, title, starter, solution, templates = [], budgets = [], example } = payload;
  const id = `cl-exercise-${++instances}`;
  const state = openSavedCode(name, [starter, ...templates.map(({ code }) => code)]);
  /** @type {AbortController | null} */
  let activeCheck = null;
  /** @type {FigureWidget | null} */
  let figure = null;
  /** @type {string | null} */
  let checkedCode = null;
  let isDestroyed = false;

  /* -- DOM -- */
  const hint = h("p.cl-hint", attrs({ id: `${id}-hint` }), HINT);
  const editorHost = h("div.cl-editor");
  const note = h("span.cl-note", attrs({ role: "status" }));
  const announcer = h("span.vh", attrs({ role: "status" }));
  const checkButton = h("button.cl-go", attrs({ type: "button" }));
  const resetButton = h("button", attrs({ type: "button" }), icon("reset"), "Reset");
  const restoreButton = h("button", attrs({ type: "button" }), "Restore my code");
  const downloadButton = h("button", attrs({ type: "button" }), icon("save"), "Download");
  const saveWarning = h("p.cl-save-warning", attrs({ role: "status" }));
  const result = createResult(!!budgets.length);
  const {
    systemFields,
    property,
    templateSelect,
    templateDescription,
    timeSelect,
    settings,
    bounds,
  } = createForm(payload);
  property.value = state.property;
  const box = h(
    "section.cl-task",
    attrs({ "aria-label": title }),
    h("header.cl-head", h("h3.cl-title", title)),
    h("div.cl-prose", renderProse(payload.task), bounds),
    settings,
    h(
      "div.cl-work",
      h(
        "div.cl-left",
        editorHost,
        hint,
        saveWarning,
        h("div.cl-tools", checkButton, note, restoreButton, downloadButton, resetButton, announcer),
      ),
      result.element,
      h("p.cl-placeholder", "Press Check to see the result here."),
    ),
    solution
      ? h(
          "details.cl-disclosure.cl-solution",
          h("summary", icon("right"), "Solution"),
          h("div.cl-prose", renderProse(solution)),
        )
      : null,
  );

  /* -- Editing -- */
  const options = {
    text: state.text,
    label: `Your code: ${title}`,
    hint: hint.id,
    onsubmit: () => runCheck(),
    onchange() {
      state.text = editor.text;
      save();
      result.staleNotice.hidden = checkedCode === null || checkedCode === state.text;
    },
  };
  let editor = createPlainEditor(editorHost, options);
  function save() {
    const warning = state.save() ? "" : NOT_SAVED;
    if (saveWarning.textContent !== warning) saveWarning.textContent = warning;
    resetButton.disabled = state.text === starter;
    restoreButton.hidden = state.backups.every((code) => code === state.text);
  }
  /**
   * Replace the reader's code, keeping a backup.
   * @param {string} text
   */
  function replace(text) {
    state.backUp(state.text);
    editor.text = text;
    note.textContent = "";
  }
  async function upgradeEditor() {
    // Swap the textarea for CodeMirror once it loses focus. Keep it if loading fails.
    const module = await load?.("editor").catch(() => null);
    while (editorHost.contains(getActiveElement(editorHost)))
      await new Promise((resolve) =>
        editorHost.addEventListener("focusout", () => setTimeout(resolve), { once: true }),
      );
    if (isDestroyed || !module) return;
    const plain = editor;
    editor = module.createEditor(editorHost, { ...options, text: state.text });
    plain.destroy();
    editorHost.classList.add("rich");
  }

  /* -- Checking -- */
  function draw() {
    checkButton.replaceChildren(
      icon(activeCheck ? "stop" : "play"),
      activeCheck ? "Cancel" : "Check",
    );
    box.classList.toggle("checking", activeCheck !== null);
  }
  /**
   * Check the code. `resume` continues the previous check, and `fuzz` uses only random schedules.
   * @param {boolean} [resume]
   * @param {boolean} [fuzz]
   */
  async function runCheck(resume = false, fuzz = false) {
    if (activeCheck) return;
    if (!request) {
      note.textContent = noPythonMessage("check your code");
      return;
    }
    const controller = (activeCheck = new AbortController());
    const code = state.text;
    /** @type {Message} */
    const message = {
      type: "check",
      exercise: name,
      code,
      seconds: +timeSelect.value,
      resume,
      fuzz_only: fuzz,
    };
    if (budgets.length)
      message.system = Object.fromEntries(
        systemFields.map(({ name, choices, input }) => [name, choices[+input.value]]),
      );
    if (example) message.property = property.value;
    editor.mark(null);
    note.textContent = fuzz
      ? "Fuzzing…"
      : resume
        ? "Searching further…"
        : "Checking every schedule…";
    announcer.textContent = "";
    draw();
    let reply;
    try {
      reply = await request(message, {
        signal: controller.signal,
        /** @param {string} text */
        progress: (text) => {
          if (activeCheck === controller) note.textContent = `${text}…`;
        },
      });
      if (!reply?.check) throw new Error(reply?.error ?? "Python did not reply.");
    } catch (error) {
      if (activeCheck === controller && !isDestroyed)
        note.textContent = controller.signal.aborted
          ? "Canceled. Your code is unchanged."
          : getErrorMessage(error);
      if (activeCheck === controller && !controller.signal.aborted) result.hide(); // The old result is for different code.
      reply = null;
    }
    if (isDestroyed || activeCheck !== controller) return;
    activeCheck = null;
    draw();
    if (!reply?.check) return;
    note.textContent = "";
    checkedCode = code;
    await showResult(reply.check, code);
    const isWaiting = box.contains(getActiveElement(box)) && code === state.text;
    if (isWaiting && !reply.check.line) result.element.scrollIntoView({ block: "nearest" });
  }
  /**
   * @param {CheckResult} outcome
   * @param {string} code
   */
  async function showResult(outcome, code) {
    result.show(outcome);
    result.staleNotice.hidden = checkedCode === state.text;
    figure?.destroy();
    figure = null;
    editor.mark(outcome.line, outcome.why);
    announcer.textContent = `${outcome.headline}. ${outcome.why}`;
    if (!outcome.stage || !load || !request) return;
    const module = await load("figure").catch(() => null);
    if (isDestroyed || !module || checkedCode !== code) return;
    /**
     * @param {Message} message
     * @param {RequestOptions} [options]
     */
    const requestWithCode = (message, options) =>
      request({ type: "with", exercise: name, code, request: message }, options);
    const { entries, open } = outcome.stage;
    const autoplay = result.element.dataset.kind === "violated";
    await result.showRuns(entries, (index) => {
      const entry = entries[index];
      figure?.destroy();
      figure = module.mount(
        result.scene,
        createFigurePayload(entry.id, entry.seeds[0][0], {
          entries: [entry],
          open: index ? {} : open,
          autoplay,
          code: true,
        }),
        { request: requestWithCode, load },
      );
      return figure.ready;
    });
  }

  checkButton.addEventListener("click", () => {
    if (activeCheck) activeCheck.abort();
    else runCheck();
  });
  result.resumeButton.addEventListener("click", () => runCheck(true));
  result.fuzzButton.addEventListener("click", () => runCheck(true, true));
  resetButton.addEventListener("click", () => replace(starter));
  restoreButton.addEventListener("click", () => (editor.text = state.takeBackup()));
  downloadButton.addEventListener("click", () =>
    download(`${name}.py`, "text/x-python", state.text),
  );
  property.addEventListener("input", () => {
    state.property = property.value;
    save();
  });
  property.addEventListener("keydown", (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "Enter") runCheck();
  });
  templateSelect.addEventListener("change", () => {
    const template = templates[templateSelect.value];
    templateDescription.textContent = template?.about ?? "";
    if (template) replace(template.code);
  });

  /* -- Mounting -- */
  const fallback = [...element.childNodes];
  const observer = new IntersectionObserver(
    (entries) => {
      if (entries.some((entry) => entry.isIntersecting) && load) {
        observer.disconnect();
        upgradeEditor();
      }
    },
    { rootMargin: PRELOAD_MARGIN },
  );
  save();
  draw();
  attachWidget(element, ["cl-stage", "cl-exercise"], box);
  observer.observe(element);
  function destroy() {
    isDestroyed = true;
    activeCheck?.abort();
    observer.disconnect();
    figure?.destroy();
    editor.destroy();
    element.classList.remove("cl-stage");
    element.replaceChildren(...fallback);
  }
  return {
    destroy,
    get text() {
      return state.text;
    },
  };
}
