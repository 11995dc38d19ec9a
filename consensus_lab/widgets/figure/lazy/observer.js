/* "What B sees": replaces each run's picture with one node's own events and state. */

import { attrs, h } from "../../shared/dom.js";
import { icon } from "../../shared/glyphs.js";
import { chipsHtml } from "../../stage/chips.js";

/** The events that a node notices. @type {Record<string, string>} */
const VERBS = { deliver: "from", propose: "proposes", timeout: "times out", restart: "restarts" };

/**
 * Return what a node knows at the stage's current step: its events in order, and its card.
 *
 * @param {Stage} stage
 * @param {number} node
 * @param {string[]} shown the fields on the card
 */
function renderKnowledge({ run, k }, node, shown) {
  const steps = run.steps.slice(0, k).filter((step) => step.node === node && VERBS[step.kind]);
  const received = steps.map(({ msg }) => run.messages[msg ?? -1]);
  const events = steps.map(({ kind, value }, i) => {
    const m = received[i];
    if (!m) return h("li", h("b", VERBS[kind]), value && chipsHtml(run, [value]));
    const pill = h("span.pill", h("b", m.label), chipsHtml(run, m.content));
    return h("li", `${VERBS[kind]} ${run.names[m.from]}`, pill);
  });
  const silent = run.names.filter((_, i) => i !== node && !received.some((m) => m?.from === i));
  const last = run.states.findLast((views, j) => j <= k && views[node].state !== "crashed");
  const { state, value, fields } = (last ?? run.states[0])[node]; // a node can't see its own crash
  const card = h(
    "div.own-card",
    h("p", h("i", run.names[node]), h("b", state === "voted" ? "undecided" : state)),
    fields
      .filter(([name]) => shown.includes(name))
      .map(([name, chips]) => h("p", h("span.field", name), chipsHtml(run, chips))),
  );
  if (state === "decided" && value) card.firstChild.append(chipsHtml(run, [value]));
  const unknown = silent.map((name) => h("p.unknown", h("i", "?"), `nothing from ${name}`));
  return [h("ol", events), h("div", card, unknown)];
}

/**
 * Add the view to each pane, and return the button that toggles it.
 *
 * @param {import("../pane.js").Pane[]} panes
 * @param {number} node
 */
export function createObserver(panes, node) {
  const [{ stage }] = panes;
  const name = stage.run.names[node];
  const title = `What ${name} sees`;
  const button = h(
    "button.cl-observe",
    attrs({ "aria-label": title }),
    icon("eye"),
    h("span", h("span", "What "), name, h("span", " sees")),
  );
  const shown = stage.display.fields?.[node] ?? panes.flatMap(({ stage }) => stage.run.shown[node]);
  const views = panes.map(({ el }) =>
    el.appendChild(
      h("div.cl-observed", attrs({ role: "group", "aria-label": title, tabindex: 0 })),
    ),
  );
  const verdict = h("b.cl-likeness", attrs({ role: "status" }));
  panes[1]?.el.append(verdict);
  let isOn = false;
  let isRequested = false;

  function render() {
    button.setAttribute("aria-pressed", isOn);
    panes.forEach(({ el, stage }, i) => {
      el.classList.toggle("observed", isOn);
      if (isOn) views[i].replaceChildren(h("b", title), ...renderKnowledge(stage, node, shown));
    });
    const isSame = views[0].isEqualNode(views[1] ?? null);
    const text = isSame ? `${name} can’t tell them apart` : `${name} can tell them apart`;
    if (verdict.textContent !== text) verdict.textContent = text;
  }
  button.addEventListener("click", () => {
    isOn = !isOn;
    render();
  });
  render();

  return {
    button,
    render,
    /**
     * Follow the narration when it switches the view.
     *
     * @param {boolean} isObserved
     * @param {boolean} isAtStop between stops, one run may be ahead of the other
     */
    follow(isObserved, isAtStop) {
      verdict.hidden = !isAtStop;
      if (isObserved === isRequested) return;
      isOn = isRequested = isObserved;
      render();
    },
  };
}
