/* Brackets ranges of steps in the space-time diagram. All lengths are in pixels. */

import { bisect, EPSILON } from "../../scene/timeline.ts";
import type { Link, Scene } from "../../scene/types.ts";
import { attrs, path, svg } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Layout } from "./coordinates.ts";
import type { Item } from "./item.ts";

const BRACKET = { top: 38, bottom: 43, baseline: 33, lineHeight: 15 };
/** The height above the first node's notes that the brackets take. */
export const PHASE_HEIGHT = BRACKET.bottom;

/** Return a counterexample's cycle, or else the author's phases, or else the network's outages. */
export function findPhases({ run, isSparse, view }: Context): NonNullable<Scene["phases"]> {
  if (run.annotation) return [[...run.annotation.cycle, "repeats forever"]];
  if (run.phases || isSparse || view === "ballots") return run.phases ?? [];
  return (run.run?.outages ?? []).flatMap(([start, end, links]) => {
    const first = run.simulatedTimes.findIndex((time) => time >= start);
    const last = bisect(run.simulatedTimes, (end ?? Infinity) - EPSILON);
    return 0 <= first && first < last ? [[first, last, nameOutage(links)]] : [];
  });
}

function nameOutage(links: Link[]) {
  const keys = new Set(links.map(String));
  return links.every(([from, to]) => keys.has(`${to},${from}`)) ? "partition" : "link down";
}

export const measurePhase = ({ ruler }: Context, label: string) => ruler.width(label, 13, 600) + 10;

/** List a bracket over each phase. */
export function listPhases(context: Context, { toX, axis }: Layout) {
  const { run } = context;
  const { top, bottom, baseline, lineHeight } = BRACKET;
  return findPhases(context).map(([first, last, label], index): Item => {
    function draw() {
      const left = toX(run.displayTimes[first]) + 1.5;
      const right = toX(run.displayTimes[last]) - 1.5;
      const isTooWide = measurePhase(context, label) > right - left + 4;
      // A label that is too wide breaks once, at its first space.
      const lines = isTooWide ? label.replace(" ", "\n").split("\n") : [label];
      const getY = (row: number) => baseline - lineHeight * (lines.length - 1 - row);
      return svg(
        index % 2 ? "g.phase.alternate" : "g.phase",
        svg(
          "rect",
          attrs({ x: left, y: top, width: Math.max(right - left, 0), height: axis - top }),
        ),
        path("", `M${left} ${bottom}V${top}H${right}V${bottom}`),
        lines.map((line, row) => svg("text", attrs({ x: (left + right) / 2, y: getY(row) }), line)),
      );
    }
    return { first, last, layer: "marks", draw };
  });
}
