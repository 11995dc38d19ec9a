/* Draws the axis of simulated time under the space-time diagram. */

import { bisect } from "../../scene/timeline.ts";
import { attrs, g, path, svg } from "../svg.ts";
import type { Layout, Viewport } from "./coordinates.ts";

const MAX_INTERVALS = 7; // between ticks
// In pixels.
const DIGIT_WIDTH = 8;
const AXIS_NAME_WIDTH = 36;

export const drawAxis = ({ left, right, axis }: Layout) => [
  path("axis", `M${left} ${axis}H${right}m-6 -3.5l6 3.5l-6 3.5`),
  svg("text.axis-name", attrs({ x: right, y: axis + 17 }), "time"),
];

/** List ticks at round times. */
export function listRoundTicks({ run, layout, left, right }: Viewport): [number, number][] {
  const [first, last] = [left, right].map((x) => bisect(layout.xs, x));
  const end = run.simulatedTimes[last + 1] ?? run.horizon!;
  return listRoundTimes(run.simulatedTimes[first], end).map((time) => [time, layout.toX(time)]);
}

/** Draw ticks where there is room, and return them by their x. Those that are `drawn` are kept. */
export function drawTicks(viewport: Viewport, drawn: Map<number, SVGElement>) {
  const { layout, left, right } = viewport;
  const ticks = new Map<number, SVGElement>();
  let freeFrom = left;
  for (const [time, x] of layout.scheme.listTicks(viewport)) {
    const halfWidth = (DIGIT_WIDTH * `${time}`.length) / 2;
    if (x - halfWidth < freeFrom || x + halfWidth > right - AXIS_NAME_WIDTH) continue;
    freeFrom = x + halfWidth + DIGIT_WIDTH;
    const draw = () =>
      g(
        path("axis", `M${x} ${layout.axis}v4`),
        svg("text.tick", attrs({ x, y: layout.axis + 17 }), time),
      );
    ticks.set(x, drawn.get(x) ?? draw());
  }
  return ticks;
}

/** Return a few evenly spaced times in a range, at multiples of 1, 2 or 5 times a power of ten. */
function listRoundTimes(start: number, end: number) {
  const minInterval = end === start ? 1 : (end - start) / MAX_INTERVALS;
  const unit = 10 ** Math.floor(Math.log10(minInterval));
  const interval = unit * [1, 2, 5, 10].find((factor) => factor * unit >= minInterval)!;
  const times = [];
  for (let i = Math.ceil(start / interval); i * interval <= end; i++)
    times.push(Number((i * interval).toPrecision(12))); // 0.3, not 0.30000000000000004
  return times;
}
