/* Brackets ranges of steps in the space-time diagram. All lengths are in pixels. */

import type { Run } from "../../scene/run.ts";
import { bisect, EPSILON } from "../../scene/timeline.ts";
import type { Link } from "../../scene/types.ts";
import { attrs, path, svg } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Layout } from "./coordinates.ts";
import type { Item } from "./item.ts";

const BRACKET = { top: 38, bottom: 43, baseline: 33, lineHeight: 15 };
/** The height above the first node's notes that the brackets take. */
export const PHASE_HEIGHT = BRACKET.bottom;

/** A range of steps. An outage `isAround` its steps, since it begins and ends between two. */
export type Phase = [first: number, last: number, label: string, isAround?: boolean];

/** Return a counterexample's cycle, or else the author's phases, if there are any. */
export const findPhases = ({ annotation, phases }: Run): Phase[] | undefined =>
  annotation ? [[...annotation.cycle, "repeats forever"]] : phases;

/** Return the steps during each outage of the network. */
export function findOutages(run: Run) {
  return (run.run?.outages ?? []).flatMap(([start, end, links]): Phase[] => {
    const first = run.simulatedTimes.findIndex((time) => time >= start);
    const last = bisect(run.simulatedTimes, (end ?? Infinity) - EPSILON);
    return 0 <= first && first <= last ? [[first, last, nameOutage(run.names, links), true]] : [];
  });
}

/** Name the smaller side of a partition, or else the links that are down. */
function nameOutage(names: string[], links: Link[]) {
  const isDown = (from: number, to: number) => links.some(([a, b]) => a === from && b === to);
  const sides = names.map((_, from) => names.filter((_, to) => !isDown(from, to)));
  const [smallest] = sides.toSorted((a, b) => a.length - b.length);
  const isInside = (node: number) => smallest.includes(names[node]);
  const isAcross = links.every(([from, to]) => isInside(from) !== isInside(to));
  if (isAcross && links.length === 2 * smallest.length * (names.length - smallest.length))
    return `${smallest.join(", ")} cut off`;
  return `down: ${links.map(([from, to]) => `${names[from]}→${names[to]}`).join(", ")}`;
}

export const measurePhase = ({ ruler }: Context, label: string) => ruler.width(label, 13, 600) + 10;

/** List a bracket over each phase. */
export function listPhases(context: Context, { phases, xs, length, axis }: Layout) {
  const { top, bottom, baseline, lineHeight } = BRACKET;
  return phases.map(([first, last, label, isAround], index): Item => {
    function draw() {
      const left = isAround ? (xs[first] + (xs[first - 1] ?? 0)) / 2 : xs[first] + 1.5;
      const right = isAround
        ? (xs[last] + (xs[last + 1] ?? 2 * length - xs[last])) / 2
        : xs[last] - 1.5;
      const isTooWide = measurePhase(context, label) > right - left + 4;
      // A label that is too wide breaks once, at its first space.
      const lines = isTooWide ? label.replace(" ", "\n").split("\n") : [label];
      const getY = (row: number) => baseline - lineHeight * (lines.length - 1 - row);
      return svg(
        index % 2 || isAround ? "g.phase.alternate" : "g.phase",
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
