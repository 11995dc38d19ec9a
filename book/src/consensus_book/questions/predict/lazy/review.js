/* Spaced review of earlier questions, starting with those answered incorrectly. */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { pluralize } from "#widgets/shared/text.js";
import { icon } from "#widgets/shared/glyphs.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { createButton, renderChoices, getFeedback, renderConfidence } from "../components.js";
import { selectForReview, saveAnswer, markRead, progress, today } from "../progress.js";

/** @param {HTMLElement} element @param {ReviewPayload} payload */
export function mount(element, { title, chapter, many: limit, closing, questions }) {
  const classes = ["cl-stage", "cl-predict", "cl-review"];

  function build() {
    /** @type {ReviewPayload["questions"]} */
    let selected = [];
    let index = 0;
    let correctCount = 0;
    /** @type {number | null} */
    let guess = null;
    /** @type {Answer | null} */
    let answer = null;
    const isInBook = !!element.closest(".bd-article");
    const body = h("div", attrs({ tabindex: -1 }));
    const announcer = h("span.vh", attrs({ role: "status" }));
    const box = h("section.cl-question", attrs({ "aria-label": title }), body, announcer);

    function showIntro() {
      const text = closing ? "from this chapter and earlier ones" : "from earlier chapters";
      body.replaceChildren(
        h(
          "div.cl-begin",
          h("p", h("b", `${title} `), `${pluralize(limit, "question")} ${text}.`),
          createButton(".cl-pill-button", { "data-do": "ask" }, "Ask me"),
        ),
      );
    }
    function draw() {
      const { ask, choices, why, beliefs } = selected[index];
      const wrong = answer && !answer.right ? answer.wrong : null;
      const list = renderChoices(choices, guess, !!answer, guess);
      for (const choice of answer ? list.querySelectorAll("button") : []) {
        choice.disabled = true;
        choice.removeAttribute("aria-expanded");
      }
      body.replaceChildren(
        ...[
          h("p.cl-name", icon("question"), `${index + 1} of ${selected.length}`),
          h("p.cl-prompt", ask),
          h("div.cl-field", list),
          guess !== null && !answer && renderConfidence(null),
          answer && h("p.cl-feedback", getFeedback(answer)),
          answer && h("p", why),
          wrong && h("p", h("q", beliefs[wrong]), isInBook && [" ", renderRefutationLink(wrong)]),
          answer &&
            createButton(
              ".cl-pill-button",
              { "data-do": "next" },
              index + 1 < selected.length ? "Next" : "Done",
            ),
        ].filter((part) => part !== null && part !== false),
      );
    }
    /** @param {string} wrong */
    const renderRefutationLink = (wrong) =>
      h("a", attrs({ href: `misconceptions.html#${wrong}` }), "See the run that refutes it");
    function showResults() {
      const missedCount = selected.length - correctCount;
      const text = missedCount
        ? `${correctCount} of ${selected.length}. You’ll see the ones you missed again soon.`
        : `${correctCount} of ${selected.length}. You won’t see these again for a while.`;
      body.replaceChildren(h("p", h("b", text)));
      announcer.textContent = text;
    }

    box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const control = target.closest("[data-choice], [data-sure], [data-do]");
      const { choice, sure, do: action } = control?.dataset ?? {};
      if (action === "ask")
        selected = selectForReview(questions, limit, progress.read().answers, today());
      else if (action === "next") index += 1;
      if (action) guess = answer = null;
      else if (choice && !answer) guess = Number(choice);
      else if (sure && guess !== null) {
        const { name, choices } = selected[index];
        const { wrong } = choices[guess];
        answer = saveAnswer(name, { said: guess, sure: Number(sure), right: !wrong, wrong });
        correctCount += Number(!wrong);
        announcer.textContent = getFeedback(answer);
      } else return;
      if (index < selected.length) draw();
      else showResults();
      const next = choice && body.querySelector(`[data-choice="${choice}"]`);
      (next || body).focus(NO_SCROLL);
    });

    attachWidget(element, classes, box);
    showIntro();
    // Reaching the closing review marks the chapter as read.
    const observer = new IntersectionObserver((entries) => {
      if (entries.some((entry) => entry.isIntersecting)) markRead(chapter);
    });
    if (closing && isInBook) observer.observe(box);
    return { destroy: () => observer.disconnect() };
  }
  return mountWhenLoaded(element, { name: "review", classes, modules: [] }, build);
}
