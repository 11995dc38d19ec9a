/* How far a message has come at each time. It only ever moves forward. */

import { findCutStep } from "../../scene/network.ts";
import type { Run } from "../../scene/run.ts";
import { SETTLE, type Timing } from "../../scene/timing.ts";
import type { Message, Stop } from "../../scene/types.ts";
import { ramp } from "../../shared/values.ts";
import { mix } from "../curves.ts";
import { findWaitingPlace, type Keyframe } from "./keyframes.ts";

/** A message that is lost at random covers `speed` routes per second, and at most `limit` of its route. */
const LOST = { speed: 0.75, limit: 0.85 };

/** The way from stop `a` to stop `b`, with the messages that each shows. */
export interface Leg {
  a: Stop;
  b: Stop;
  from: Keyframe;
  to: Keyframe;
}

/** From time `start` to `end`, a message goes from the fraction `f0` of its route to `f1`. */
export interface Trip {
  start: number;
  end: number;
  f0: number;
  f1: number;
  /** Whether it then waits on its route. */
  isWaiting: boolean;
}

/** Return whether a message arrives or is lost during a leg. */
export const endsIn = ({ a, b }: Leg, { end }: Message) => end !== null && a.k < end && end <= b.k;

/** Plan a message's part of a leg. `lastSeen` is how far it had come when a stop last showed it. */
export function planTrip(run: Run, { U }: Timing, leg: Leg, m: Message, lastSeen?: number): Trip {
  const { a, b, to } = leg;
  const isWaiting = m.end === null || m.end > b.k;
  // A message that no stop has shown leaves now, but it must not come out of a crashed node.
  const isStranded = m.sent <= a.k && run.states[a.k][m.from].state === "crashed";
  const f0 = lastSeen ?? (isStranded ? findWaitingPlace(m) : 0);
  const start = Math.max(U[m.sent], a.u);
  const end = isWaiting ? start + SETTLE : U[m.end!];
  const isLostAtRandom = m.fate === "drop" && findCutStep(run, m) === undefined;
  const reach = isLostAtRandom ? Math.min(f0 + (end - start) * LOST.speed, LOST.limit) : 1;
  const f1 = to.get(m)?.f ?? (isWaiting ? f0 || findWaitingPlace(m) : reach);
  return { start, end, f0: Math.min(f0, f1), f1, isWaiting };
}

/** Return how far a message has come at time u. One that has to wait slows down first. */
export function getProgress({ start, end, f0, f1, isWaiting }: Trip, u: number) {
  const t = ramp(u, start, end);
  return mix(f0, f1, isWaiting ? t * (2 - t) : t);
}

/** Return when a message that doesn't wait passes the fraction f of its route. */
export const getPassingTime = ({ start, end, f0, f1 }: Trip, f: number) =>
  f1 > f0 ? mix(start, end, ramp(f, f0, f1)) : start;
