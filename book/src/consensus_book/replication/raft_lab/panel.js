/* The playground's controls, narration and missions. `update` derives them all from the run. */

import { attrs, h, SUPPRESS_SHORTCUTS } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { joinWords } from "#widgets/shared/text.js";

const VISIBLE_NOTES = 4;
const SYMBOLS = { "?": "vote request", "•": "heartbeat", "+": "entries", "✓": "yes", "−": "no" };

/** @type {(name: string, options: [unknown, string][]) => HTMLSelectElement} */
const createSelect = (name, options) =>
  h(
    "select",
    attrs({ "aria-label": name }),
    options.map(([value, text]) => h("option", attrs({ value: JSON.stringify(value) }), text)),
  );

/**
 * @param {RaftPayload} payload
 * @param {HTMLElement} ring
 * @param {HTMLElement} logs
 */
export function createPanel({ servers, rules, missions }, ring, logs) {
  const settings = {
    rule: createSelect(
      "Rule turned off",
      rules.map((rule) => [rule, rule]),
    ),
    servers: createSelect(
      "Servers",
      servers.map((n) => [n, `${n} servers`]),
    ),
    randomized: createSelect("Election timeouts", [
      [true, "Random timeouts"],
      [false, "Identical timeouts"],
    ]),
  };
  const controls = {
    play: h("button.cl-toggle"),
    slider: h("input", attrs({ type: "range", "aria-label": "Time", step: "any" })),
    speed: createSelect("Speed", [
      [0.1, "0.1×"],
      [0.3, "0.3×"],
      [1, "1×"],
      [3, "3×"],
    ]),
    command: h("button.cl-primary", "Send a command"),
    more: h("button", "More…"),
    restart: h("button", "Start over"),
    fuzz: h("button", "Search for a bug"),
    example: h("button", "Show a known failure"),
  };
  controls.speed.value = "1";
  const missionButtons = missions.map(({ id, title }, i) =>
    h("button", attrs({ "data-mission": id, title: "Show a hint" }), h("i", i + 1), title),
  );
  const notes = h("div.cl-notes");
  const status = h("p.cl-network", attrs({ role: "status" }));
  const violation = h("p.cl-violation", attrs({ role: "status" }));
  const el = h(
    "section.cl-playground",
    attrs({ "aria-label": "Raft playground", ...SUPPRESS_SHORTCUTS }),
    h(
      "div.cl-missions",
      attrs({ role: "group", "aria-label": "Missions", "aria-live": "polite" }),
      missionButtons,
    ),
    h(
      "div.cl-cluster",
      ring,
      h(
        "p.cl-symbols",
        Object.entries(SYMBOLS).map(([symbol, text]) =>
          h("span", h("i", attrs({ "data-symbol": symbol }), symbol), text),
        ),
      ),
    ),
    h("div.cl-details", logs, h("div.cl-story", violation, status, notes)),
    h("div.cl-bar", controls.play, controls.slider, controls.speed, controls.command),
    h("div.cl-bar", h("label", "Rule turned off", settings.rule), controls.more),
  );

  /** @type {(element: Element, text: string) => void} avoids repeating live announcements */
  function setText(element, text) {
    if (element.textContent !== text) element.textContent = text;
  }
  /** @param {RaftSpec} spec */
  function showSettings(spec) {
    for (const name of /** @type {const} */ (["rule", "servers", "randomized"]))
      settings[name].value = JSON.stringify(spec[name]);
  }
  /**
   * @param {import("./cluster.js").Snapshot} snapshot
   * @param {RaftExcerpt["notes"]} past
   */
  function update({ run, k, network }, past) {
    const [isolated, others] = [true, false].map((side) =>
      joinWords(run.names.filter((_, i) => network.isolated.includes(i) === side)),
    );
    const blocked = joinWords(network.blocked.map(([a, b]) => `${run.names[a]} → ${run.names[b]}`));
    setText(
      status,
      [isolated && `${isolated} can't reach ${others}.`, blocked && `Blocked: ${blocked}.`]
        .join(" ")
        .trim(),
    );
    const violated = run.violations.find(({ violated }) => violated <= k);
    setText(violation, violated ? `${violated.name} is violated: ${violated.why}.` : "");
    const recent = past.slice(-VISIBLE_NOTES).reverse();
    notes.replaceChildren(...recent.map(({ text }) => h("p", text)));
    if (!past.length)
      notes.append(h("p", "There's no leader yet, so every timer is running down."));
    for (const button of missionButtons) {
      const note = past.find(({ mission }) => mission === button.dataset.mission);
      if (!note || button.dataset.done) continue;
      button.dataset.done = `Done! ${note.text}`;
      button.title = note.text;
      button.firstChild.replaceChildren(icon("check"), h("span.vh", "Done: "));
    }
  }
  return { el, settings, controls, missionButtons, showSettings, update };
}
