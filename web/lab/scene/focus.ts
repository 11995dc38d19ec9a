/* Decides which nodes, fields and messages a picture emphasizes. */

import { isInFlight, type Run } from "./run.ts";
import type { Focus, KeyMoment } from "./types.ts";

const RECENT_STEPS = 6; // Their nodes stay in focus, which would otherwise flicker.

/**
 * Return the focus at step k: that of the key moment at k, if there is one, or else the node that
 * took the step and the messages that it handled. Between stops, earlier nodes stay in focus too.
 *
 * `stops` holds the stop at or before k and the next one, or nothing.
 */
export function getFocus(run: Run, stops: KeyMoment[], k: number): Focus {
  const stop = stops.find((moment) => moment.k === k);
  if (stop?.focus) return stop.focus;
  const step = run.steps[k - 1];
  const since = Math.max(stop || !stops.length ? k - 1 : stops[0].k, k - RECENT_STEPS, 0);
  const events = run.steps
    .slice(since, k)
    .filter(({ kind }) => !["drop", "duplicate"].includes(kind));
  const sent = () => run.visibleMessages(k, k).flatMap((m) => (m.sent === k ? [m.id] : []));
  return {
    nodes: [...new Set(events.map(({ node }) => node))],
    messages: stops[1]?.focus?.messages ?? (step?.msg === undefined ? sent() : [step.msg]),
    fields: [],
    since,
  };
}

/** Return the focus at step k, widened to every message on its way to a node that is up. */
export const getFullFocus = (run: Run, k: number): Focus => ({
  ...getFocus(run, [], k),
  messages: run.messages
    .filter((m) => isInFlight(m, k) && run.states[k][m.to].state !== "crashed")
    .map(({ id }) => id),
});
