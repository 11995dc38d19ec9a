/*
 * The state of a pane, which shows one run of a figure.
 *
 * The figure's player has a position among the key moments: 1.5 is halfway from the second to the
 * third. A pane's signals convert that into a time in its own picture, and a step of its own run.
 */

import { computed, type ReadonlySignal } from "@preact/signals";
import type { Session } from "../player/session.ts";
import { chooseMoments, getTime, listStories, placeOnDiagram } from "../player/stops.ts";
import type { Run } from "../scene/run.ts";
import { getStep, planTiming, type Timing } from "../scene/timing.ts";
import type { KeyMoment, Stop } from "../scene/types.ts";
import { isDiagram } from "../views/view.ts";
import type { FigurePayload } from "./payload.ts";

export interface PaneModel {
  session: Session;
  /** The timing of its key moments, and its position among them. */
  timing: ReadonlySignal<Timing>;
  position: ReadonlySignal<number>;
  /** The timing of the picture, which differs while that shows a step other than a key moment. */
  shown: ReadonlySignal<Timing>;
  /** The stop that the picture is at or has just left, and the next one. */
  around: ReadonlySignal<Stop[]>;
  /** The picture's time, and the step that it falls in. */
  u: ReadonlySignal<number>;
  k: ReadonlySignal<number>;
}

/** A step that isn't a key moment. It is shown until the player moves from `position`. */
export interface InspectedStep {
  run: Run;
  k: number;
  position: number;
}

interface PaneOptions {
  payload: FigurePayload;
  /** The index of the pane, and of its entry in the payload. */
  side: number;
  session: Session;
  /** Return the pane's position among the key moments. It may read signals. */
  getPosition(): number;
  inspected: ReadonlySignal<InspectedStep | null>;
}

export function createPaneModel(options: PaneOptions): PaneModel {
  const { payload, side, session, getPosition, inspected } = options;

  function plan(run: Run, moments: KeyMoment[]) {
    const timing = planTiming(run, moments);
    return isDiagram(payload) ? placeOnDiagram(run, timing) : timing;
  }

  const timing = computed(() => {
    const { seed, branch } = session.location.value;
    const run = session.run.value;
    // Captions apply only to the run that they were written for.
    const narration = seed === 0 ? payload.moments?.[side][branch] : undefined;
    return plan(run, fillCaptions(run, narration ?? chooseMomentsAfterFork(run)));
  });
  const position = computed(() => Math.min(getPosition(), timing.value.stops.length - 1));
  const shown = computed(() => {
    const step = inspected.value;
    if (step && step.run === session.run.value) return plan(step.run, [{ k: step.k }]);
    return timing.value;
  });
  const shownPosition = computed(() => Math.min(position.value, shown.value.stops.length - 1));
  const lastStop = computed(() => Math.floor(shownPosition.value));
  const around = computed(() => shown.value.stops.slice(lastStop.value, lastStop.value + 2));
  const u = computed(() => getTime(shown.value.stops, shownPosition.value));
  const k = computed(() => getStep(shown.value, u.value));
  return { session, timing, position, shown, around, u, k };
}

/** Return a run's own key moments. A fork starts with the first step that is its own. */
function chooseMomentsAfterFork(run: Run) {
  const lastSharedStep = run.fork?.step ?? -1;
  return chooseMoments(run).filter(({ k }) => k > lastSharedStep || k === run.stepCount);
}

/** Give each moment that has no caption the short caption of its step. */
function fillCaptions(run: Run, moments: KeyMoment[]) {
  const stories = listStories(run);
  return moments.map((moment) => ({ ...moment, text: moment.text || stories[moment.k] }));
}
