/* Draws what surrounds the space-time diagram: each node's current fields, and the time axis. */

import type { Run } from "../../scene/run.ts";
import { bisect, EPSILON } from "../../scene/timeline.ts";
import { classes } from "../../shared/values.ts";
import { drawChips } from "../chips.ts";
import { isFieldNamed } from "../nodes.ts";
import { attrs, g, path, svg, translate } from "../svg.ts";
import { listFields, type Viewport } from "./layout.ts";

const MAX_INTERVALS = 7; // between ticks
// In pixels.
const DIGIT_WIDTH = 8;
const AXIS_NAME_WIDTH = 36;

/** Draw as many of a node's fields as fit above the next node. */
export function drawFields(viewport: Viewport, node: number) {
  const { run, layout, k, focus } = viewport;
  const bottom = node + 1 < run.nodeCount ? layout.toY(node + 1) - 8 : layout.height;
  const elements = [];
  let y = layout.toY(node) + 12 + layout.idDrop;
  for (const { name, chips } of listFields(
    viewport,
    node,
    run.states[k][node],
    layout.isAnnotated,
  )) {
    const { el, width, height } = drawChips(viewport, chips, layout.fieldWidth);
    if (y + height > bottom) continue;
    const isNamed = isFieldNamed(focus.fields, node, name);
    elements.push(
      g(
        attrs({
          class: classes("field", isNamed && "named"),
          transform: translate(layout.edge - 1, y),
        }),
        isNamed &&
          svg("rect", attrs({ x: -4, y: -2, width: width + 7, height: height + 4, rx: 7 })),
        el,
      ),
    );
    y += height + 4;
  }
  return elements;
}

/**
 * Draw ticks at round simulated times, and return them by time. Their spacing shows where time is
 * stretched or squeezed. Those that are `drawn` already are kept.
 */
export function drawTicks({ run, layout, left, right }: Viewport, drawn: Map<number, SVGElement>) {
  const findStep = (x: number) =>
    bisect(run.displayTimes, run.displayStart + x / layout.pixelsPerUnit);
  const start = run.simulatedTimes[findStep(left)];
  const end = run.simulatedTimes[findStep(right) + 1] ?? run.horizon ?? run.simulatedTimes.at(-1)!;

  const ticks = new Map<number, SVGElement>();
  let freeFrom = left;
  for (const time of listRoundTimes(start, end)) {
    const x = layout.toX(interpolateDisplayTime(run, time));
    const halfWidth = (DIGIT_WIDTH * `${time}`.length) / 2;
    if (x - halfWidth < freeFrom || x + halfWidth > right - AXIS_NAME_WIDTH) continue;
    freeFrom = x + halfWidth + DIGIT_WIDTH;
    const draw = () =>
      g(
        path("axis", `M${x} ${layout.axis}v4`),
        svg("text.tick", attrs({ x, y: layout.axis + 17 }), time),
      );
    ticks.set(time, drawn.get(time) ?? draw());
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

/** Convert a simulated time, in proportion between the steps before and after it. */
function interpolateDisplayTime(run: Run, time: number) {
  if (run.horizon !== undefined) return time;
  const k = Math.min(bisect(run.simulatedTimes, time - EPSILON) + 1, run.stepCount); // the first step at or after it
  if (k === 0 || run.simulatedTimes[k] <= time) return run.displayTimes[k];
  const remaining =
    (run.simulatedTimes[k] - time) / (run.simulatedTimes[k] - run.simulatedTimes[k - 1]);
  return run.displayTimes[k] - remaining * (run.displayTimes[k] - run.displayTimes[k - 1]);
}
