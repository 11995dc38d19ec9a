/* Plays a checked run, and shows each step's lines and values in the editor. */

import { createFigurePayload, stopAtEveryStep } from "#widgets/figure/embedded.js";
import { isMotionAllowed } from "#widgets/shared/widget.js";
import { chipsHtml } from "#widgets/stage/chips.js";

const MAX_STOPS = 60; // longer runs stop only at major events

/**
 * Return the indexes of the rows of a run's source that are lines of `text`. The others belong to
 * parent classes, whose listings are separated by rows without a number.
 *
 * @param {CodeRow[]} code
 * @param {string} text
 */
function findOwnRows(code, text) {
  const lines = text.split("\n");
  /** @type {number[][]} */
  const listings = [[]];
  code.forEach(([number], row) => (number ? listings.at(-1)?.push(row) : listings.push([])));
  /** @param {number} row */
  const isOwn = (row) => lines[Number(code[row][0]) - 1]?.trim() === code[row][1].trim();
  return new Set(listings.filter((rows) => rows.every(isOwn)).flat());
}

/**
 * Return the lines of `text` that ran in step k.
 *
 * @type {(run: Run, k: number, text: string) => TracedLine[]}
 */
export function listTracedLines(run, k, text) {
  const { code = [] } = run;
  const { lines = [], line: key } = run.steps[k - 1] ?? {};
  const own = findOwnRows(code, text);
  return lines
    .filter(([row]) => own.has(row))
    .map(([row, note]) => ({
      line: Number(code[row][0]),
      values: note?.length ? chipsHtml(run, note) : null,
      isKey: row === key,
    }));
}

/**
 * Mount a figure for one of a result's runs, and play it from the step where things went wrong.
 *
 * @param {Modules["figure"]} module
 * @param {HTMLElement} element
 * @param {{ stage: CheckStage, index: number, text: string, isBesideCode: boolean, height?: number }} shown
 * @param {WidgetOptions & StageOptions} options
 */
export function mountReplay(module, element, shown, options) {
  const { stage, index, text, isBesideCode, height } = shown;
  const { fields, roles } = stage;
  const entry = stage.entries[index];
  const [[run]] = entry.seeds;
  const step = entry.step ?? 0;
  const own = findOwnRows(run.code ?? [], text);
  const isAllInEditor = run.steps.every(({ lines = [] }) => lines.every(([row]) => own.has(row)));
  const moments = run.steps.length <= MAX_STOPS ? stopAtEveryStep(run) : undefined;
  if (moments && step) moments[0][0][step].text = run.steps[step - 1].caption; // to rest there longer
  const code = !(isBesideCode && isAllInEditor);
  const overrides = { entries: [entry], moments, fields, roles, code, autoplay: false };
  const payload = createFigurePayload(entry.id, run, overrides);
  const figure = module.mount(element, { ...payload, height: height ?? payload.height }, options);
  figure.ready.then(() => {
    const isAnimated = isMotionAllowed();
    figure.goTo(isAnimated ? Math.max(step - 1, 0) : step); // let the message arrive
    if (isAnimated) figure.widget?.playback.play();
  });
  return figure;
}
