/*
 * Says how far each message has come at each time between two stops.
 *
 * The way from one stop to the next is a leg, and a message's part in it is a trip: a steady move
 * between two fractions of its route. A message only ever moves forward. Times are in seconds.
 */

import { isLostAtRandom } from "../../scene/network.ts";
import type { Run } from "../../scene/run.ts";
import { SETTLE, type Timing } from "../../scene/timing.ts";
import type { Message, Stop } from "../../scene/types.ts";
import { easeOut, ramp } from "../../shared/values.ts";
import { mix } from "../curves.ts";
import { findWaitingPlace, type Keyframe } from "./keyframes.ts";

/**
 * A message that is lost at random covers `speed` routes per second, up to `limit` of its route.
 */
const LOST = { speed: 0.75, limit: 0.85 };

/** The way from one stop to another, with the messages that each of them shows. */
export interface Leg {
  from: Stop;
  to: Stop;
  fromPoses: Keyframe;
  toPoses: Keyframe;
}

export interface Trip {
  startTime: number;
  endTime: number;
  startFraction: number;
  endFraction: number;
  /** Whether the message is still in flight at the end of the leg, and so rests on its route. */
  isWaiting: boolean;
}

/** Return whether a message arrives or is lost during a leg. */
export const endsIn = (leg: Leg, { end }: Message) =>
  end !== null && leg.from.k < end && end <= leg.to.k;

/** Plan a message's part of a leg. `lastSeen` is how far it had come when a stop last showed it. */
export function planTrip(
  run: Run,
  timing: Timing,
  leg: Leg,
  message: Message,
  lastSeen?: number,
): Trip {
  const isWaiting = message.end === null || message.end > leg.to.k;
  const startTime = Math.max(timing.displayTimes[message.sent], leg.from.u);
  const endTime = isWaiting ? startTime + SETTLE : timing.displayTimes[message.end!];

  // A message that no stop has shown starts from its sender now, even if it was sent in an earlier
  // leg. If the sender has crashed since, that would look as if a crashed node were sending, so the
  // message starts partway along its route.
  const sender = run.states[leg.from.k][message.from];
  const isStranded = message.sent <= leg.from.k && sender.state === "crashed";
  const origin = isStranded ? findWaitingPlace(message) : 0;
  const startFraction = lastSeen ?? origin;

  function findEndFraction() {
    const pose = leg.toPoses.get(message);
    if (pose) return pose.fraction;
    if (isWaiting) return startFraction > 0 ? startFraction : findWaitingPlace(message);
    if (!isLostAtRandom(run, message)) return 1;
    return Math.min(startFraction + (endTime - startTime) * LOST.speed, LOST.limit);
  }
  const endFraction = findEndFraction();
  return {
    startTime,
    endTime,
    startFraction: Math.min(startFraction, endFraction),
    endFraction,
    isWaiting,
  };
}

/** Return the fraction that a message has reached at time u. One that has to wait slows down. */
export function getProgress(trip: Trip, u: number) {
  const elapsed = ramp(u, trip.startTime, trip.endTime);
  return mix(trip.startFraction, trip.endFraction, trip.isWaiting ? easeOut(elapsed) : elapsed);
}

/** Return when a message that doesn't wait passes a fraction of its route. */
export function getPassingTime(
  { startTime, endTime, startFraction, endFraction }: Trip,
  fraction: number,
) {
  if (endFraction <= startFraction) return startTime;
  return mix(startTime, endTime, ramp(fraction, startFraction, endFraction));
}
