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
 * Return a run in which each step that ran an edited line is about that line.
 *
 * @type {(run: Scene, own: Set<number>, original: string) => Scene}
 */
function emphasizeEdits(run, own, original) {
  const printed = new Set(original.split("\n").map((line) => line.trim()));
  /** @param {number} row */
  const isEdited = (row) => own.has(row) && !printed.has(run.code?.[row][1].trim() ?? "");
  const steps = run.steps.map((step) => ({
    ...step,
    line: step.lines?.find(([row]) => isEdited(row))?.[0] ?? step.line,
  }));
  return { ...run, steps };
}

/**
 * Mount a figure for one of a result's runs, and play it from the step where things went wrong.
 *
 * @param {Modules["figure"]} module
 * @param {HTMLElement} element
 * @param {object} shown
 * @param {CheckStage} shown.stage
 * @param {number} shown.index which of the stage's entries to play
 * @param {string} shown.text the code that was checked
 * @param {string} [shown.original] the listing that it was edited from
 * @param {boolean} shown.isBesideCode whether the editor is in view, and so can replace the strip
 * @param {number} [shown.height] in pixels
 * @param {WidgetOptions & StageOptions} options
 */
export function mountReplay(module, element, shown, options) {
  const { stage, index, text, original = text, isBesideCode, height } = shown;
  const { step = 0, ...entry } = stage.entries[index];
  const [[scene, ...branches]] = entry.seeds;
  const own = findOwnRows(scene.code ?? [], text);
  const run = emphasizeEdits(scene, own, original);
  const isAllInEditor = run.steps.every(({ lines = [] }) => lines.every(([row]) => own.has(row)));
  const moments = run.steps.length <= MAX_STOPS ? stopAtEveryStep(run) : undefined;
  if (moments && step) moments[0][0][step].text = run.steps[step - 1].caption; // to rest there longer
  const payload = createFigurePayload(entry.id, run, {
    entries: [{ ...entry, seeds: [[run, ...branches]] }],
    fields: stage.fields,
    roles: stage.roles,
    moments,
    code: !(isBesideCode && isAllInEditor),
    autoplay: false,
  });
  const figure = module.mount(element, { ...payload, height: height ?? payload.height }, options);
  figure.ready.then(() => {
    const isAnimated = isMotionAllowed();
    figure.goTo(isAnimated ? Math.max(step - 1, 0) : step); // let the message arrive
    if (isAnimated) figure.widget?.playback.play();
  });
  return figure;
}
