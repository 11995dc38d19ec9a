/*
 * Draws a message in the space-time diagram. Time runs from left to right, and each node is a
 * horizontal line, its "lifeline". A message is an arrow from the sender's lifeline toward the
 * receiver's, whose end shows the message's outcome:
 *
 *   Outcome                         The arrow ends               In a
 *   received                        just before the lifeline     tip
 *   ignored or rejected             a little earlier             bar
 *   lost                            part of the way there        cross
 *   none: the run ends first        part of the way there        ring, after a dashed line
 *
 * In an annotated diagram, no caption says where a message was going. So one that doesn't arrive
 * ends just short of its receiver's lifeline: at the time of its loss, or else at the end of the run.
 *
 * Times are display times, the diagram's axis (see scene/timeline.ts). Lengths are in pixels.
 */

import { formatMessage, getOutcome, type Outcome, type Run } from "../../scene/run.ts";
import { TAIL } from "../../scene/timeline.ts";
import type { Message } from "../../scene/types.ts";
import { round } from "../../shared/values.ts";
import { getDistance, mixPoints, toDegrees, type Point } from "../curves.ts";
import { crossPath, getArrowTip } from "../glyphs.ts";
import { attrs, circle, g, path, svg, translate } from "../svg.ts";
import type { Layout } from "./layout.ts";

/** A message that never arrives is drawn as if its trip would take this much display time. */
const UNDELIVERED_DURATION = 0.95;
/** The fraction of the trip that the arrow covers, if the message doesn't arrive. */
const FRACTION_COVERED = { undelivered: 0.72, lost: 0.58 };
/** The gap between the arrow's end and the receiver's lifeline, if the message arrives. */
const GAP_BEFORE = { tip: 5, bar: 11 };
/** The height between a ring or a cross and the receiver's lifeline, in an annotated diagram. */
const LIFT = { ring: 9, cross: 16 };

const END_SCALE = 0.92; // of a tip or a bar
const BAR_PATH = "M0-7V7";
const CROSS_RADIUS = 3.5;
const RING_RADIUS = 3;

interface Segment {
  start: Point;
  end: Point;
}

/** Return a text that only the copies of one message share. */
export const identifyBroadcast = (message: Message) => `${message.sent} ${formatMessage(message)}`;

/** Return the display time at which a message's arrow would reach its receiver. */
export function getArrivalTime(run: Run, { isAnnotated, span }: Layout, message: Message) {
  const { sent: sendStep, end: endStep } = message;
  if (endStep !== null) return run.displayTimes[endStep];
  const canArrive = run.states[run.stepCount][message.to].state !== "crashed";
  const duration = isAnnotated && canArrive ? span : UNDELIVERED_DURATION;
  const margin = isAnnotated ? TAIL / 4 : 0; // keeps its ring off the cursor
  return Math.min(run.displayTimes[sendStep] + duration, run.displayEnd - margin);
}

/** Return the points at which a message's arrow starts and ends. */
export function traceArrow(run: Run, layout: Layout, message: Message): Segment {
  const { toX, toY, isAnnotated } = layout;
  const start = { x: toX(run.displayTimes[message.sent]), y: toY(message.from) };
  const target = { x: toX(getArrivalTime(run, layout, message)), y: toY(message.to) };
  const distance = getDistance(start, target) || 1; // never 0, since it's a divisor
  const outcome = getOutcome(run, message);
  let end = mixPoints(start, target, getFractionCovered(outcome, distance));
  if (isAnnotated && message.fate !== "deliver") {
    const lift = outcome ? Math.min(LIFT.cross, (toY(1) - toY(0)) / 2) : LIFT.ring;
    end = { x: target.x, y: target.y + lift * Math.sign(message.from - message.to) };
  }
  return { start, end: { x: round(end.x), y: round(end.y) } };
}

/** Return how much of the distance to the receiver's lifeline an arrow covers, from 0 to 1. */
function getFractionCovered(outcome: Outcome | null, distance: number) {
  switch (outcome) {
    case "received":
      return 1 - GAP_BEFORE.tip / distance;
    case "ignored":
    case "rejected":
      return 1 - GAP_BEFORE.bar / distance;
    case "lost":
      return FRACTION_COVERED.lost;
    case null:
      return FRACTION_COVERED.undelivered;
  }
}

/** Draw only the line of an arrow, for a diagram that is too dense for more. */
export function drawShaft(run: Run, layout: Layout, message: Message) {
  const line = toPath(traceArrow(run, layout, message));
  return path(getLineClass(message), line, { "data-slot": message.slot }); // The slot is its color.
}

/**
 * Draw a whole arrow. With `hidesOutcome`, it ends in a plain tip whatever becomes of the message,
 * so as not to give away a step that playback hasn't reached.
 */
export function drawArrow(
  run: Run,
  layout: Layout,
  message: Message,
  { hidesOutcome = false } = {},
) {
  const outcome = hidesOutcome ? "received" : getOutcome(run, message);
  const segment = traceArrow(run, layout, message);
  return g(
    // `data-m` tells a click which message it is on, and `data-slot` chooses the color.
    attrs({ class: "arr", "data-m": message.id, "data-slot": message.slot }),
    path(getLineClass(message), toPath(segment)),
    drawEnd(outcome, segment, message),
    path("grab", toPath(segment)), // wide and invisible, for the pointer
  );
}

/** Draw where some messages have yet to go. There may be hundreds, so they share two paths. */
export function drawWaysAhead(run: Run, layout: Layout, messages: Message[]) {
  const segments = messages.map((message) => traceArrow(run, layout, message));
  function traceTip({ start, end }: Segment) {
    const angle = Math.atan2(start.y - end.y, start.x - end.x);
    const [left, right] = [angle - 0.45, angle + 0.45].map(
      (side) => `${round(end.x + 7 * Math.cos(side))} ${round(end.y + 7 * Math.sin(side))}`,
    );
    return `M${left}L${end.x} ${end.y}L${right}`;
  }
  return svg(
    "g.ways-ahead",
    path("arrow.open", segments.map(toPath).join("")),
    path("arrow", segments.map(traceTip).join("")),
  );
}

/** Draw the mark at the end of an arrow. A tip or a bar is turned to match the arrow. */
function drawEnd(outcome: Outcome | null, { start, end }: Segment, message: Message) {
  const angle = toDegrees(Math.atan2(end.y - start.y, end.x - start.x));
  const upright = { transform: translate(end.x, end.y) };
  const turned = { transform: `${upright.transform}rotate(${angle})scale(${END_SCALE})` };
  switch (outcome) {
    case "received":
      return path("tip", getArrowTip(message.slot), turned);
    case "ignored":
    case "rejected":
      return path("stop-bar", BAR_PATH, turned);
    case "lost":
      return path("drop-mark", crossPath(CROSS_RADIUS), upright);
    case null:
      return circle("ring", RING_RADIUS, upright);
  }
}

/** Return the CSS classes of an arrow's line, separated by a dot. "open" makes it dashed. */
function getLineClass(message: Message) {
  const isDeliveredOrDropped = Boolean(message.fate);
  return isDeliveredOrDropped ? "arrow" : "arrow.open";
}

const toPath = ({ start, end }: Segment) => `M${start.x} ${start.y}L${end.x} ${end.y}`;
