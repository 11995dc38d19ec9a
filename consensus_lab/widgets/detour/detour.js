/*
 * Ladder diagram for FLP Lemma 3. Other events happen down the left side, and each rung applies
 * the same delayed event. Python computes the valency and caption of each rung.
 */

import { attrs, h, SUPPRESS_SHORTCUTS, s } from "../shared/dom.js";
import { nodeIcon, signDisc } from "../shared/glyphs.js";
import { attachWidget } from "../shared/widget.js";

/** @param {DetourDot} dot */
const renderDot = ({ shape, slot }) =>
  shape === "ne"
    ? s(
        "svg",
        attrs({ width: 22, height: 22, viewBox: "-11 -11 22 22", "aria-hidden": true }),
        signDisc("ne", 9),
      )
    : nodeIcon(shape, slot, 22);

let groupCount = 0; // Gives each radio group a unique name.

/**
 * @param {HTMLElement} element
 * @param {DetourPayload} payload
 */
export function mount(element, payload) {
  const fallback = [...element.childNodes];
  const classes = ["cl-stage", "cl-detour"];
  const { title, cases } = payload;
  const tabs = cases.map(({ name }, i) =>
    h("button", attrs({ type: "button", "data-case": i }), name),
  );
  const about = h("p.cl-about");
  const ladder = h(
    "div.ladder",
    attrs({
      role: "radiogroup",
      "aria-label": "Number of events before the delayed event",
    }),
  );
  const caption = h("p.cl-caption", attrs({ role: "status" }));
  const box = h(
    "section.cl-chart",
    attrs({ "aria-label": title }),
    h("header.cl-head", h("span.cl-title", title)),
    h("div.tabs", attrs({ role: "group", "aria-label": "Cases" }), tabs),
    about,
    ladder,
    caption,
  );
  let caseIndex = 0;
  let selected = 0;

  /** @param {number} stop */
  function selectRung(stop) {
    selected = stop;
    const { stops } = cases[caseIndex];
    for (const row of ladder.children) {
      const index = +row.dataset.at;
      row.dataset.now = row.matches(".rung") ? index === selected : index < selected;
    }
    ladder.querySelectorAll("input")[selected].checked = true;
    caption.textContent = stops[selected].caption;
  }

  /** @param {number} index */
  function openCase(index) {
    caseIndex = index;
    const { event, steps, stops, about: description } = cases[index];
    const name = `detour-${groupCount++}`;
    tabs.forEach((tab, i) => tab.setAttribute("aria-pressed", i === index));
    about.textContent = description;
    about.hidden = !description;
    ladder.replaceChildren(
      ...stops
        .flatMap(({ here, then }, i) => [
          h(
            "label.rung",
            attrs({ "data-at": i }),
            h("input", attrs({ type: "radio", name, value: i, ...SUPPRESS_SHORTCUTS })),
            renderDot(here),
            h("span.delayed-event", h("span", event)),
            renderDot(then),
            h("b", then.label),
          ),
          steps[i] &&
            h(
              "div.between",
              attrs({ "data-at": i, "data-same": steps[i].same }),
              h("span.other", steps[i].text),
              h("span.across", steps[i].same ? "does not commute" : "commutes"),
            ),
        ])
        .filter(Boolean),
    );
    selectRung(0);
  }

  box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
    const tab = /** @type {HTMLElement | null} */ (target.closest("[data-case]"));
    if (tab) openCase(+(tab.dataset.case ?? 0));
  });
  ladder.addEventListener(
    "change",
    (/** @type {TargetedEvent<Event, HTMLInputElement>} */ { target }) => selectRung(+target.value),
  );
  ladder.addEventListener(
    "pointerover",
    (/** @type {TargetedEvent<PointerEvent>} */ { target, buttons }) => {
      const rung = /** @type {HTMLElement | null} */ (target.closest(".rung"));
      if (buttons && rung) selectRung(+(rung.dataset.at ?? 0)); // Select while dragging.
    },
  );

  attachWidget(element, classes, box);
  openCase(0);
  return {
    get selected() {
      return selected;
    },
    destroy() {
      element.classList.remove(...classes);
      element.replaceChildren(...fallback);
    },
  };
}
