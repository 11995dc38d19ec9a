/* A vote has too many steps to show each one, so a narrated ring keeps to what its captions mention. */

import { getFocus, getNarration } from "../../scene/focus.ts";
import { getOutcome, type Run } from "../../scene/run.ts";
import type { Focus, Message } from "../../scene/types.ts";
import type { Context, Frame } from "../view.ts";
import type { Flight } from "./flights.ts";

export type Emphasis = Pick<Focus, "nodes" | "messages" | "since">;

/** Return the nodes and messages to emphasize at step k. */
export function getEmphasis({ run, isDetailed }: Context, frame: Frame, k: number): Emphasis {
  const { u, stops = [] } = frame;
  const narration = getNarration(stops, k);
  if (frame.focus || !narration) {
    const focus = frame.focus ?? getFocus(run, stops, k);
    return isDetailed && frame.isPlaying ? { ...focus, messages: [] } : focus; // too fast to read
  }
  const { current, next, focus } = narration;
  const isAtStop = k === current.k;
  const arrivesSoon = (id: number) => takesEffect(run, run.messages[id], k, next.k);
  const kept = isAtStop ? focus.messages : focus.messages.filter(arrivesSoon);
  const awaited = (u > current.u && next.focus?.messages) || [];
  return {
    since: isAtStop ? focus.since : current.k,
    nodes: isAtStop ? focus.nodes : (next.focus?.nodes ?? []),
    messages: [...new Set([...kept, ...awaited.filter((id) => run.messages[id].sent <= k)])],
  };
}

/**
 * Return the flights to draw. At a stop, those are only the messages that a caption has mentioned.
 * Any other makes its whole trip on the way to the next stop.
 */
export function selectFlights(run: Run, frame: Frame, k: number, flights: Map<Message, Flight>) {
  const { u, stops = [], selected } = frame;
  const narration = getNarration(stops, k);
  if (!narration) return flights;
  const { current, next } = narration;
  const isUnderWay = u > current.u;
  const { mentioned } = isUnderWay ? next : current;
  const shown = new Map<Message, Flight>();
  for (const [m, flight] of flights)
    if (m.id === selected?.msg || mentioned.includes(m.id)) shown.set(m, flight);
    else if (isUnderWay && takesEffect(run, m, current.k, next.k)) {
      const start = Math.max(m.u0, current.u);
      const progress = Math.min((u - start) / (m.u1! - start), flight.progress);
      shown.set(m, { ...flight, progress });
    }
  return shown;
}

/** Return whether a message is received or lost after one step, and by another. */
function takesEffect(run: Run, m: Message, after: number, until: number) {
  const outcome = getOutcome(run, m, until);
  return (outcome === "received" || outcome === "lost") && m.end! > after;
}
