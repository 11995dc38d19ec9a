/*
 * Leads the eye to a node: a ring that runs down before its timer fires, and a ripple when it
 * changes. Both are redrawn on every frame, for the time on screen `u`, which is during step `k`.
 */

import { listTimeouts, type Run } from "../../scene/run.ts";
import { hasClock, RUN_DOWN, SETTLE, type Timing } from "../../scene/timing.ts";
import type { Timer } from "../../scene/types.ts";
import { classes, easeOut, isMotionAllowed, ramp, round } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { mix } from "../curves.ts";
import { attrs, g, path, setChildren, updateAttributes } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";
import type { Leg } from "./trips.ts";

// In pixels from a node.
const RING_GAP = { row: 3, other: 4.5 };
const RIPPLE = { start: 2, reach: 14 };

/**
 * Return a rounded outline at a distance from a box, which starts at the top and runs clockwise.
 */
function surround({ x, y, width, height }: Box, radius: number, gap: number) {
  const halfTop = round(width / 2 - radius);
  const side = round(height - 2 * radius);
  const r = round(radius + gap);
  const turn = (dx: number, dy: number) => `a${r} ${r} 0 0 1 ${dx * r} ${dy * r}`;
  const down = `h${halfTop}${turn(1, 1)}v${side}${turn(-1, 1)}`;
  const back = `h${-2 * halfTop}${turn(-1, -1)}v${-side}${turn(1, -1)}`;
  return `M${round(x)} ${round(y - height / 2 - gap)}${down}${back}Z`;
}

/** Create a ring around each node. All of them run down at the same rate. */
export function createTimers(context: Context, board: Board) {
  const { run, timing } = context;
  const rings = board.boxes.map((box, node) => {
    const outline = surround(box, board.radius, board.table ? RING_GAP.row : RING_GAP.other);
    const arc = path("left", outline, { pathLength: 1 });
    return { el: g(attrs({ "data-timer": node }), path("spent", outline), arc), arc };
  });
  const el = g();
  const watched = listWatchedNodes(context);

  /**
   * Return how much of the ring a timer has left, from 0 to 1. A timer with a due time follows
   * `now`, the simulated time. Any other keeps a full ring until it is about to fire, and then
   * follows `countdown`, the seconds on screen until it does.
   */
  function getRemainder(timer: Timer, now: number, countdown = RUN_DOWN) {
    if (!hasClock(run, timer)) return countdown / RUN_DOWN;
    const [_name, _set, due] = timer;
    return ramp(due - now, 0, timing.longestTimeout);
  }

  function draw(leg: Leg, k: number, u: number) {
    const now = getSimulatedTime(run, timing, leg, k, u);
    const countdowns = findCountdowns(run, timing, leg, k, u);
    const shown = [];
    for (const [node, state] of run.states[k].entries()) {
      const { timers = [] } = state;
      const countdown = countdowns.get(node);
      if (!timers.length) continue;
      const isWatched = watched.includes(node) && state.state !== "decided";
      if (!countdown && !isWatched && !context.isDetailed) continue;
      // An idle timer may fire at any time, but isn't about to. Its ring is faint.
      const isIdle = !countdown && !timers.some((timer) => hasClock(run, timer));
      const remainder = Math.min(...timers.map((timer) => getRemainder(timer, now, countdown)));
      const ring = rings[node];
      updateAttributes(ring.el, {
        class: classes("timer", !!countdown && "due", isIdle && "idle"),
      });
      // The arc's `pathLength` is 1, so this is one dash for the remainder, and then a gap that is
      // longer than the ring.
      updateAttributes(ring.arc, { "stroke-dasharray": `${remainder.toFixed(3)} 2` });
      shown.push(ring.el);
    }
    setChildren(el, shown);
  }
  return { el, draw };
}

/** Return the nodes whose timers a figure shows even while they aren't about to fire. */
function listWatchedNodes({ run, timeouts = [] }: Context) {
  const nodes = [...timeouts, ...listTimeouts(run)];
  // In a simulation, all the timers race with the one that fires.
  if (run.seed !== null && nodes.length) return [...run.names.keys()];
  return run.logs ? [] : nodes; // A scripted log would have too many.
}

/** Return the simulated time at time u. It stands still around a stop. */
function getSimulatedTime(run: Run, timing: Timing, leg: Leg, k: number, u: number) {
  if (k >= leg.to.k) return run.simulatedTimes[k];
  const elapsed = ramp(u, Math.max(timing.displayTimes[k], leg.from.u), timing.displayTimes[k + 1]);
  return mix(run.simulatedTimes[k], run.simulatedTimes[k + 1], elapsed);
}

/** Return the seconds that each node has left, if its timer fires soon and before the next stop. */
function findCountdowns(run: Run, timing: Timing, leg: Leg, k: number, u: number) {
  const countdowns = new Map<number, number>();
  for (let later = k + 1; later <= leg.to.k; later++) {
    const seconds = timing.displayTimes[later] - u;
    if (seconds >= RUN_DOWN - 1e-6) break;
    const { kind, node } = run.steps[later - 1];
    if (kind === "timeout" && !countdowns.has(node)) countdowns.set(node, seconds);
  }
  return countdowns;
}

/** Draw a ripple around each node that has just changed in a way that the picture shows. */
export function drawRipples(
  { run, timing }: Context,
  board: Board,
  leg: Leg,
  k: number,
  u: number,
) {
  const ripples = [];
  for (let recent = k; recent > leg.from.k; recent--) {
    const start = timing.displayTimes[recent];
    if (u - start >= SETTLE || !isMotionAllowed()) break;
    const elapsed = ramp(u, start, Math.min(start + SETTLE, leg.to.u));
    if (elapsed === 1 || !makesVisibleChange(run, board, leg, recent)) continue;
    const { node } = run.steps[recent - 1];
    const { state, value } = run.states[recent][node];
    const gap = RIPPLE.start + RIPPLE.reach * easeOut(elapsed);
    ripples.push(
      path("ripple", surround(board.boxes[node], board.radius, gap), {
        opacity: (0.7 * (1 - elapsed)).toFixed(2),
        "data-state": state,
        "data-slot": run.slot(value),
      }),
    );
  }
  return ripples;
}

/**
 * Return whether step k changes its node's status, or a field that the board shows. If the step
 * handles a message that is in focus, a change to any field is enough.
 */
function makesVisibleChange(run: Run, board: Board, leg: Leg, k: number) {
  const { node, set, msg } = run.steps[k - 1];
  if (run.states[k - 1][node].status !== run.states[k][node].status) return true;
  const isInFocus = msg !== undefined && leg.toPoses.get(run.messages[msg])?.isInFocus;
  const changed = set?.[node]?.fields ?? [];
  return changed.some(([name]) => isInFocus || board.fields[node].includes(name));
}
