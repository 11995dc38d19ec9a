/*
 * Decides when each step of a run happens on screen.
 *
 * A figure rests at its stops, and the way from one stop to the next is a leg. Within a leg, each
 * step gets the earliest time that keeps the order of events and lets its message fly or its timer
 * run down. So a broadcast fans out together, and a race is two things moving.
 */

import { clamp } from "../shared/values.ts";
import type { Run } from "./run.ts";
import { bisect } from "./timeline.ts";
import type { KeyMoment, Stop, Timer } from "./types.ts";

// All in seconds.
/** How long a message flies. One that its caption doesn't name is quicker. */
const FLIGHT = { named: 1, other: 0.7 };
/** How long a whole timer takes to run down, at least. */
export const RUN_DOWN = 1.2;
/** The end of a leg, in which the last messages set out and the last ripple fades. */
export const SETTLE = 0.55;
/** The gap between two events at one node that the reader should tell apart. */
const BEAT = 0.4;
/** The gap between any two steps. Without narration, they share `total`. */
const TICK = { min: 0.03, max: 0.15, total: 10 };

export interface Timing {
  /** The time of each step. Index 0 is the start of the run. */
  U: number[];
  /** A live run has none. */
  stops: Stop[];
  /** The simulated time that a whole ring stands for. */
  longestTimeout: number;
}

/** Return whether a timer fires at its due time. In a script, it may fire at any time. */
export const hasClock = ({ seed }: Run, timer: Timer): timer is [string, number, number] =>
  seed !== null && timer[2] !== null;

export const getStep = ({ U }: Pick<Timing, "U">, u: number) => bisect(U, u + 1e-9);

/** Time a run that stops at these moments. Steps after the last one never happen. */
export function planTiming(run: Run, moments: KeyMoment[]): Timing {
  const { steps, messages, states, T } = run;
  const longestTimeout = findLongestTimeout(run);
  const U = Array<number>(moments[0].k + 1).fill(0);
  const stops: Stop[] = [{ ...moments[0], u: 0, seconds: 0 }];

  for (const moment of moments.slice(1)) {
    const { k: first, u: start, focus: earlier } = stops.at(-1)!;
    const named = moment.focus && [...moment.focus.messages, ...(earlier?.messages ?? [])];
    const tick = named ? TICK.min : clamp(TICK.total / (moment.k - first), TICK.min, TICK.max);
    const noticed: number[] = []; // the time of each node's last event that the reader should notice
    const armed: number[] = []; // the time at which each node last set a timer
    let time = start;
    for (let k = first + 1; k <= moment.k; k++) {
      const { kind, node, msg = -1 } = steps[k - 1];
      const m = kind === "duplicate" ? undefined : messages[msg];
      const isNoticed = !m || !!named?.includes(msg);
      const elapsed = longestTimeout && Math.min((T[k] - T[k - 1]) / longestTimeout, 1);
      const limits = [time + Math.max(tick, RUN_DOWN * elapsed)];
      if (isNoticed) limits.push((noticed[node] ?? start) + BEAT);
      if (kind === "timeout") limits.push((armed[node] ?? start) + RUN_DOWN);
      // A crash must not hide behind the event before it.
      if (kind === "crash" || kind === "restart") limits.push(time + BEAT);
      if (m && m.from !== m.to && (kind === "deliver" || isNoticed || !named))
        limits.push(Math.max(start, U[m.sent]) + FLIGHT[isNoticed || !named ? "named" : "other"]);
      U[k] = time = Math.max(...limits);
      if (isNoticed) noticed[node] = time;
      if (!states[k - 1][node].timers || kind === "timeout") armed[node] = time;
    }
    stops.push({ ...moment, u: time + SETTLE, seconds: time + SETTLE - start });
  }
  return { U, stops, longestTimeout };
}

function findLongestTimeout(run: Run) {
  let longest = 0;
  for (const { timers = [] } of new Set(run.states.flat()))
    for (const timer of timers)
      if (hasClock(run, timer)) longest = Math.max(longest, timer[2] - timer[1]);
  return longest;
}
