/*
 * The state of a pane, which shows one run of a figure.
 *
 * A key moment, or just a moment, is a step of the run at which the figure pauses. A stop is a key
 * moment together with its time on screen. A `Timing` (scene/timing.ts) lists a run's stops, and
 * gives every step up to the last stop a time on screen too.
 *
 * The figure's player knows only a position, which counts stops from 0. Each pane converts that
 * into `u`, a time on screen, and then into `k`, the number of steps that have happened by then.
 * For example, with stops at steps 0, 4 and 9, at times 0, 2 and 6:
 *
 *     position   1.5, which is halfway from the second stop to the third
 *     around     the stops at steps 4 and 9
 *     u          4, which is halfway from time 2 to time 6
 *     k          the last step whose time is at most 4
 *
 * A figure can also be sent to a step between two stops, as when a notebook sets its `step`. That
 * is an inspected step. The picture then holds still at it, until the player moves.
 *
 * Positions from -1 to 0 are the lead-in, which shows the steps that the first caption is about.
 *
 * In this code, as in the model, a step is one event of the run. The reader sees other words: the
 * numbered "steps" of a figure are its moments, and Explore counts "events".
 */

import { computed, type ReadonlySignal } from "@preact/signals";
import type { Session } from "../player/session.ts";
import { chooseMomentsAfterFork, getTime, listStories, placeOnDiagram } from "../player/stops.ts";
import type { Run } from "../scene/run.ts";
import { getStep, planTiming, type Timing } from "../scene/timing.ts";
import type { KeyMoment, Stop } from "../scene/types.ts";
import { isDiagram } from "../views/view.ts";
import type { FigurePayload } from "./payload.ts";

export interface PaneModel {
  session: Session;
  /** The timing with all of the run's stops. Use it for anything about the whole timeline. */
  timing: ReadonlySignal<Timing>;
  /** The position among the stops of `timing`. It is fractional between two of them. */
  position: ReadonlySignal<number>;
  /** The seconds that the lead-in takes, or 0 if the first moment is the start of the run. */
  leadIn: ReadonlySignal<number>;
  /**
   * The timing to draw with, from which `around`, `u` and `k` follow. It is usually `timing`. While
   * a step is inspected, it has a single stop, at that step. In the lead-in, it has one more stop
   * before the others.
   */
  shown: ReadonlySignal<Timing>;
  /** The stop that the picture is at or has just left, and the next one if there is one. */
  around: ReadonlySignal<Stop[]>;
  /** The picture's time on screen. It changes on every frame of an animation. */
  u: ReadonlySignal<number>;
  /** The number of steps that have happened by time `u`. */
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

  const moments = computed(() => {
    const { seed, branch } = session.location.value;
    const run = session.run.value;
    // Captions apply only to the run that they were written for. A seed or a branch that the reader
    // has added has no narration, so it gets its scene's own key moments.
    const narration = seed === 0 ? payload.moments?.[side][branch] : undefined;
    return fillCaptions(run, narration ?? chooseMomentsAfterFork(run, session.isRecorded));
  });
  const timing = computed(() => plan(session.run.value, moments.value));
  const timingWithLeadIn = computed(() => {
    const [first] = moments.value;
    return plan(session.run.value, [getMomentBefore(first), ...moments.value]);
  });
  const leadIn = computed(() => {
    const [_before, first] = timingWithLeadIn.value.stops;
    return first.k > 0 ? first.seconds : 0;
  });
  const position = computed(() => Math.min(getPosition(), timing.value.stops.length - 1));
  const isLeadingIn = computed(() => position.value < 0);
  const shown = computed(() => {
    const step = inspected.value;
    if (step && step.run === session.run.value) return plan(step.run, [{ k: step.k }]);
    return isLeadingIn.value ? timingWithLeadIn.value : timing.value;
  });
  const shownPosition = computed(() => {
    if (isLeadingIn.value) return position.value + 1;
    return Math.min(position.value, shown.value.stops.length - 1);
  });
  const lastStop = computed(() => Math.floor(shownPosition.value));
  const around = computed(() => shown.value.stops.slice(lastStop.value, lastStop.value + 2));
  const u = computed(() => getTime(shown.value.stops, shownPosition.value));
  const k = computed(() => getStep(shown.value, u.value));
  return { session, timing, position, leadIn, shown, around, u, k };
}

/** Return the moment from which the lead-in starts. Nothing is in focus, so it shows no messages. */
function getMomentBefore(first: KeyMoment): KeyMoment {
  const k = first.focus?.since ?? Math.max(first.k - 1, 0);
  const isImplied = !first.focus || first.focus.isImplied;
  return { k, focus: { nodes: [], messages: [], fields: [], since: k, isImplied } };
}

/** Give each moment that has no caption the short caption of its step. */
function fillCaptions(run: Run, moments: KeyMoment[]) {
  const stories = listStories(run);
  return moments.map((moment) => ({ ...moment, text: moment.text || stories[moment.k] }));
}
