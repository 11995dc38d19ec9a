/* Leads the eye to a node: a ring that runs down before its timer fires, and a ripple when it changes. */

import type { Run } from "../../scene/run.ts";
import { hasClock, RUN_DOWN, SETTLE, type Timing } from "../../scene/timing.ts";
import type { Field, NodeState } from "../../scene/types.ts";
import { classes, isMotionAllowed, ramp, round } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { mix } from "../curves.ts";
import { attrs, g, path, setChildren, updateAttributes } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";
import type { Leg } from "./trips.ts";

const RIPPLE_REACH = 14; // pixels

/** Return a rounded outline at a distance from a box, which starts at the top and runs clockwise. */
function surround({ x, y, width, height }: Box, radius: number, gap: number) {
  const [w, h] = [width / 2 - radius, height - 2 * radius].map(round);
  const r = round(radius + gap);
  const turn = (dx: number, dy: number) => `a${r} ${r} 0 0 1 ${dx * r} ${dy * r}`;
  const right = `h${w}${turn(1, 1)}v${h}${turn(-1, 1)}`;
  const left = `h${-2 * w}${turn(-1, -1)}v${-h}${turn(1, -1)}`;
  return `M${round(x)} ${round(y - height / 2 - gap)}${right}${left}Z`;
}

/** Unless detailed, timers matter only if one fires, and until a decision. A script of a log has too many. */
const isTimerRelevant = ({ run, isDetailed }: Context, { state }: NodeState) =>
  isDetailed || (run.hasTimeouts && !(run.logs && run.seed === null) && state !== "decided");

/** Return the simulated time at time u, which is during step k. It stands still around a stop. */
function getClock({ T }: Run, { U }: Timing, { a, b }: Leg, k: number, u: number) {
  return k < b.k ? mix(T[k], T[k + 1], ramp(u, Math.max(U[k], a.u), U[k + 1])) : T[k];
}

/** Create a ring around each node. All of them run down at the same rate. */
export function createTimers(context: Context, board: Board) {
  const { run, timing } = context;
  const { U, longestTimeout } = timing;
  const rings = board.boxes.map((box, node) => {
    const d = surround(box, board.radius, board.table ? 3 : 4.5);
    const arc = path("left", d, { pathLength: 1 });
    return { el: g(attrs({ "data-timer": node }), path("spent", d), arc), arc };
  });
  const el = g();

  function draw(leg: Leg, k: number, u: number) {
    const now = getClock(run, timing, leg, k, u);
    // The seconds that each node has left, if its timer fires soon and before the next stop.
    const countdowns: number[] = [];
    for (let j = k + 1; j <= leg.b.k && U[j] - u < RUN_DOWN - 1e-6; j++)
      if (run.steps[j - 1].kind === "timeout") countdowns[run.steps[j - 1].node] ??= U[j] - u;

    const shown = run.states[k].flatMap((state, node) => {
      const [{ timers = [] }, { el, arc }, seconds] = [state, rings[node], countdowns[node]];
      if (!timers.length || !(seconds || isTimerRelevant(context, state))) return [];
      const left = timers.map((timer) =>
        hasClock(run, timer)
          ? ramp(timer[2] - now, 0, longestTimeout)
          : (seconds ?? RUN_DOWN) / RUN_DOWN,
      );
      const isIdle = !timers.some((timer) => hasClock(run, timer));
      updateAttributes(el, { class: classes("timer", seconds ? "due" : isIdle && "idle") });
      updateAttributes(arc, { "stroke-dasharray": `${Math.min(...left).toFixed(3)} 2` });
      return [el];
    });
    setChildren(el, shown);
  }
  return { el, draw };
}

/** Draw a ripple around each node that has just changed in a way that the picture shows. */
export function drawRipples(context: Context, board: Board, leg: Leg, k: number, u: number) {
  const [{ run }, { U }] = [context, context.timing];
  const ripples = [];
  for (let j = k; j > leg.a.k && u - U[j] < SETTLE && isMotionAllowed(); j--) {
    const { node, set, msg = -1 } = run.steps[j - 1];
    const [before, after] = [run.states[j - 1][node], run.states[j][node]];
    const isNamed = leg.to.get(run.messages[msg])?.isInFocus;
    const isShown = ([name]: Field) => isNamed || board.fields[node].includes(name);
    const hasChanged = before.status !== after.status || set?.[node]?.fields.some(isShown);
    const t = ramp(u, U[j], Math.min(U[j] + SETTLE, leg.b.u));
    if (!hasChanged || t === 1) continue;
    const d = surround(board.boxes[node], board.radius, 2 + RIPPLE_REACH * t * (2 - t));
    const style = { "data-state": after.state, "data-slot": run.slot(after.value) };
    ripples.push(path("ripple", d, { opacity: (0.7 * (1 - t)).toFixed(2), ...style }));
  }
  return ripples;
}
