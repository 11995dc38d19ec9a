/*
 * Inductive invariant game. The reader selects statements until their conjunction is inductive. A
 * few recorded counterexamples to induction cover every selection: one applies if all selected
 * statements hold before its step and at least one fails after it.
 */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon, signIcon } from "#widgets/shared/glyphs.js";
import { createStore } from "#widgets/shared/store.js";
import { pluralize, joinWords } from "#widgets/shared/text.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { hideNextOutput } from "../spoiler.js";
import { createRunPlayer } from "../refutation.js";

const GOAL =
  "We want to prove Agreement, but it isn’t enough on its own: some configurations satisfy it and then violate it one step later. Add statements that rule them out. Each one must be true and stay true.";

/** @param {HTMLElement} element @param {InvariantPayload} payload @param {WidgetOptions} options */
export function mount(element, { pieces, untrue, answers, packed }, { load }) {
  const classes = ["cl-stage", "cl-invariant"];
  const isPiece = (/** @type {unknown} */ x) =>
    Number.isInteger(x) && Number(x) > 0 && Number(x) < pieces.length;
  const store = createStore("localStorage", "invariant", ({ picked: selected, tries, done }) => ({
    picked: /** @type {number[]} */ (Array.isArray(selected) ? selected.filter(isPiece) : []),
    tries: Number.isInteger(tries) && tries > 0 ? Number(tries) : 0,
    done: done === true,
  }));

  /** @param {{ destroyed: boolean }} _lifecycle @param {Scene[]} runs */
  function build(_lifecycle, runs) {
    const saved = store.read();
    const selected = new Set(saved.picked);
    let { tries } = saved;
    /** @type {ReturnType<typeof createRunPlayer> | null} */
    let stage = null;
    const spoiler = saved.done
      ? null
      : hideNextOutput(element, "Solve the puzzle to reveal this. ");

    const list = h(
      "ul.cl-pieces",
      pieces.map((name, i) =>
        h(
          "li",
          h(
            "button.cl-piece",
            attrs({
              type: "button",
              "data-piece": i,
              "aria-pressed": !i || selected.has(i),
              disabled: !i,
            }),
            h("i", icon("check")),
            h("span", name),
          ),
        ),
      ),
    );
    const checkButton = h(
      "button.cl-check",
      attrs({ type: "button" }),
      "Can one step break these?",
    );
    const attemptLabel = h("span.cl-note");
    const result = h("div.cl-result", attrs({ tabindex: -1 }));
    const announcer = h("span.vh", attrs({ role: "status" }));
    const box = h(
      "section.cl-invariant-box",
      attrs({ "aria-label": "Why is it safe?" }),
      h("p.cl-name", "Why is it safe?"),
      h("p", GOAL),
      list,
      h("div.cl-tools", checkButton, attemptLabel),
      result,
      announcer,
    );

    function clear() {
      stage?.destroy();
      stage = null;
      result.replaceChildren();
    }
    function checkSelection() {
      const chosen = [0, ...selected];
      const index = answers.findIndex(
        ({ missing, breaks }) =>
          chosen.every((i) => !missing.includes(i)) && chosen.some((i) => breaks.includes(i)),
      );
      tries += 1;
      if (index < 0) spoiler?.reveal();
      store.write({ picked: [...selected], tries, done: index < 0 || store.read().done });
      attemptLabel.textContent = pluralize(tries, "try").replace("trys", "tries");
      clear();
      const message = index < 0 ? showSuccess() : showCounterexample(index, chosen);
      announcer.textContent = message;
      result.focus(NO_SCROLL);
    }
    function showSuccess() {
      const message = "No step breaks them.";
      result.append(
        h("p.cl-verdict", attrs({ "data-kind": "holds" }), icon("check"), message),
        h(
          "p",
          "All of this is true at the start, and whatever happens next keeps it true. So it is true forever, and so is Agreement. You have just put together the proof that Paxos is safe.",
        ),
      );
      return message;
    }
    /** @param {number} index @param {number[]} chosen */
    function showCounterexample(index, chosen) {
      const { missing, breaks } = answers[index];
      const violated = chosen.filter((i) => breaks.includes(i));
      const names = joinWords(violated.map((i) => `“${pieces[i]}”`));
      const hasFalseStatement = violated.some((i) => untrue.includes(i));
      const message = `One step breaks ${names}.`;
      stage = createRunPlayer({ id: `out-${index}`, run: runs[index], step: 0 }, { load });
      const hint = h(
        "button.cl-hint",
        attrs({ type: "button" }),
        icon("bulb"),
        "What’s wrong with this configuration?",
      );
      hint.addEventListener("click", () => {
        const unsatisfied = missing.filter((i) => !untrue.includes(i)).map((i) => `“${pieces[i]}”`);
        hint.replaceWith(h("p", `It does not satisfy ${joinWords(unsatisfied)}.`));
      });
      result.append(
        h("p.cl-verdict", attrs({ "data-kind": "broken" }), signIcon("cross"), message),
        h(
          "p",
          hasFalseStatement
            ? "The starting configuration is fine. The statement is just not true of Paxos."
            : "Everything you picked is true before this step. Paxos can never reach that configuration, but your statements don’t rule it out. What’s odd about it?",
        ),
        stage.element,
        ...(hasFalseStatement ? [] : [hint]),
      );
      return message;
    }

    list.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const button = target.closest("[data-piece]");
      const i = Number(button?.dataset.piece);
      if (!button || !i) return;
      if (!selected.delete(i)) selected.add(i);
      button.ariaPressed = String(selected.has(i));
      clear();
    });
    checkButton.addEventListener("click", checkSelection);

    attachWidget(element, classes, box);
    return {
      destroy() {
        spoiler?.reveal();
        clear();
      },
    };
  }
  const modules = [load("decompress").then(({ unpack }) => unpack(packed))];
  return mountWhenLoaded(element, { name: "game", classes, modules }, build);
}
