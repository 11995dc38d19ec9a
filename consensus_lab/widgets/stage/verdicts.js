/* Property status chips and the panel of values that can still be decided. */

import { attrs, h } from "../shared/dom.js";
import { isPresent } from "../shared/values.js";
import { splitCamelCase } from "../shared/text.js";
import { icon, signIcon, swatch } from "../shared/glyphs.js";

const MAX_CHIPS = 3; // if more properties hold, collapse them into one chip

/**
 * @param {Property} p
 * @param {number} k
 * @param {number} N
 */
export function getStatus(p, k, N) {
  if (isPresent(p.violated) && k >= p.violated) return "violated";
  if (p.eventual) return isPresent(p.met) && k >= p.met ? "holds" : "still open";
  return k === N ? "holds" : "holds so far";
}
/**
 * @param {Property} p
 * @param {string} state
 */
function createChip(p, state) {
  const isPending = state === "still open";
  const name = h("b", splitCamelCase(p.name));
  const step = `${p.violated}`;
  if (state !== "violated")
    return h(
      isPending ? "span.cl-chip.open" : "span.cl-chip",
      icon(isPending ? "dots" : "check"),
      name,
      h("span", state),
    );
  return h(
    "button.cl-chip.violated",
    attrs({ "data-k": step, title: `${p.why ? `${p.why}. ` : ""}Go to step ${step}` }),
    signIcon(p.sign),
    name,
    " ",
    h("span", h("span.long", "violated at step"), h("span.short", "at"), ` ${step}`),
  );
}
/**
 * @param {Run} run
 * @param {string[]} values
 * @param {string[]} decided
 */
export function describeOutcome(run, values, decided) {
  /** @param {string} value */
  const name = (value) => h("span", swatch(run.slot(value)), h("b", value));
  /** @param {string} text */
  const word = (text) => h("span", text);
  /**
   * @param {string[]} all
   * @param {string} conjunction
   */
  const list = (all, conjunction) =>
    all.flatMap((value, j) =>
      j && j === all.length - 1 ? [word(conjunction), name(value)] : [name(value)],
    );
  const rest = values.filter((value) => !decided.includes(value));
  if (decided.length > 1) return ["Ends in", list(decided, "and")];
  if (!values.length)
    return ["Can still end in", h("span", signIcon("none"), h("b", "nothing: stuck"))];
  if (decided.length)
    return [
      "Ends in",
      [name(decided[0]), rest.length > 0 && [word("and possibly"), ...list(rest, "or")]],
    ];
  return [
    "Can still end in",
    values.length > 1 ? list(values, "or") : [word("only"), name(values[0])],
  ];
}
/** @type {(run: Run, k: number) => string[]} the distinct values decided after k steps */
export const getDecided = (run, k) => [
  ...new Set(
    run.states[k].flatMap(({ state, value }) =>
      state === "decided" && value !== null ? [value] : [],
    ),
  ),
];
/**
 * Create an expandable chip that summarizes the properties that hold.
 *
 * @param {string[]} states
 */
function createSummaryChip(states) {
  const status = states.includes("holds so far") ? "hold so far" : "hold";
  return h(
    "button.cl-chip.all",
    attrs({ "data-do": "chips", "aria-expanded": false, title: "Show all properties" }),
    icon("check"),
    h("b", `${states.length} properties`),
    h("span", status),
  );
}
/** @param {Stage} stage */
export function createVerdicts(stage) {
  const el = h("div.cl-props", attrs({ role: "group", "aria-label": "Properties" }));
  const outcomes = h(
    "div.cl-outcomes",
    attrs({
      role: "group",
      "aria-label": "What can still be decided",
    }),
  );
  let renderedKey = "";
  let isExpanded = false;
  function update() {
    const { run, k } = stage;
    const states = run.properties.map((p) => getStatus(p, k, run.N));
    const values = run.valency[k];
    const decided = getDecided(run, k);
    const satisfied = states.filter((state) => state.startsWith("holds"));
    const folded = !isExpanded && satisfied.length > MAX_CHIPS;
    const key = JSON.stringify([states, values, decided, folded]);
    if (key === renderedKey) return;
    renderedKey = key;
    const focus = el.contains(stage.focused()) && stage.focused().dataset.k;
    const canExplain =
      stage.request && !stage.game && !run.annotation && states.includes("violated");
    el.replaceChildren(
      ...run.properties.flatMap((p, j) =>
        folded && satisfied.includes(states[j]) ? [] : [createChip(p, states[j])],
      ),
      ...(folded ? [createSummaryChip(satisfied)] : []),
      ...(canExplain ? [h("button.cl-explain", attrs({ "data-do": "why" }), "Why?")] : []),
    );
    if (focus) (el.querySelector(`[data-k="${focus}"]`) ?? stage.box).focus();
    outcomes.hidden = !run.valency.some(Boolean);
    outcomes.style.visibility = values ? "" : "hidden"; // keep its space
    if (values) {
      const [prefix, label] = describeOutcome(run, values, decided);
      outcomes.replaceChildren(prefix, h("div", label));
    }
  }
  return {
    el,
    outcomes,
    update,
    expand() {
      isExpanded = true;
      update();
      el.querySelector("button")?.focus();
    },
    load() {
      renderedKey = "";
    },
  };
}
