/*
 * Prediction question. The answer is revealed after the reader guesses and rates their confidence.
 * Each wrong answer maps to a misconception, with a recorded run that refutes it.
 */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { createFigurePayload, stopAtEveryStep } from "#widgets/figure/embedded.js";
import { hideNextOutput } from "./spoiler.js";
import {
  createButton,
  renderChoices,
  getFeedback,
  renderScale,
  renderSlider,
  renderConfidence,
} from "./components.js";
import { readAnswer, deleteAnswer, saveAnswer } from "./progress.js";
import { createRunPlayer } from "./refutation.js";

const HINTS = {
  node: "Click a node in the figure.",
  msg: "Click a message in the figure.",
  step: "Go to the step with the arrows or the slider.",
};

/** @param {HTMLElement} element @param {PredictPayload} payload @param {WidgetOptions} options */
export function mount(element, payload, { request = null, load }) {
  const { name, ask: prompt, why, choices, amount, place, beliefs, packed } = payload;
  const classes = ["cl-stage", "cl-predict"];
  /** @type {Promise<Record<string, Scene>> | null} */
  let runsPromise = null; // Decompressed lazily, so that the question renders first.
  const loadRuns = () => (runsPromise ??= load("decompress").then(({ unpack }) => unpack(packed)));

  /**
   * Build the widget. `scene` is passed for questions that are answered on a stage.
   * @param {{ destroyed: boolean }} lifecycle
   * @param {Scene} [scene]
   */
  function build(lifecycle, scene) {
    /** @type {ReturnType<typeof createRunPlayer> | null} */
    let refutationPlayer = null;
    /** @type {FigureWidget | null} */
    let questionFigure = null;
    let answer = readAnswer(name);
    let guess = answer?.said ?? null;
    /** @type {number | null} */
    let expanded = guess;
    const spoiler = payload.opens && !answer ? hideNextOutput(element) : null;

    const announcer = h("span.vh", attrs({ role: "status" }));
    const field = h("div.cl-field");
    const confidencePicker = h(
      "div.cl-confidence-step",
      attrs({ hidden: true }),
      renderConfidence(null),
    );
    const result = h("div.cl-result", attrs({ tabindex: -1, hidden: true }));
    const stageHost = h("div.cl-question-stage", place && h("p.cl-selection", HINTS[place.kind]));
    const box = h(
      "section.cl-question",
      attrs({ "aria-label": "Predict" }),
      h("p.cl-name", icon("question"), "Predict"),
      prompt.split("\n\n").map((text) => h("p.cl-prompt", text)),
      place && stageHost,
      field,
      confidencePicker,
      result,
      announcer,
    );

    /* -- Grading -- */
    /** @param {number} value @returns {{ right: boolean, wrong: string | null, why: string }} */
    function grade(value) {
      if (choices) return { right: !choices[value].wrong, ...choices[value] };
      if (amount) {
        const right = Math.abs(value - amount.exact) <= amount.near;
        return { right, wrong: right ? null : amount.wrong, why: "" };
      }
      const { right, wrong } = /** @type {SelectionQuestion} */ (place);
      if (right.includes(value)) return { right: true, wrong: null, why: "" };
      const match = wrong.find(([number]) => number === value) ?? wrong.find(([n]) => n === null);
      return { right: false, wrong: match?.[1].wrong ?? null, why: match?.[1].why ?? "" };
    }
    /** @param {number} value */
    function describeSelection(value) {
      const { kind } = /** @type {SelectionQuestion} */ (place);
      const { names, messages } = /** @type {Scene} */ (scene);
      if (kind === "node") return names[value];
      if (kind === "step") return `step ${value}`;
      const [from, to, label] = messages[value];
      return `${label}, from ${names[from]} to ${names[to]}`;
    }

    /* -- Rendering -- */
    function drawField() {
      if (choices) field.replaceChildren(renderChoices(choices, guess, !!answer, expanded));
      else if (amount)
        field.replaceChildren(
          answer ? renderScale(amount, answer.said) : renderSlider(amount, guess),
        );
      else drawSelection();
    }
    function drawSelection() {
      const canPickStep = place?.kind === "step" && !answer;
      field.replaceChildren(
        ...[
          guess !== null && h("p.cl-selection", `You picked ${describeSelection(guess)}.`),
          canPickStep && createButton(".cl-pick-step", {}, "Pick the current step"),
        ].filter((part) => part !== false),
      );
    }
    function draw() {
      drawField();
      confidencePicker.hidden = guess === null || !!answer;
      result.hidden = !answer;
      stageHost.hidden = !!answer && !!grade(answer.said).wrong; // The refutation takes its place.
      refutationPlayer?.destroy();
      refutationPlayer = null;
      if (answer) result.replaceChildren(...renderFeedback(answer));
    }
    /** @param {Answer} submitted */
    function renderFeedback(submitted) {
      const graded = expanded === null ? null : grade(expanded);
      const misconception = graded && !graded.right && graded.wrong ? beliefs[graded.wrong] : null;
      return [
        h("p.cl-feedback", attrs({ "data-right": submitted.right }), getFeedback(submitted)),
        h("p", place && !submitted.right && h("b", `${place.answer} `), why),
        misconception &&
          renderRefutation(/** @type {string} */ (graded?.wrong), graded?.why || misconception.why),
        h(
          "div.cl-tools",
          choices && h("span.cl-note", "Click a wrong answer to see a run that refutes it."),
          createButton(".cl-start-over", {}, icon("reset"), "Ask me again"),
        ),
      ].filter(Boolean);
    }
    /** @param {string} wrong @param {string} text */
    function renderRefutation(wrong, text) {
      const { belief, step } = beliefs[wrong];
      const run = loadRuns().then((runs) => runs[wrong]);
      refutationPlayer = createRunPlayer({ id: `not-${wrong}`, run, step }, { request, load });
      const catalogLink = element.closest(".bd-article") && [
        " ",
        h("a", attrs({ href: `misconceptions.html#${wrong}` }), "All misconceptions"),
      ];
      return h(
        "div.cl-refutation",
        h("p", h("q", belief), ` ${text}`, catalogLink),
        refutationPlayer.element,
      );
    }

    /* -- Actions -- */
    /** @param {number} value */
    function setGuess(value) {
      guess = value;
      drawField();
      confidencePicker.hidden = false;
      if (place) confidencePicker.scrollIntoView({ block: "nearest" });
    }
    /** @param {number} confidence */
    function submit(confidence) {
      if (guess === null) return;
      const { right, wrong } = grade(guess);
      answer = saveAnswer(name, { said: guess, sure: confidence, right, wrong });
      expanded = guess;
      draw();
      spoiler?.reveal();
      announcer.textContent = getFeedback(answer);
      result.focus(NO_SCROLL);
      result.scrollIntoView({ block: "nearest" });
    }
    function reset() {
      deleteAnswer(name);
      answer = guess = expanded = null;
      draw();
      box.querySelector("button, input")?.focus(NO_SCROLL);
    }
    /** @param {number} value */
    function choose(value) {
      if (answer) {
        expanded = expanded === value ? null : value;
        draw();
      } else setGuess(value);
      field.querySelector(`[data-choice="${value}"]`)?.focus(NO_SCROLL);
    }
    box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const control = target.closest("[data-choice], [data-sure], .cl-start-over, .cl-pick-step");
      if (!control || stageHost.contains(control)) return;
      const { choice, sure: confidence } = control.dataset;
      if (choice) choose(Number(choice));
      else if (confidence) submit(Number(confidence));
      else if (control.matches(".cl-start-over")) reset();
      else setGuess(questionFigure?.widget?.stage.step ?? 0);
    });
    field.addEventListener(
      "input",
      (/** @type {TargetedEvent<InputEvent, HTMLInputElement>} */ { target }) => {
        guess = Number(target.value);
        confidencePicker.hidden = false;
        target.nextElementSibling?.replaceChildren(target.value);
        target.setAttribute("aria-valuetext", `${guess} ${amount?.unit}`);
      },
    );

    attachWidget(element, classes, box);
    draw();
    if (place && scene)
      load("figure").then(({ mount: mountFigure }) => {
        if (lifecycle.destroyed) return;
        /** @param {Selected | null} selected */
        const onselect = (selected) => {
          const value = place.kind === "step" ? undefined : selected?.[place.kind];
          if (!answer && value !== undefined) setGuess(Number(value));
        };
        const stage = h("div");
        stageHost.append(stage);
        // Stop at every step, so that the timeline doesn't give the answer away.
        const questionPayload = createFigurePayload(`predict-${name}`, scene, {
          moments: stopAtEveryStep(scene),
          still: place.step,
          autoplay: false,
        });
        questionFigure = mountFigure(stage, questionPayload, { request, load, onselect });
      });
    return {
      destroy() {
        spoiler?.reveal();
        refutationPlayer?.destroy();
        questionFigure?.destroy();
      },
    };
  }
  const modules = place ? [loadRuns().then((runs) => runs[""])] : [];
  return mountWhenLoaded(element, { name: "question", classes, modules }, build);
}
