/* A quiz that asks one question at a time and reveals the answers at the end. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon, signIcon } from "#widgets/shared/glyphs.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import {
  createActionButton,
  createQuestionBox,
  openAnswerStore,
  renderChoices,
} from "../components.js";

const DONT_KNOW = { text: "I don’t know.", correct: false };

/** @param {HTMLElement} element @param {QuizPayload} payload */
export function mount(element, { questions }) {
  const classes = ["cl-stage", "cl-predict", "cl-quiz"];

  function build() {
    const store = openAnswerStore("quiz");
    const answers = store.read();
    const findUnanswered = () => questions.findIndex(({ name }) => !(name in answers));
    let index = 0;
    const box = createQuestionBox("Final quiz", ({ choice, do: action }) => {
      if (action === "delete") return showResults(true);
      if (action === "confirm-delete") return deleteAnswers();
      if (choice) choose(Number(choice));
      else if (action === "ask") index = findUnanswered();
      else index += action === "next" ? 1 : -1;
      if (index < questions.length) showQuestion();
      else showResults();
    });

    /** @param {number} answer */
    function choose(answer) {
      const { name, choices } = questions[index];
      answers[name] = { answer, correct: (choices[answer] ?? DONT_KNOW).correct };
      store.write(answers);
    }
    function deleteAnswers() {
      for (const name in answers) delete answers[name];
      store.write(answers);
      showIntro();
    }
    function showIntro() {
      const action = Object.keys(answers).length ? "Continue" : "Begin";
      box.showIntro(`${questions.length} questions, with answers at the end.`, action);
    }
    function showQuestion() {
      const { name, prompt, choices } = questions[index];
      const guess = answers[name]?.answer ?? null;
      const list = renderChoices([...choices, DONT_KNOW], guess, false);
      const steps = h(
        "div.cl-steps",
        index > 0 && createActionButton("back", "Back"),
        guess !== null &&
          createActionButton("next", index + 1 < questions.length ? "Next" : "Done"),
      );
      box.showQuestion(index, questions.length, prompt, list, steps);
    }
    function showResults(isConfirming = false) {
      const score = questions.filter(({ name }) => answers[name].correct).length;
      const summary = `${score} of ${questions.length} right.`;
      const button = isConfirming
        ? createActionButton("confirm-delete", "Really delete them?")
        : createActionButton("delete", "Delete my answers");
      box.announce(summary);
      box.show(
        h("p.cl-feedback", summary),
        h("ul.cl-topics", questions.map(renderResult)),
        h("div.cl-steps", button),
      );
    }
    /**
     * Render the result for one topic, with its question in a collapsed section.
     * @param {QuizQuestion} question
     */
    function renderResult({ name, topic, page, prompt, choices, why }) {
      const { answer, correct } = answers[name];
      const mark = h(
        "i",
        attrs({
          "data-correct": correct,
          role: "img",
          "aria-label": correct ? "correct" : "incorrect",
        }),
        correct ? icon("check") : signIcon("cross"),
      );
      const link = h("a", attrs({ href: `${page}.html` }), "Read about it");
      const details = h(
        "details",
        h("summary", mark, h("span", topic)),
        h("p", prompt),
        !correct && h("p", "You said: ", h("q", (choices[answer] ?? DONT_KNOW).text)),
        h("p", h("b", `${choices.find((choice) => choice.correct)?.text} `), why),
        element.closest(".bd-article") && h("p", link, "."),
      );
      return h("li", details);
    }

    attachWidget(element, classes, box.element);
    if (findUnanswered() < 0) showResults();
    else showIntro();
    return { destroy() {} };
  }
  return mountWhenLoaded(element, { name: "quiz", classes, modules: [] }, build);
}
