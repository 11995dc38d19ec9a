/* Result panel: the verdict, per-case results, scores and a container for the counterexample. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { UNITS } from "./pass_record.js";

const FUZZ_TOOLTIP = "Try thousands of random schedules, biased toward common bugs";

/**
 * Status for each outcome kind. Any other kind is a failure.
 * @type {Record<string, LineKind>}
 */
const STATUSES = { passed: "holds", bound: "open" };
/** @type {Record<string, string>} */
const ICONS = { holds: "check", broken: "cross", open: "question" };

/** @param {boolean} isPlayground */
export function createResult(isPlayground) {
  const headline = h("h4", attrs({ "aria-level": isPlayground ? 2 : null })); // The playground shows no title.
  const explanation = h("p.cl-why");
  const extras = h("div");
  const lines = h("ul.cl-lines");
  const resumeButton = h(
    "button.cl-resume",
    attrs({ type: "button" }),
    icon("play"),
    "Search further",
  );
  const fuzzButton = h(
    "button.cl-resume",
    attrs({ type: "button", title: FUZZ_TOOLTIP }),
    icon("seed"),
    "Fuzz",
  );
  const scene = h("div");
  const runPicker = h("select", attrs({ "aria-label": "Run", hidden: true }));
  const sceneFrame = h("div.cl-scene", runPicker, scene);
  const staleNotice = h("p.cl-stale", "Your code has changed since this check.");
  const element = h(
    "div.cl-result",
    attrs({ tabindex: -1, "aria-label": "Check result", role: "region", hidden: true }),
    h("header", headline),
    explanation,
    extras,
    h("div.cl-result-actions", resumeButton, fuzzButton),
    staleNotice,
    sceneFrame,
    lines,
  );

  /**
   * Display an outcome and return its status.
   * @param {CheckResult} outcome
   */
  function show(outcome) {
    const status = STATUSES[outcome.kind] ?? "broken";
    element.dataset.kind = status;
    element.hidden = false;
    headline.replaceChildren(icon(ICONS[status]), outcome.headline);
    explanation.textContent = outcome.why;
    extras.replaceChildren(
      ...[
        outcome.hint && renderDetails("Hint", h("p", outcome.hint)),
        outcome.scores?.length && renderScores(outcome.scores),
        outcome.solution && renderDetails("Our solution", h("pre", outcome.solution)),
      ].filter((part) => part instanceof Element),
    );
    lines.replaceChildren(
      ...(outcome.lines ?? []).map(([status, text]) =>
        h(`li.${status}`, icon(ICONS[status]), h("span", text)),
      ),
    );
    lines.hidden = !outcome.lines?.length;
    resumeButton.hidden = !outcome.more;
    fuzzButton.hidden = resumeButton.hidden || !isPlayground;
    sceneFrame.hidden = !outcome.stage;
    return status;
  }
  /**
   * Open the first run, and let the reader choose among the others.
   * @param {StagePayload["entries"]} entries
   * @param {(index: number) => Promise<void>} open
   */
  function showRuns(entries, open) {
    runPicker.replaceChildren(...entries.map(({ title }) => h("option", title)));
    runPicker.hidden = entries.length < 2 && element.dataset.kind === "broken";
    runPicker.onchange = () => open(runPicker.selectedIndex);
    return open(0);
  }
  function hide() {
    element.hidden = sceneFrame.hidden = true;
  }
  return { element, resumeButton, fuzzButton, scene, staleNotice, show, showRuns, hide };
}

/** @param {string} summary @param {Element} content */
const renderDetails = (summary, content) =>
  h("details.cl-disclosure", h("summary", icon("right"), summary), content);

/** @param {Score[]} scores */
const renderScores = (scores) =>
  h(
    "ul.cl-scores",
    scores.map(({ name, yours, best, why: explanation }) =>
      h(
        "li",
        attrs({ "data-best": yours <= best }),
        h("b.num", yours),
        h("span", UNITS[name](yours)),
        h("span.cl-best", yours <= best ? [icon("check"), "best known"] : `best known: ${best}`),
        explanation && h("small", explanation),
      ),
    ),
  );
