/* Payloads for figures that other widgets embed. */

const FIGURE_HEIGHT = 410; // pixels
const STRIP_HEIGHT = 80;
const MAX_STOPS = 16; // longer runs stop only at major events

/** Return moments that make a figure stop at every step. @type {(run: Scene) => KeyMoment[][][]} */
export const stopAtEveryStep = ({ steps }) => [
  [Array.from({ length: steps.length + 1 }, (_, k) => ({ k }))],
];

/**
 * Return the payload for a figure of one run inside another widget.
 *
 * @type {(id: string, run: Scene, overrides?: Partial<FigurePayload>) => FigurePayload}
 */
export const createFigurePayload = (id, run, overrides) => ({
  version: 1,
  entries: [{ id, title: run.title, about: "", seeds: [[run]] }],
  height: FIGURE_HEIGHT + (overrides?.code && run.code ? STRIP_HEIGHT : 0),
  moments: run.steps.length <= MAX_STOPS ? stopAtEveryStep(run) : undefined,
  view: run.names.length > 3 && run.nodes[0].tally ? "ring" : undefined, // as in the chapters' votes
  autoplay: true,
  ...overrides,
});
