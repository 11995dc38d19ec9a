/*
 * Draws a message in the space-time diagram, as an arrow from its sender's lifeline to its
 * receiver's. Its end says what became of it: a tip if it was received, a bar if it had no effect,
 * a cross if it was lost, and a ring if the run ends first.
 */

import { getOutcome, type Outcome, type Run } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { round } from "../../shared/values.ts";
import { getDistance, mixPoints, toDegrees, type Point } from "../curves.ts";
import { crossPath, getArrowTip } from "../glyphs.ts";
import { attrs, circle, g, path, translate } from "../svg.ts";
import type { Layout } from "./layout.ts";

const UNDELIVERED_DURATION = 0.95; // in display time
/** The fraction of the way that an arrow covers, if its message doesn't arrive. */
const REACH = { undelivered: 0.72, lost: 0.58 };
/** The pixels between the end of an arrow and its receiver's lifeline, if it does. */
const GAP = { received: 5, stopped: 11 };

interface Segment {
  start: Point;
  end: Point;
}

/** Return the display time at which a message's arrow would reach its receiver. */
export function getArrival(run: Run, { sent, end }: Message) {
  if (end !== null) return run.displayTimes[end];
  return Math.min(run.displayTimes[sent] + UNDELIVERED_DURATION, run.displayEnd);
}

/** Return the ends of a message's arrow. */
export function traceArrow(run: Run, { toX, toY }: Layout, message: Message): Segment {
  const start = { x: toX(run.displayTimes[message.sent]), y: toY(message.from) };
  const target = { x: toX(getArrival(run, message)), y: toY(message.to) };
  const reach = getReach(getOutcome(run, message), getDistance(start, target) || 1);
  const { x, y } = mixPoints(start, target, reach);
  return { start, end: { x: round(x), y: round(y) } };
}

function getReach(outcome: Outcome | null, length: number) {
  if (!outcome) return REACH.undelivered;
  if (outcome === "lost") return REACH.lost;
  const gap = outcome === "received" ? GAP.received : GAP.stopped;
  return 1 - gap / length;
}

/** Draw only the line of an arrow, which is dashed if the run ends with it still in flight. */
export function drawShaft(run: Run, layout: Layout, message: Message) {
  const line = toPath(traceArrow(run, layout, message));
  return path(message.fate ? "arrow" : "arrow.open", line, { "data-slot": message.slot });
}

/** Draw a whole arrow. With `isAhead`, it ends in a plain tip, even if the message is lost. */
export function drawArrow(run: Run, layout: Layout, message: Message, { isAhead = false } = {}) {
  const segment = traceArrow(run, layout, message);
  const { start, end } = segment;
  const transform = translate(end.x, end.y);
  const angle = toDegrees(Math.atan2(end.y - start.y, end.x - start.x));
  const turned = { transform: `${transform}rotate(${angle})scale(.92)` };

  function drawEnd() {
    const outcome = getOutcome(run, message);
    if (isAhead || outcome === "received") return path("tip", getArrowTip(message.slot), turned);
    if (outcome === "lost") return path("drop-mark", crossPath(3.5), { transform });
    if (outcome) return path("stop-bar", "M0-7V7", turned);
    return circle("ring", 3, { transform });
  }
  return g(
    attrs({ class: "arr", "data-m": message.id, "data-slot": message.slot }),
    path(message.fate ? "arrow" : "arrow.open", toPath(segment)),
    drawEnd(),
    path("grab", toPath(segment)), // wide and invisible, for the pointer
  );
}

const toPath = ({ start, end }: Segment) => `M${start.x} ${start.y}L${end.x} ${end.y}`;
