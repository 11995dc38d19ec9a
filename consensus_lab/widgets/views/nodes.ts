/* The parts of a node that the cards and the ring share: its timer and its button. */

import type { Run } from "../scene/run.ts";
import type { Focus, NodeState, Timer } from "../scene/types.ts";
import { clamp } from "../shared/values.ts";
import { attrs, circle, path, s, updateAttribute, updateAttributes } from "./svg.ts";
import type { Context, Frame } from "./view.ts";

export const DIAL_RADIUS = 7.5;

/** Return the timer that is due first. Timers without a due time come last. */
const findFirstTimer = ({ timers }: NodeState) =>
  timers?.toSorted((a, b) => (a[2] ?? Number.MAX_VALUE) - (b[2] ?? Number.MAX_VALUE))[0];

/**
 * Return the timer to show. Unless detailed, timers matter only if one fires, and until a decision.
 * A scripted run of a log has too many that never fire.
 */
export function getTimer({ run, isDetailed }: Context, state: NodeState) {
  const isRelevant = run.hasTimeouts && !(run.logs && run.seed === null);
  return isDetailed || (isRelevant && state.state !== "decided")
    ? findFirstTimer(state)
    : undefined;
}

/** Return the words that a key moment attaches to a node. */
export const getTag = ({ tags }: Focus, node: number) => tags?.find(([i]) => i === node)?.[1];

/** Draw a pie that shrinks as a timer runs out. */
export const drawDial = () =>
  circle("timer", DIAL_RADIUS / 2, {
    pathLength: 1,
    "stroke-dasharray": 1,
    "stroke-width": DIAL_RADIUS,
    transform: "rotate(-90)",
  });

/** Draw a clock around a dial. */
export const drawTimer = (dial: Element) =>
  s("g.clock", circle("face", DIAL_RADIUS), dial, path("hands", "M0 -4.5V0L3 2"));

/** Show how much of a timer is left at display time u. */
export function updateDial(dial: Element, run: Run, timer: Timer | undefined, u: number) {
  let elapsed = 0;
  if (timer && timer[2] !== null) {
    const [from, due] = [timer[1], timer[2]].map(run.toDisplayTime);
    elapsed = clamp((u - from) / (due - from || 1), 0, 1);
  }
  updateAttribute(dial, "stroke-dashoffset", elapsed.toFixed(3));
}

/** Return the attributes of a node that can be selected. */
export const nodeButton = (node: number) =>
  attrs({ "data-node": node, role: "button", tabindex: 0 });

export const updateNodeButton = (el: Element, node: number, { selected, hovered }: Frame) =>
  updateAttributes(el, {
    "aria-pressed": selected?.node === node,
    "data-hovered": hovered?.node === node,
  });
