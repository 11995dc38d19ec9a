/* The edges, dots and labels of a state graph, and the highlights on top of them. */

import { classes } from "../shared/values.ts";
import { Dots, getDotKind } from "./dots.tsx";
import { formatNumber, type Graph } from "./graph.ts";
import type { Layout } from "./layout.ts";

interface DrawingProps {
  graph: Graph;
  layout: Layout;
}

/** Split items into groups that have the same key. */
function groupBy<Item>(items: Item[], getKey: (item: Item) => string) {
  const groups: Record<string, Item[]> = {};
  for (const item of items) (groups[getKey(item)] ??= []).push(item);
  return groups;
}

/** Draw points, with one group of paths for all those that look the same. */
function Points({ graph, layout: { x, y, radius }, points }: DrawingProps & { points: number[] }) {
  const groups = groupBy(points, (i) => `${graph.kind[i]} ${graph.pivots.has(i)} ${radius(i)}`);
  return Object.values(groups).map((group) => (
    <Dots
      graph={graph}
      kind={getDotKind(graph, group[0])}
      centers={group.map((point) => [x[point], y[point]])}
      r={radius(group[0])}
    />
  ));
}

export function Drawing({ graph, layout }: DrawingProps) {
  const { x, y, radius, curve, isVisible } = layout;
  const points = [...graph.kind.keys()].filter(isVisible);
  const edges = points.flatMap((from) =>
    graph.edges[from]
      .filter(({ to }) => isVisible(to))
      .map(({ to }) => {
        const { valency, sign } = graph.kindOf(to);
        const slot = !sign && valency?.length === 1 ? graph.slots.get(valency[0]) : "none";
        return {
          slot,
          settles: graph.isBivalent(from) && !graph.isBivalent(to),
          d: curve(from, to),
        };
      }),
  );
  const bundles = groupBy(edges, ({ slot, settles }) => `${slot} ${settles}`);
  return (
    <g>
      {layout.labels.map((y, k) => (
        <text class="layer num" x={22} y={y + 4}>
          {k}
        </text>
      ))}
      {Object.keys(bundles)
        .sort()
        .map((key) => (
          <path
            class={classes("edges", bundles[key][0].settles && "settles")}
            data-slot={bundles[key][0].slot}
            d={bundles[key].map(({ d }) => d).join("")}
          />
        ))}
      <g class="dots">
        <Points graph={graph} layout={layout} points={points} />
      </g>
      {graph.count?.map((n, i) => (
        <text class="count" x={x[i] + radius(i) + 6} y={y[i] + 4}>
          {formatNumber(n)}
        </text>
      ))}
    </g>
  );
}

export interface Marks {
  selected: number;
  /** The point that is described: the one under the pointer, or else the selected one. */
  target: number;
  /** The points on the way to the selected one, or those that the open run visits. */
  trail: number[];
  /** The point that the open run is at, or else the selected one. */
  current: number;
}

export function Highlights({ graph, layout, marks }: DrawingProps & { marks: Marks }) {
  const { x, y, radius, curve, isVisible } = layout;
  const { selected, target, trail, current } = marks;
  const join = (a: number, b: number) =>
    a !== b && isVisible(a) && isVisible(b) ? curve(a, b) : "";
  const outgoing = graph.edges[target].map(({ to }) => to);
  const ringed = [...new Set([target, selected, current])].filter(isVisible);
  return (
    <g>
      <path class="trail" d={trail.map((b, i) => join(trail[i - 1] ?? b, b)).join("")} />
      <path class="outgoing" d={outgoing.map((b) => join(target, b)).join("")} />
      <Points
        graph={graph}
        layout={layout}
        points={[...new Set([...ringed, ...outgoing])].filter(isVisible)}
      />
      {ringed.map((i) => (
        <circle
          class={i === current ? "here" : "there"}
          cx={x[i]}
          cy={y[i]}
          r={radius(i) + 4.5}
          fill="none"
        />
      ))}
    </g>
  );
}
