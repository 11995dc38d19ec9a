/* The questions that close a chapter, each with immediate feedback. */

import { h } from "#widgets/shared/dom.js";
import { pluralize } from "#widgets/shared/text.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import {
  createActionButton,
  createQuestionBox,
  getFeedback,
  renderChoices,
} from "../components.js";

/** @param {HTMLElement} element @param {ReviewPayload} payload */
export function mount(element, { title, questions }) {
  const classes = ["cl-stage", "cl-predict", "cl-review"];

  function build() {
    let index = -1;
    let score = 0;
    const box = createQuestionBox(title, ({ choice }) => {
      if (choice) showAnswer(Number(choice));
      else if (++index < questions.length) showQuestion();
      else showScore();
    });

    function showQuestion() {
      const { prompt, choices } = questions[index];
      box.showQuestion(index, questions.length, prompt, renderChoices(choices, null, false));
    }
    /** @param {number} guess */
    function showAnswer(guess) {
      const { prompt, choices, why } = questions[index];
      const { correct } = choices[guess];
      const list = renderChoices(choices, guess, true);
      for (const button of list.querySelectorAll("button")) {
        button.disabled = true;
        button.removeAttribute("aria-expanded");
      }
      const next = createActionButton("next", index + 1 < questions.length ? "Next" : "Done");
      const feedback = [
        h("p.cl-feedback", getFeedback(correct)),
        h("p", why),
        h("div.cl-steps", next),
      ];
      score += Number(correct);
      box.showQuestion(index, questions.length, prompt, list, ...feedback);
      box.announce(getFeedback(correct));
    }
    function showScore() {
      const text = `${score} of ${questions.length} right.`;
      box.show(h("p", h("b", text)));
      box.announce(text);
    }

    attachWidget(element, classes, box.element);
    box.showIntro(`${pluralize(questions.length, "question")} on what you’ve read.`, "Ask me");
    return { destroy() {} };
  }
  return mountWhenLoaded(element, { name: "review", classes, modules: [] }, build);
}
