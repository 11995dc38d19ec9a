/* Divides a node's history into ranges of steps. */

import type { Run } from "../../scene/run.ts";
import type { NodeState, Span } from "../../scene/types.ts";

/** Return the ranges in which a node's state and value are constant. Step `b` begins the next. */
export function lifelineSpans({ states, N }: Run, node: number) {
  const spans: (Span & { state: NodeState })[] = [];
  for (const [k, { [node]: state }] of states.entries()) {
    const last = spans.at(-1);
    if (last?.state.state === state.state && last.state.value === state.value) continue;
    if (last) last.b = k;
    spans.push({ a: k, b: N + 1, state });
  }
  return spans;
}

export interface TimerSpan extends Span {
  due: number | null;
  hasEnded: boolean;
  /** The number of timers that were already set. */
  level: number;
}

/** Return the range in which each of a node's timers is set. */
export function timerSpans({ states, N }: Run, node: number) {
  const armed = new Map<string, TimerSpan>();
  const ended: TimerSpan[] = [];
  for (const [k, { [node]: state }] of states.entries()) {
    if (state === states[k - 1]?.[node]) continue;
    const timers = new Map(state.timers?.map(([name, from, due]) => [`${name} ${from}`, due]));
    for (const [key, span] of armed)
      if (!timers.has(key)) {
        ended.push({ ...span, b: k, hasEnded: true });
        armed.delete(key);
      }
    for (const [key, due] of timers)
      if (!armed.has(key)) armed.set(key, { a: k, b: N, due, hasEnded: false, level: armed.size });
  }
  return [...ended, ...armed.values()];
}
