/* A quiz that asks one question at a time and reveals the answers at the end. */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon, signIcon } from "#widgets/shared/glyphs.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { createButton, renderChoices } from "../components.js";
import { openQuizStore } from "../progress.js";

const DONT_KNOW = { text: "I don’t know.", why: "", wrong: null };

/** @param {HTMLElement} element @param {QuizPayload} payload */
export function mount(element, { name, title, questions }) {
  const classes = ["cl-stage", "cl-predict", "cl-quiz"];
  const isPosttest = name === "posttest";
  const store = openQuizStore(name);
  const otherStore = openQuizStore(isPosttest ? "pretest" : "posttest");
  /** @param {Record<string, QuizAnswer>} answers */
  const isDone = (answers) => questions.every((question) => question.name in answers);
  /** @param {Record<string, QuizAnswer>} answers */
  const countCorrect = (answers) =>
    questions.filter((question) => answers[question.name]?.right).length;

  function build() {
    let index = 0;
    const isInBook = !!element.closest(".bd-article");
    const body = h("div", attrs({ tabindex: -1 }));
    const announcer = h("span.vh", attrs({ role: "status" }));
    const box = h("section.cl-question", attrs({ "aria-label": title }), body, announcer);

    /** @param {any[]} parts */
    const show = (...parts) =>
      body.replaceChildren(...parts.filter((part) => part !== null && part !== false));

    function showIntro() {
      const hasStarted = Object.keys(store.read().answers).length > 0;
      show(
        h(
          "div.cl-begin",
          h("p", h("b", `${title}: `), `${questions.length} questions, with answers at the end.`),
          createButton(".cl-pill-button", { "data-do": "ask" }, hasStarted ? "Continue" : "Begin"),
        ),
      );
    }
    function showQuestion() {
      const { name, ask, choices } = questions[index];
      const guess = store.read().answers[name]?.said ?? null;
      show(
        h("p.cl-name", icon("question"), `${index + 1} of ${questions.length}`),
        h("p.cl-prompt", ask),
        h("div.cl-field", renderChoices([...choices, DONT_KNOW], guess, false, null)),
        h(
          "div.cl-steps",
          index > 0 && createButton(".cl-pill-button", { "data-do": "back" }, "Back"),
          guess !== null &&
            createButton(
              ".cl-pill-button",
              { "data-do": "next" },
              index + 1 < questions.length ? "Next" : "Done",
            ),
        ),
      );
    }
    function showResults(reveal = isDone(otherStore.read().answers)) {
      const { answers } = store.read();
      const otherAnswers = otherStore.read().answers;
      const canCompare = isPosttest && isDone(otherAnswers);
      const summary = `${countCorrect(answers)} of ${questions.length} right.`;
      const comparison = canCompare
        ? ` On the pretest you scored ${countCorrect(otherAnswers)}.`
        : "";
      announcer.textContent = summary + comparison;
      show(
        h("p.cl-feedback", summary, comparison),
        !reveal &&
          h(
            "p",
            "The answers appear once you’ve taken both tests. They cover the same ideas, so seeing these answers would spoil the other test.",
            !isPosttest &&
              isInBook && [
                " Next, read ",
                h("a", attrs({ href: "consensus.html" }), "the book"),
                ".",
              ],
          ),
        reveal &&
          canCompare &&
          h("p", "The first mark is from the pretest and the second is from this test."),
        reveal &&
          h(
            "ul.cl-ideas",
            questions.map((question) =>
              renderGoal(question, answers, canCompare ? otherAnswers : null),
            ),
          ),
        h(
          "div.cl-steps",
          !reveal && createButton(".cl-pill-button", { "data-do": "reveal" }, "Show them anyway"),
          createButton(".cl-pill-button", { "data-do": "delete" }, "Delete my answers"),
        ),
      );
    }
    /** @param {boolean} right @param {string} suffix */
    const renderMark = (right, suffix) =>
      h(
        "i",
        attrs({
          "data-right": right,
          role: "img",
          "aria-label": `${right ? "correct" : "incorrect"}${suffix}`,
        }),
        right ? icon("check") : signIcon("cross"),
      );
    /**
     * Render the result for one learning goal, with its question in a collapsed section.
     * @param {QuizPayload["questions"][0]} question
     * @param {Record<string, QuizAnswer>} answers
     * @param {Record<string, QuizAnswer> | null} otherAnswers
     */
    function renderGoal({ name, idea, ask, choices, why, where }, answers, otherAnswers) {
      const { said: guess, right } = answers[name];
      const chosen = choices[guess] ?? DONT_KNOW;
      const answer = choices.find(({ correct }) => correct);
      return h(
        "li",
        h(
          "details",
          h(
            "summary",
            otherAnswers && renderMark(otherAnswers[name].right, " on the pretest"),
            renderMark(right, otherAnswers ? " in this test" : ""),
            h("span", idea),
          ),
          h("p", ask),
          !right && h("p", "You said: ", h("q", chosen.text)),
          h("p", h("b", `${answer?.text} `), why),
          isInBook &&
            h(
              "p",
              h("a", attrs({ href: where }), "Read about it"),
              chosen.wrong && [
                ", or ",
                h(
                  "a",
                  attrs({ href: `misconceptions.html#${chosen.wrong}` }),
                  "see a run that refutes your answer",
                ),
              ],
              ".",
            ),
        ),
      );
    }

    box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const chosen = target.closest("[data-choice], [data-do]");
      if (!chosen) return;
      const { choice, do: action } = chosen.dataset;
      const { answers } = store.read();
      if (action === "delete") {
        chosen.dataset.do = "confirm-delete";
        chosen.textContent = "Really delete them?";
        return;
      }
      if (action === "confirm-delete") {
        store.write({ answers: {} });
        showIntro();
      } else if (action === "reveal") showResults(true);
      else {
        if (choice) {
          const guess = Number(choice);
          const { name, choices } = questions[index];
          const right = guess < choices.length && choices[guess].correct;
          store.write({ answers: { ...answers, [name]: { said: guess, right } } });
        } else if (action === "ask") index = questions.findIndex(({ name }) => !(name in answers));
        else index += action === "next" ? 1 : -1;
        if (index < questions.length) showQuestion();
        else showResults();
      }
      const next = choice && body.querySelector(`[data-choice="${choice}"]`);
      (next || body).focus(NO_SCROLL);
    });

    attachWidget(element, classes, box);
    if (isDone(store.read().answers)) showResults();
    else showIntro();
    return { destroy() {} };
  }
  return mountWhenLoaded(element, { name: "test", classes, modules: [] }, build);
}
