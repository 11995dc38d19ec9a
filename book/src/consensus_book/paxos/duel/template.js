/* Initial DOM of the duel. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";

const GOAL = "Order the events so that every ballot is outbid before it can choose a value.";

/** @param {DuelPayload} payload */
export function createTemplate({ title, modes }) {
  /**
   * @param {string} name
   * @param {string} text
   */
  const createButton = (name, text) =>
    h("button", attrs({ type: "button" }), icon(name), h("span", text));
  const createCounter = () => {
    const value = h("b.num");
    const label = h("span");
    return { value, label, el: h("div.cl-number", value, label) };
  };
  const modeButtons = modes.map(({ name }, i) =>
    h("button", attrs({ type: "button", "data-bid": i }), name),
  );
  const about = h("p.cl-about");
  const outbid = createCounter();
  const delivered = createCounter();
  const time = createCounter();
  const highScore = h("div.cl-number.best");
  const oldest = h("div.cl-oldest");
  const statusIcon = h("span.cl-sign");
  const statusText = h("span");
  const demoCaption = h("p.cl-why", attrs({ role: "status" }));
  const note = h("span.cl-note", attrs({ role: "status" }));
  const demoButton = createButton("bulb", "Show me how");
  const waitButton = createButton("clock", "Let time pass");
  const undoButton = createButton("undo", "Undo");
  const restartButton = createButton("reset", "Start over");
  const scene = h("div");
  const box = h(
    "section.cl-game",
    attrs({ "aria-label": title }),
    h("header.cl-head", h("h3.cl-title", title)),
    h("p.cl-goal", GOAL),
    h(
      "div.cl-opponents",
      attrs({ role: "group", "aria-label": "Retry strategy" }),
      h("span", attrs({ "aria-hidden": true }), "Strategy"),
      modeButtons,
      about,
    ),
    h(
      "div.cl-score",
      attrs({ role: "group", "aria-label": "Score" }),
      outbid.el,
      delivered.el,
      time.el,
      highScore,
      h(
        "div.cl-now",
        h("p.cl-game-status", attrs({ role: "status" }), statusIcon, statusText),
        oldest,
      ),
    ),
    h("div.cl-tools", waitButton, demoButton, undoButton, restartButton, note),
    demoCaption,
    h("div.cl-scene", scene),
  );

  return {
    box,
    modeButtons,
    about,
    outbid,
    delivered,
    time,
    highScore,
    oldest,
    statusIcon,
    statusText,
    demoCaption,
    note,
    scene,
    demoButton,
    waitButton,
    undoButton,
    restartButton,
  };
}
