/* Decides which nodes, fields and messages a picture emphasizes. */

import { isInFlight, type Run } from "./run.ts";
import type { Focus, KeyMoment, Stop } from "./types.ts";

const MAX_SHOWN_STEPS = 5;

/** Return whether the steps between two key moments pass too quickly to read. */
export const isHurried = ([current, next]: KeyMoment[]) =>
  !!next?.focus && next.k - current.k > MAX_SHOWN_STEPS;

/**
 * Return the focus at step k: that of the key moment at k, if there is one, or else the node that
 * took the step and the messages that it handled. The messages that the next moment is about stay
 * in focus on the way there.
 *
 * `stops` holds the key moment at or before k and the next one, or nothing outside a figure.
 */
export function getFocus(run: Run, stops: KeyMoment[], k: number): Focus {
  const [current, next] = stops;
  const focus = [current, next].find((moment) => moment?.k === k)?.focus;
  if (focus) return focus;
  const step = run.steps[k - 1];
  const handled = isHurried(stops)
    ? []
    : step?.msg === undefined
      ? run.visibleMessages(k, k).flatMap((m) => (m.sent === k ? [m.id] : []))
      : [step.msg];
  const awaited = next?.focus?.messages.filter((id) => run.messages[id]?.sent <= k) ?? [];
  return {
    nodes: step && !["drop", "duplicate"].includes(step.kind) ? [step.node] : [],
    messages: [...new Set([...handled, ...awaited])],
    fields: [],
    since: next?.focus ? current.k : Math.max(k - 1, 0),
  };
}

/** Return the focus at step k, widened to every message on its way to a node that is up. */
export const getFullFocus = (run: Run, k: number): Focus => ({
  ...getFocus(run, [], k),
  messages: run.messages
    .filter((m) => isInFlight(m, k) && run.states[k][m.to].state !== "crashed")
    .map(({ id }) => id),
});

/** Return the stops before and after step k if the author chose their focus, or else null. */
export function getNarration([current, next = current]: Stop[], k: number) {
  if (!current?.focus || k < current.k || k > next.k) return null;
  return { current, next, focus: current.focus };
}
