/* Works out how far each message on the ring has traveled. */

import { isBlocked } from "../../scene/network.ts";
import { DROP_DURATION, messageProgress, type Run } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";

const UNDELIVERED_PROGRESS = 0.93; // undelivered messages stop here, just short of the receiver
const BLOCKED_PROGRESS = 0.36; // and those held by a partition stop short of the cut
const STALE_AGE = 2; // in display time
const MAX_STALE_MESSAGES = 20;
const FADE_DURATION = 0.3;

export interface Flight {
  /** The fraction of its route that the message has covered. */
  progress: number;
  isLost?: boolean;
  opacity?: number;
}

/** A message of the current step. One that is held is behind a partition. */
export interface Traveler {
  m: Message;
  isHeld: boolean;
}

const isUndelivered = (m: Message) => !m.fate || m.awaitsRestart;

const awaitsReceiver = (run: Run, m: Message, k: number) =>
  isUndelivered(m) && run.states[k][m.to].state === "crashed";

/** Return the messages to draw at step k. If many are old, they would cover the nodes, so skip those. */
export function listTravelers(run: Run, k: number): Traveler[] {
  const all = run.visibleMessages(k, k);
  const recent = all.filter((m) => awaitsReceiver(run, m, k) || run.U[k] - m.u0 < STALE_AGE);
  return (all.length - recent.length > MAX_STALE_MESSAGES ? recent : all).map((m) => ({
    m,
    isHeld:
      m.fate !== "drop" && m.end !== k + 1 && isBlocked(run, m, m.sent) && isBlocked(run, m, k),
  }));
}

/** Return the messages in flight at time u, and the number that have reached each crashed node. */
export function trackMessages(run: Run, travelers: Traveler[], u: number) {
  const k = run.stepAt(u);
  const flights = new Map<Message, Flight>();
  const unread = run.names.map(() => 0);
  for (const { m, isHeld } of travelers) {
    const progress = messageProgress(m, u);
    if (progress < 0) continue;
    if (isHeld) flights.set(m, { progress: Math.min(progress, BLOCKED_PROGRESS) });
    else if (awaitsReceiver(run, m, k)) {
      if (progress < 1) flights.set(m, { progress });
      else unread[m.to]++;
    } else if (isUndelivered(m))
      flights.set(m, { progress: Math.min(progress, UNDELIVERED_PROGRESS) });
    else if (m.fate === "drop" && u >= m.u1!) {
      const opacity = clamp((m.u1! + DROP_DURATION - u) / FADE_DURATION, 0, 1);
      flights.set(m, { progress, isLost: true, opacity });
    } else flights.set(m, { progress });
  }
  return { flights, unread };
}
