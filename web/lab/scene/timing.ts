/*
 * Decides when each step of a run happens on screen, in the network view.
 *
 * A figure rests at its stops, and the way from one stop to the next is a leg. Within a leg, each
 * step gets the earliest time that keeps the order of events and lets its message fly or its timer
 * run down. So a broadcast fans out together, and a race is two things moving. A time on screen is
 * called `u`, and is in seconds.
 *
 * There are two lists named `displayTimes`. A `Timing` has these times in seconds, and `getStep`
 * looks them up. A `Run` has places on the axis of the space-time diagram (see timeline.ts), and
 * `run.stepAt` looks those up.
 */

import { clamp } from "../shared/values.ts";
import type { Run } from "./run.ts";
import { bisect, EPSILON } from "./timeline.ts";
import type { KeyMoment, Stop, Timer } from "./types.ts";

/** How long a message flies. One that its caption doesn't name is quicker. */
const FLIGHT = { named: 1, other: 0.7 };
/** How long a whole timer takes to run down, at least. */
export const RUN_DOWN = 1.2;
/** The end of a leg, in which the last messages set out and the last ripple fades. */
export const SETTLE = 0.55;
/** The gap between two events at one node that the reader should tell apart. */
const BEAT = 0.4;
/**
 * The least gap between any two steps. With narration it is `min`. Without, the steps of a leg
 * divide `total` among them, within `min` and `max`.
 */
const TICK = { min: 0.03, max: 0.15, total: 10 };

export interface Timing {
  /** The time of each step. Index 0 is the start of the run. */
  displayTimes: number[];
  /** A live run has none. */
  stops: Stop[];
  /** The simulated time that a timer's whole ring stands for. */
  longestTimeout: number;
}

/**
 * Return whether a timer fires at its due time. A run without a seed wasn't simulated. In such a
 * run, a script for example, a timer may fire at any time.
 */
export function hasClock(run: Run, timer: Timer): timer is [string, number, number] {
  const [_name, _set, due] = timer;
  return run.seed !== null && due !== null;
}

/** Return the number of steps that have happened at time u. */
export const getStep = (timing: Pick<Timing, "displayTimes">, u: number) =>
  bisect(timing.displayTimes, u + EPSILON);

/** Time a run that stops at these moments. Steps after the last one never happen. */
export function planTiming(run: Run, [opening, ...moments]: KeyMoment[]): Timing {
  const timing: Timing = {
    displayTimes: Array<number>(opening.k + 1).fill(0),
    stops: [{ ...opening, u: 0, seconds: 0 }],
    longestTimeout: findLongestTimeout(run),
  };
  for (const moment of moments) addLeg(run, timing, moment);
  return timing;
}

/** Extend a timing from its last stop to a moment. */
function addLeg(run: Run, timing: Timing, moment: KeyMoment) {
  const { longestTimeout } = timing;
  const previous = timing.stops.at(-1)!;
  const start = previous.u;
  const isNarrated = !!moment.focus;
  // The IDs of the messages that the captions at either end of the leg are about.
  const named = moment.focus ? [...moment.focus.messages, ...(previous.focus?.messages ?? [])] : [];
  const tick = isNarrated
    ? TICK.min
    : clamp(TICK.total / (moment.k - previous.k), TICK.min, TICK.max);
  // By node, the time of its last event that the reader should notice, and of its last new timer.
  const lastNoticed = run.names.map(() => start);
  const lastArmed = run.names.map(() => start);

  let time = start;
  for (let k = previous.k + 1; k <= moment.k; k++) {
    const { kind, node, msg } = run.steps[k - 1];
    const message = kind === "deliver" || kind === "drop" ? run.messages[msg] : undefined;
    // The reader should notice every step, except those that handle a message that isn't named.
    const isNoticed = !message || named.includes(message.id);

    // The simulated time since the previous step, as a share of a timer's whole ring. The step
    // waits for the rings to run down by that much.
    const timerShare = longestTimeout
      ? Math.min((run.simulatedTimes[k] - run.simulatedTimes[k - 1]) / longestTimeout, 1)
      : 0;
    // The step happens as soon as all of these times have passed.
    const limits = [time + Math.max(tick, RUN_DOWN * timerShare)];
    if (isNoticed) limits.push(lastNoticed[node] + BEAT);
    if (kind === "timeout") limits.push(lastArmed[node] + RUN_DOWN);
    // A crash must not hide behind the event before it.
    if (kind === "crash" || kind === "restart") limits.push(time + BEAT);
    if (message && message.from !== message.to) {
      const departure = Math.max(start, timing.displayTimes[message.sent]);
      if (isNoticed || !isNarrated) limits.push(departure + FLIGHT.named);
      else if (kind === "deliver") limits.push(departure + FLIGHT.other);
    }

    time = Math.max(...limits);
    timing.displayTimes[k] = time;
    if (isNoticed) lastNoticed[node] = time;
    // A timer's ring needs time to run down before it fires. Assume that a timer was set in this
    // step if one has just fired, or if the node had none before.
    if (kind === "timeout" || !run.states[k - 1][node].timers) lastArmed[node] = time;
  }
  timing.stops.push({ ...moment, u: time + SETTLE, seconds: time + SETTLE - start });
}

function findLongestTimeout(run: Run) {
  let longest = 0;
  for (const { timers = [] } of new Set(run.states.flat()))
    for (const timer of timers) {
      if (!hasClock(run, timer)) continue;
      const [_name, set, due] = timer;
      longest = Math.max(longest, due - set);
    }
  return longest;
}
