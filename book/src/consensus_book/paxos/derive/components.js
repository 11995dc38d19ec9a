/* Stateless components that render a draft's code, prediction and search result. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon, signIcon } from "#widgets/shared/glyphs.js";
import { pluralize } from "#widgets/shared/text.js";
import { highlight } from "#widgets/stage/highlight.js";

export const VERDICTS = {
  holds: "It works",
  disagrees: "Two nodes disagree",
  stuck: "It gets stuck",
};
/** @type {Record<string, string>} */
const VERDICT_ICONS = { holds: "check", disagrees: "ne", stuck: "none" };
/**
 * CSS class for each diff prefix.
 * @type {Record<string, string>}
 */
const DIFF_CLASSES = { "+": ".add", "-": ".del" };
const GUESSES = [
  ["holds", "It works"],
  ["disagrees", "Two nodes can disagree"],
  ["stuck", "It can get stuck"],
];

/** @param {VerdictKind} kind */
export const renderVerdictIcon = (kind) =>
  kind === "holds" ? icon("check") : signIcon(VERDICT_ICONS[kind]);
/**
 * @param {string} selector
 * @param {object} attributes
 * @param {...any} children
 */
export const createButton = (selector, attributes, ...children) =>
  h(`button${selector}`, attrs({ type: "button", ...attributes }), ...children);

/**
 * Render source code or a unified diff.
 * @param {string} code
 * @param {string} label
 */
export function renderCode(code, label) {
  const allLines = code.split("\n");
  const isDiff = allLines[0].startsWith("@@"); // Blank context lines are omitted from diffs.
  const lines = isDiff ? allLines.slice(1).filter((text) => text !== " ") : allLines;
  /** @param {string} text */
  const renderLine = (text) =>
    text.startsWith("@@")
      ? h("span.gap", attrs({ "aria-hidden": true }), "⋯")
      : h(`span${DIFF_CLASSES[text[0]] ?? ""}`, highlight(text || " "));
  return h(
    "pre.cl-code",
    attrs({ tabindex: 0, role: "region", "aria-label": label }),
    h("code", lines.map(renderLine)),
  );
}
/**
 * Describe a search result in a sentence.
 * @param {Pick<Draft, "found">} draft
 */
export function describeResult({ found }) {
  const { kind, configurations, events, why } = found;
  if (kind === "holds")
    return `${pluralize(configurations, "configuration")} checked, with no violation.`;
  return `After ${pluralize(events, "event")}, ${why}.`;
}

/** @param {Pick<Draft, "found">} draft */
export const renderProperties = ({ found: { holds, breaks } }) =>
  h(
    "ul.cl-lines",
    holds.map((name) => h("li.holds", icon("check"), h("span", `${name} holds`))),
    breaks &&
      h(
        "li.violated",
        signIcon(breaks === "Agreement" ? "ne" : "none"),
        h("span", `${breaks} is violated`),
      ),
  );

/** @param {Draft} draft */
export function renderPrediction(draft) {
  const choices = GUESSES.map(([kind, text]) =>
    createButton(".cl-guess", { "data-guess": kind }, text),
  );
  return h(
    "div",
    h("h5", "The checker will try every schedule. What will it find?"),
    h("p.cl-checked", `Setup: ${draft.checked}.`),
    h("div.cl-guesses", attrs({ role: "group", "aria-label": "Your prediction" }), choices),
  );
}
