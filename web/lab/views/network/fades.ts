/*
 * Decides when a message and its pill fade in and out, on the way from one stop to the next.
 * See trips.ts for legs and trips. Times are in seconds.
 */

import type { Message } from "../../scene/types.ts";
import { clamp, ramp } from "../../shared/values.ts";
import { coveredArea } from "../boxes.ts";
import type { Pose } from "./keyframes.ts";
import { addNote } from "./pills.ts";
import { endsIn, getPassingTime, type Leg, type Trip } from "./trips.ts";

const FADE = 0.25;

/** Return how long a fade takes. A leg always has time for two. */
const getFadeDuration = ({ from, to }: Leg) => Math.min(FADE, (to.u - from.u) / 2);

/** Return how visible a message is at time u, from 0 to 1. */
export function getOpacity(leg: Leg, message: Message, trip: Trip, u: number) {
  const fade = getFadeDuration(leg);
  let opacity = 1;
  if (!leg.fromPoses.has(message)) {
    // It appears as it sets out, and almost at once if it comes out of its sender.
    const entry = Math.max(trip.startTime, leg.from.u);
    const duration = trip.startFraction > 0 ? fade : fade / 4;
    opacity = ramp(u, entry, Math.min(entry + duration, leg.to.u));
  }
  if (!leg.toPoses.has(message)) {
    // The next stop doesn't show it. It fades when it arrives or is lost, or at once if neither
    // happens in this leg, and always early enough to be gone at the stop.
    const exit = Math.min(endsIn(leg, message) ? trip.endTime : leg.from.u, leg.to.u - fade);
    opacity *= 1 - ramp(u, exit, exit + fade);
  }
  return opacity;
}

/** Return whether a message is in focus at time u. The focus moves on after the first fade. */
export function isInFocusAt(leg: Leg, message: Message, u: number) {
  const before = leg.fromPoses.get(message);
  const after = leg.toPoses.get(message);
  const isEarly = u < leg.from.u + getFadeDuration(leg);
  const pose = isEarly ? (before ?? after) : (after ?? before);
  return pose?.isInFocus ?? false;
}

/**
 * Return the pose whose pill to show at time u, and how visible the pill is, from 0 to 1. A pill
 * never moves, and the old ones make way before the new ones appear, so no two ever overlap.
 */
export function getPillState(
  leg: Leg,
  message: Message,
  trip: Trip,
  u: number,
): { pose?: Pose; visibility: number } {
  const fade = getFadeDuration(leg);
  const before = leg.fromPoses.get(message);
  const after = leg.toPoses.get(message);

  if (
    before?.pill &&
    after?.pill &&
    before.pill.x === after.pill.x &&
    before.pill.y === after.pill.y
  ) {
    // The pill has the same place at both stops, so it stays in view throughout. If it gains a
    // note, such as "lost", the old pose is used until the trip ends.
    const awaitsNote = after.note && u < trip.endTime;
    return { pose: awaitsNote ? before : after, visibility: 1 };
  }
  // The first `fade` seconds of a leg are for old pills to leave. After that, show the new one.
  if (after?.pill && u >= leg.from.u + fade) {
    // The pill appears as its dot comes to rest. If the dot doesn't rest, the pill appears once the
    // dot has passed its place, so as not to hide the dot.
    const time = trip.isWaiting ? trip.endTime - fade : getPassingTime(trip, after.pill.fraction);
    const entry = clamp(time, leg.from.u + fade, leg.to.u - fade);
    return { pose: after, visibility: ramp(u, entry, entry + fade) };
  }
  if (!before?.pill) return { visibility: 0 };

  // An old pill stays for as long as its message does, unless a new one needs its place.
  const newPills = [];
  for (const { pill, note } of leg.toPoses.values()) if (pill) newPills.push(addNote(pill, note));
  const stays = !after && !coveredArea(addNote(before.pill, before.note), newPills);
  return { pose: before, visibility: stays ? 1 : 1 - ramp(u, leg.from.u, leg.from.u + fade) };
}
