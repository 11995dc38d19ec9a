/*
 * The list of challenges. One at a time expands into an exercise or a Parsons puzzle. They can be
 * attempted in any order.
 */

import { attrs, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { createStore } from "#widgets/shared/store.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { readPassRecord, UNITS } from "../exercise/pass_record.js";

const MODE_LABELS = { puzzle: "Put lines in order", text: "Write it yourself" };

/* Challenges for which the reader chose the text editor over the puzzle. */
const modeStore = createStore("localStorage", "ladder", ({ typed }) => ({
  typed: /** @type {string[]} */ (Array.isArray(typed) ? typed : []),
}));

/** @param {HTMLElement} element @param {LadderPayload} payload @param {WidgetOptions} options */
export function mount(element, { challenges }, { request = null, load }) {
  const classes = ["cl-stage", "cl-ladder"];
  const isInBook = !!element.closest(".bd-article");
  const names = challenges.map(({ name }) => name);

  /**
   * Send the exercise's "check" requests as "challenge" requests, which add hints and scores.
   * @type {SendRequest | null}
   */
  const requestChallenge =
    request &&
    (({ exercise, ...message }, options) =>
      message.type === "check"
        ? request({ ...message, type: "challenge", challenge: exercise }, options)
        : request({ ...message, exercise }, options));

  /** @param {{ destroyed: boolean }} lifecycle @param {Modules["exercise"]} exercise @param {Modules["puzzle"]} puzzles */
  function build(lifecycle, exercise, puzzles) {
    /** @type {{ name: string, widget: { destroy: () => void }, container: HTMLElement, footer: HTMLElement } | null} */
    let active = null;

    /* -- Challenge list -- */
    const header = h("header");
    const rungs = challenges.map(({ name, title, teaches }, i) => {
      const mark = h("i", i + 1);
      const costs = h("span.cl-costs");
      const button = h(
        "button.cl-rung",
        attrs({ type: "button", "aria-expanded": false, "data-rung": name }),
        mark,
        h("span.cl-rung-title", h("b", title), h("small", teaches)),
        costs,
        icon("down"),
      );
      return {
        item: h("li", attrs({ id: isInBook && name }), h("h3", button)),
        button,
        mark,
        costs,
      };
    });
    const list = h(
      "ol.cl-rungs",
      rungs.map(({ item }) => item),
    );

    function draw() {
      const records = names.map((name) => readPassRecord(name));
      const next = findNextUnsolved(records.findLastIndex(({ passed }) => passed));
      rungs.forEach(({ item, mark, costs }, i) => {
        const { passed, least: lowest } = records[i];
        item.dataset.status = passed ? "passed" : i === next ? "next" : "";
        mark.replaceChildren(passed ? icon("check") : `${i + 1}`);
        costs.replaceChildren(
          ...(passed ? renderCosts(challenges[i], lowest) : [i === next ? h("em", "next") : ""]),
        );
      });
      const passedCount = records.filter(({ passed }) => passed).length;
      header.replaceChildren(
        h("p", h("b.num", `${passedCount} of ${names.length}`), " passed"),
        active && active.name === names[next]
          ? ""
          : renderNextButton(passedCount ? "Continue" : "Begin", next),
      );
      if (!active) return;
      const index = names.indexOf(active.name);
      active.footer.replaceChildren(
        records[index].passed ? renderNextButton("Continue", findNextUnsolved(index)) : "",
      );
    }
    /**
     * Return the next unsolved challenge after `index`, wrapping around, or -1 if there is none.
     * @param {number} index
     */
    function findNextUnsolved(index) {
      const unsolved = names.flatMap((name, i) => (readPassRecord(name).passed ? [] : [i]));
      return unsolved.find((i) => i > index) ?? unsolved[0] ?? -1;
    }
    /** @param {string} label @param {number} next */
    const renderNextButton = (label, next) =>
      next < 0
        ? ""
        : h(
            "button.cl-next-challenge",
            attrs({ type: "button", "data-next-challenge": names[next] }),
            `${label} with ${next + 1}: ${challenges[next].title}`,
          );

    /* -- Open challenge -- */
    function close() {
      if (!active) return;
      active.widget.destroy();
      active.container.remove();
      active.footer.remove();
      rungs[names.indexOf(active.name)].button.setAttribute("aria-expanded", "false");
      active = null;
    }
    /** @param {string} name */
    function open(name) {
      close();
      const { item, button } = rungs[names.indexOf(name)];
      const container = h("div.cl-open");
      const footer = h("div.cl-foot");
      item.append(container, footer);
      button.setAttribute("aria-expanded", "true");
      active = {
        name,
        container,
        footer,
        widget: mountChallenge(container, challenges[names.indexOf(name)]),
      };
      draw();
      if (isInBook) history.replaceState(history.state, "", `#${name}`);
    }
    /** @param {HTMLElement} container @param {Challenge} challenge */
    function mountChallenge(container, { name, title, task, starter, puzzle }) {
      const exercisePayload = { name, title, task, starter };
      if (!puzzle)
        return exercise.mount(container, exercisePayload, { request: requestChallenge, load });
      const answerMode = modeStore.read().typed.includes(name) ? "text" : "puzzle";
      const above = h(
        "div.cl-answer-modes",
        attrs({ role: "group", "aria-label": "Answer mode" }),
        Object.entries(MODE_LABELS).map(([key, label]) =>
          h(
            "button",
            attrs({ type: "button", "data-answer-mode": key, "aria-pressed": key === answerMode }),
            label,
          ),
        ),
      );
      if (answerMode === "text")
        return exercise.mount(container, exercisePayload, {
          request: requestChallenge,
          load,
          above,
        });
      return exercise.mount(
        container,
        { ...exercisePayload, starter: puzzle.given, record: `${name} puzzle` },
        {
          request: requestChallenge,
          load,
          above,
          createEditor: (parent, options) => puzzles.createPuzzle(parent, options, puzzle),
        },
      );
    }
    /** @param {string} answerMode */
    function setAnswerMode(answerMode) {
      if (!active) return;
      const { name } = active;
      const others = modeStore.read().typed.filter((key) => key !== name);
      modeStore.write({ typed: answerMode === "text" ? [...others, name] : others });
      open(name);
      const control = /** @type {any} */ (
        active.container.querySelector(`[data-answer-mode="${answerMode}"]`)
      );
      control.focus(NO_SCROLL);
    }

    /**
     * Open or close a challenge without moving its title in the viewport.
     * @param {string} name
     */
    function toggle(name) {
      const { button } = rungs[names.indexOf(name)];
      const before = button.getBoundingClientRect().top;
      if (active?.name === name) {
        close();
        draw();
      } else open(name);
      scrollBy({ top: button.getBoundingClientRect().top - before, behavior: "instant" });
    }
    /** @param {string} name */
    function goTo(name) {
      open(name);
      const { item, button } = rungs[names.indexOf(name)];
      item.scrollIntoView({ block: "start" });
      button.focus(NO_SCROLL);
    }
    function openFromUrl() {
      const name = location.hash.slice(1);
      if (isInBook && names.includes(name) && active?.name !== name) goTo(name);
    }
    const box = h("section", attrs({ "aria-label": "The ladder" }), header, list);
    box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const control = target.closest("[data-rung], [data-next-challenge], [data-answer-mode]");
      const { rung, nextChallenge, answerMode } = control?.dataset ?? {};
      if (answerMode) setAnswerMode(answerMode);
      else if (nextChallenge) goTo(nextChallenge);
      else if (rung) toggle(rung);
    });

    attachWidget(element, classes, box);
    draw();
    openFromUrl();
    window.addEventListener("hashchange", openFromUrl);
    return {
      destroy() {
        close();
        window.removeEventListener("hashchange", openFromUrl);
      },
    };
  }
  const modules = [load("exercise"), load("puzzle")];
  return mountWhenLoaded(element, { name: "ladder", classes, modules }, build);
}

/** @param {Challenge} challenge @param {Record<string, number>} lowest */
const renderCosts = ({ best }, lowest) =>
  Object.entries(UNITS)
    .filter(([name]) => name in lowest)
    .map(([name, unit]) =>
      h(
        "span",
        attrs({ "data-best": lowest[name] <= best[name] }),
        lowest[name] <= best[name] && [icon("check"), h("span.vh", "the best known: ")],
        h("b.num", lowest[name]),
        ` ${unit(lowest[name])}`,
      ),
    );
