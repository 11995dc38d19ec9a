/* Exercise settings: the template, the system to check and an optional custom property. */

import { attrs, h } from "#widgets/shared/dom.js";

const TIME_LIMITS = [5, 10, 20, 30]; // In seconds.
const DEFAULT_TIME_LIMIT = { playground: 10, exercise: 30 }; // A correct solution must pass on slow machines too.

/** @param {ExercisePayload} payload */
export function createForm(payload) {
  const { templates = [], budgets = [], example } = payload;
  /**
   * @param {string} label
   * @param {Element} input
   */
  const createField = (label, input) => h("label", h("span", label), input);
  /**
   * @param {[string | number, string][]} options
   * @param {number} [initial]
   */
  const createSelect = (options, initial) => {
    const input = h(
      "select",
      options.map(([value, text]) => Object.assign(h("option", text), { value })),
    );
    if (initial !== undefined) input.value = initial;
    return input;
  };
  const systemFields = budgets.map((budget) => ({
    ...budget,
    input: createSelect(
      budget.labels.map((text, i) => /** @type {[number, string]} */ ([i, text])),
      budget.choices.indexOf(budget.default),
    ),
  }));
  const property = h(
    "input",
    attrs({
      type: "text",
      spellcheck: "false",
      autocapitalize: "off",
      autocomplete: "off",
      placeholder: example,
    }),
  );
  const templateSelect = createSelect([
    ["", "Choose one…"],
    ...templates.map(
      (template, i) => /** @type {[number, string]} */ ([i, template.about.split(/[:.]/)[0]]),
    ),
  ]);
  const templateDescription = h("p.cl-about");
  const timeSelect = createSelect(
    TIME_LIMITS.map((seconds) => /** @type {[number, string]} */ ([seconds, `${seconds} seconds`])),
    example ? DEFAULT_TIME_LIMIT.playground : DEFAULT_TIME_LIMIT.exercise,
  );
  const bounds =
    payload.bounds &&
    h(
      "details.cl-bounds",
      h("summary", "What is checked"),
      h("p", "Every schedule of each system below. The required outcomes must also be reachable."),
      h(
        "ul",
        payload.bounds.map((text) => h("li", text)),
      ),
    );
  const settings = [
    templates.length
      ? h(
          "div.cl-settings",
          createField("Start from", templateSelect),
          example && createField("Custom property", property),
          templateDescription,
        )
      : null,
    budgets.length
      ? h(
          "div.cl-settings",
          attrs({ role: "group", "aria-label": "The system" }),
          systemFields.map(({ label, input }) => createField(label, input)),
          createField("Time limit", timeSelect),
        )
      : null,
  ];
  return {
    systemFields,
    property,
    templateSelect,
    templateDescription,
    timeSelect,
    settings,
    bounds,
  };
}
