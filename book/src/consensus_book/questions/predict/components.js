/* Components shared by questions: answer inputs, the confidence picker and feedback. */

import { attrs, h, SUPPRESS_SHORTCUTS } from "#widgets/shared/dom.js";
import { icon, signIcon } from "#widgets/shared/glyphs.js";

export const CONFIDENCE_LABELS = ["A guess", "Fairly sure", "Certain"];
const CORRECT_FEEDBACK = ["Right. Good guess.", "Right.", "Right, and you knew it."];
const INCORRECT_FEEDBACK = [
  "No, and you had your doubts.",
  "No, but it’s a reasonable thing to think.",
  "No. Surprises like this one teach you the most.",
];

/** @param {Answer} answer */
export const getFeedback = ({ right, sure: confidence }) =>
  (right ? CORRECT_FEEDBACK : INCORRECT_FEEDBACK)[confidence];

/**
 * @param {string} selector
 * @param {object} attributes
 * @param {...any} children
 */
export const createButton = (selector, attributes, ...children) =>
  h(`button${selector}`, attrs({ type: "button", ...attributes }), ...children);

/**
 * Render the choices. After answering, each wrong choice expands to show its refutation.
 * @param {Choice[]} choices
 * @param {number | null} guess
 * @param {boolean} isAnswered
 * @param {number | null} expanded
 */
export const renderChoices = (choices, guess, isAnswered, expanded) =>
  h(
    "ul.cl-choices",
    choices.map(({ text, wrong }, i) => {
      const status = isAnswered && (wrong ? "wrong" : "right");
      const mark = status === "right" ? icon("check") : status && signIcon("cross");
      return h(
        "li",
        createButton(
          ".cl-choice",
          {
            "data-choice": i,
            "data-status": status,
            "aria-pressed": isAnswered ? null : guess === i,
            "aria-expanded": status === "wrong" ? expanded === i : null,
            disabled: status === "right",
          },
          h("i", mark),
          h("span", text),
          isAnswered && guess === i && h("b.cl-yours", "your answer"),
        ),
      );
    }),
  );

/**
 * Render a slider for a numeric answer.
 * @param {Amount} amount
 * @param {number | null} guess
 */
export function renderSlider({ most: max, unit }, guess) {
  const value = guess ?? Math.round(max / 5);
  const input = h(
    "input",
    attrs({
      ...SUPPRESS_SHORTCUTS,
      type: "range",
      min: 0,
      max,
      value,
      "aria-label": "Your prediction",
      "aria-valuetext": `${value} ${unit}`,
    }),
  );
  return h("div.cl-amount", input, h("output.num", guess === null ? "?" : value), h("span", unit));
}

/**
 * Render the reader's guess and the exact answer on a number line.
 * @param {Amount} amount
 * @param {number} guess
 */
export function renderScale({ exact, most: max, unit }, guess) {
  /** @param {string} kind @param {number} value @param {string} text */
  const mark = (kind, value, text) =>
    h(`span.${kind}`, attrs({ style: `--at: ${value / max}` }), h("b.num", value), text);
  return h(
    "div.cl-scale",
    mark("guess", guess, guess === exact ? "" : "you"),
    guess !== exact && mark("exact", exact, unit),
  );
}

/** @param {number | null} confidence */
export const renderConfidence = (confidence) =>
  h(
    "div.cl-confidence",
    attrs({ role: "group", "aria-label": "How sure are you?" }),
    h("span", "How sure are you?"),
    CONFIDENCE_LABELS.map((text, i) =>
      createButton(".cl-pill-button", { "data-sure": i, "aria-pressed": confidence === i }, text),
    ),
  );
