/* Draws a message as an arrow from one lifeline to another. */

import { DROP_PROGRESS, getOutcome, type Run } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { round } from "../../shared/values.ts";
import { toDegrees } from "../curves.ts";
import { crossPath, getArrowTip } from "../glyphs.ts";
import { attrs, circle, g, path, translate } from "../svg.ts";
import type { Layout } from "./layout.ts";

const UNDELIVERED_DURATION = 0.95; // in display time
const UNDELIVERED_PROGRESS = 0.72;

export type Segment = Record<"x0" | "y0" | "x1" | "y1", number>;

/** Return the display time at which a message's arrow would reach its receiver. */
export const getArrival = (run: Run, m: Message) =>
  m.u1 ?? Math.min(m.u0 + UNDELIVERED_DURATION, run.uEnd);

/** Return the ends of a message's arrow, which stops short unless the receiver acts on it. */
export function traceArrow(run: Run, { toX, toY }: Layout, m: Message): Segment {
  const [x0, y0] = [toX(m.u0), toY(m.from)];
  const [dx, dy] = [toX(getArrival(run, m)) - x0, toY(m.to) - y0];
  const outcome = getOutcome(run, m);
  const gap = (outcome === "received" ? 5 : 11) / (Math.hypot(dx, dy) || 1);
  const f = !outcome ? UNDELIVERED_PROGRESS : outcome === "lost" ? DROP_PROGRESS : 1 - gap;
  return { x0, y0, x1: round(x0 + dx * f), y1: round(y0 + dy * f) };
}

/** Draw only the line of an arrow, which is dashed if the message never arrives. */
export function drawShaft(run: Run, layout: Layout, m: Message) {
  const d = toPath(traceArrow(run, layout, m));
  return path(m.fate ? "arrow" : "arrow.open", d, { "data-slot": m.slot });
}

/** `isAhead` leaves out what will become of the message. */
export function drawArrow(run: Run, layout: Layout, m: Message, isAhead = false) {
  const segment = traceArrow(run, layout, m);
  const { x0, y0, x1, y1 } = segment;
  const transform = translate(x1, y1);
  const angle = toDegrees(Math.atan2(y1 - y0, x1 - x0));
  const turned = { transform: `${transform}rotate(${angle})scale(.92)` };

  function drawEnd() {
    const outcome = getOutcome(run, m);
    if (isAhead || outcome === "received") return path("tip", getArrowTip(m.slot), turned);
    if (outcome === "lost") return path("drop-mark", crossPath(3.5), { transform });
    return outcome ? path("stop-bar", "M0-7V7", turned) : circle("ring", 3, { transform });
  }
  return g(
    attrs({ class: "arr", "data-m": m.id, "data-slot": m.slot }),
    path(m.fate ? "arrow" : "arrow.open", toPath(segment)),
    drawEnd(),
    path("grab", toPath(segment)),
  );
}

const toPath = ({ x0, y0, x1, y1 }: Segment) => `M${x0} ${y0}L${x1} ${y1}`;
