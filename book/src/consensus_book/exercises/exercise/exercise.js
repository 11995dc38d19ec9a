/*
 * Exercise widget: a code editor, a Check button and the grader's result, including a playable
 * counterexample. Grading happens in Python.
 */

import { attrs, getActiveElement, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { createStore } from "#widgets/shared/store.js";
import { getErrorMessage } from "#widgets/shared/values.js";
import { attachWidget, noPythonMessage } from "#widgets/shared/widget.js";
import { createFigurePayload } from "#widgets/figure/embedded.js";
import { createForm } from "./form.js";
import { sanitizeState } from "./saved_state.js";
import { createShareLinks } from "./share_link.js";
import { recordPass } from "./pass_record.js";
import { createPlainEditor } from "./plain_editor.js";
import { renderProse } from "./prose.js";
import { createResult } from "./result.js";

const PRELOAD_MARGIN = "600px"; // Load CodeMirror this close to the viewport.
const HINT =
  "Ctrl+Enter checks the last protocol you define. Press Escape, then Tab, to leave the editor.";
const SHARED_CODE_NOTICE =
  "This code came from a link. It runs only when you press Check, in a sandbox with no network access.";
const LINK_TOOLTIP = "Copy a link to your code and settings";

let instances = 0;

/**
 * Mount an exercise. `createEditor` overrides the editor, and `above` is inserted before it.
 * @param {HTMLElement} element
 * @param {ExercisePayload} payload
 * @param {Pick<StageOptions, "request" | "load"> & { createEditor?: CreateEditor, above?: Element }} [options]
 */
export function mount(element, payload, { request = null, load = null, createEditor, above } = {}) {
  const { name, title, starter, templates = [], budgets = [], example } = payload;
  const store = createStore("localStorage", `exercise ${payload.record ?? name}`, sanitizeState);
  const id = `cl-exercise-${++instances}`;
  const state = { text: starter, ...store.read() };
  /** @type {AbortController | null} */
  let activeCheck = null;
  /** @type {FigureWidget | null} */
  let figure = null;
  /** @type {string | null} */
  let checkedCode = null;
  let isDestroyed = false;

  /* -- DOM -- */
  const hint = h("p.cl-hint", attrs({ id: `${id}-hint`, hidden: !!createEditor }), HINT);
  const editorHost = h("div.cl-editor");
  const note = h("span.cl-note", attrs({ role: "status" }));
  const announcer = h("span.vh", attrs({ role: "status" }));
  const checkButton = h("button.cl-go", attrs({ type: "button" }));
  const resetButton = h("button", attrs({ type: "button" }), icon("reset"), "Reset");
  const restoreButton = h("button", attrs({ type: "button" }), "Restore my code");
  const linkButton = h(
    "button",
    attrs({ type: "button", title: LINK_TOOLTIP }),
    icon("link"),
    "Share code",
  );
  linkButton.hidden = !budgets.length || !element.matches("[data-widget]");
  const sharedNotice = h(
    "p.cl-shared-notice",
    attrs({ role: "status", hidden: true }),
    SHARED_CODE_NOTICE,
  );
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
  property.value = state.property ?? "";
  const box = h(
    "section.cl-task",
    attrs({ "aria-label": title }),
    h("header.cl-head", h("h3.cl-title", title)),
    h("div.cl-prose", renderProse(payload.task), bounds),
    settings,
    above,
    h(
      "div.cl-work",
      h(
        "div.cl-left",
        sharedNotice,
        editorHost,
        hint,
        h("div.cl-tools", checkButton, note, restoreButton, linkButton, resetButton, announcer),
      ),
      result.element,
      h("p.cl-placeholder", "Press Check to see the result here."),
    ),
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
  let editor = (createEditor ?? createPlainEditor)(editorHost, options);
  function save() {
    store.write({ ...state, text: state.text === starter ? undefined : state.text });
    resetButton.disabled = state.text === starter;
    sharedNotice.hidden = !state.came;
    restoreButton.hidden = state.before === undefined || state.before === state.text;
  }
  /** @param {string} [text] */
  function setProperty(text = "") {
    property.value = text;
    state.property = text || undefined;
  }
  /**
   * Replace the reader's code, keeping a backup. Pass `shared` if the code came from a link; its
   * property is also untrusted code.
   * @param {string} text
   * @param {{ property: string }} [shared]
   */
  function replace(text, shared) {
    state.before = state.text;
    state.cameBefore = state.came;
    state.propertyBefore = state.property;
    if (shared || state.came) setProperty(shared?.property);
    state.came = !!shared;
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
      further: resume,
      hunt: fuzz,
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
        sandboxed: state.came,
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
    const status = result.show(outcome);
    if (outcome.kind === "passed") recordPass(name, outcome.scores);
    result.staleNotice.hidden = checkedCode === state.text;
    figure?.destroy();
    figure = null;
    editor.mark(outcome.line, outcome.why);
    announcer.textContent = `${outcome.headline}. ${outcome.why}`;
    if (!outcome.stage || !load || !request) return;
    const sandboxed = state.came;
    const module = await load("figure").catch(() => null);
    if (isDestroyed || !module || checkedCode !== code) return;
    /**
     * @param {Message} message
     * @param {RequestOptions} [options]
     */
    const requestWithCode = (message, options) =>
      request({ type: "with", exercise: name, code, request: message }, { ...options, sandboxed });
    const stagePayload = links
      ? await links.addSharedRun(outcome.stage, code, requestWithCode)
      : outcome.stage;
    if (isDestroyed || checkedCode !== code) return;
    const { entries, open } = stagePayload;
    const autoplay = stagePayload === outcome.stage && status === "broken";
    await result.showRuns(entries, (index) => {
      const entry = entries[index];
      figure?.destroy();
      figure = module.mount(
        result.scene,
        createFigurePayload(entry.id, entry.seeds[0][0], {
          entries: [entry],
          open: index ? {} : open,
          autoplay,
        }),
        { request: requestWithCode, load, linkTo: links ? links.linkTo : null },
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
  restoreButton.addEventListener("click", () => {
    const { before, cameBefore, propertyBefore } = state;
    delete state.before;
    if (state.came || cameBefore) setProperty(propertyBefore);
    state.came = cameBefore;
    editor.text = before;
    save();
  });
  property.addEventListener("input", () => {
    state.property = property.value || undefined;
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
      if (entries.some((entry) => entry.isIntersecting) && load && !createEditor) {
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
  const links =
    load &&
    !linkButton.hidden &&
    createShareLinks({ element, load, linkButton, systemFields, note, state, replace });
  function destroy() {
    isDestroyed = true;
    if (links) links.destroy();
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
