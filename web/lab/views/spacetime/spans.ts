/*
 * Divides a node's history into ranges of steps, for the space-time diagram: those in which its
 * lifeline looks the same, and those in which a timer is set.
 */

import type { Run } from "../../scene/run.ts";
import type { NodeState, Span } from "../../scene/types.ts";

export interface LifelineSpan extends Span {
  state: NodeState;
}

/**
 * Return the ranges in which a node's state and value are constant. A range's `last` step begins
 * the next one, so that of the final range is past the end of the run.
 */
export function lifelineSpans(run: Run, node: number) {
  const spans: LifelineSpan[] = [];
  for (const [k, states] of run.states.entries()) {
    const state = states[node];
    const current = spans.at(-1);
    if (current?.state.state === state.state && current.state.value === state.value) continue;
    if (current) current.last = k;
    spans.push({ first: k, last: run.stepCount + 1, state });
  }
  return spans;
}

export interface TimerSpan extends Span {
  due: number | null;
  hasEnded: boolean;
  /** The number of timers that were already set. */
  level: number;
}

/** Return the range in which each of a node's timers is set. Resetting one starts a new range. */
export function timerSpans(run: Run, node: number) {
  const running = new Map<string, TimerSpan>();
  const ended: TimerSpan[] = [];
  for (const [k, states] of run.states.entries()) {
    const state = states[node];
    if (k > 0 && state === run.states[k - 1][node]) continue;
    // The key includes the time at which a timer was set, so a reset looks like one timer ending
    // and another starting.
    const dueTimes = new Map(state.timers?.map(([name, setAt, due]) => [`${name} ${setAt}`, due]));
    for (const [key, span] of running) {
      if (dueTimes.has(key)) continue;
      ended.push({ ...span, last: k, hasEnded: true });
      running.delete(key);
    }
    for (const [key, due] of dueTimes) {
      if (running.has(key)) continue;
      running.set(key, {
        first: k,
        last: run.stepCount,
        due,
        hasEnded: false,
        level: running.size,
      });
    }
  }
  return [...ended, ...running.values()];
}
