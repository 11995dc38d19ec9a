/* The edges, dots and labels of a state graph, and the highlights on top of them. */

import { classes } from "../shared/values.ts";
import { Dots, getDotKind } from "./dots.tsx";
import { formatNumber, type Graph } from "./graph.ts";
import type { Layout } from "./layout.ts";
import type { ModelProps } from "./model.ts";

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
        const settles = graph.isBivalent(from) && !graph.isBivalent(to);
        return { slot, settles, d: curve(from, to) };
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

/** The way to the selected point or along the open run, and the events that can follow the target. */
export function Highlights({ model, layout }: ModelProps & { layout: Layout }) {
  const { x, y, radius, curve, isVisible } = layout;
  const [graph, selected, target] = [model.graph, model.selected.value, model.target.value];
  const replay = model.isFollowing.value ? model.replay.value : undefined;
  const trail = replay?.trail ?? graph.pathTo(selected).map(graph.pointOf);
  const current = (replay && model.reached.value) ?? selected;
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
