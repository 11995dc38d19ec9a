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
  for (const item of items) {
    const key = getKey(item);
    groups[key] ??= [];
    groups[key].push(item);
  }
  return groups;
}

/** Draw points, with one group of paths for all those that look the same. */
function Points({ graph, layout: { x, y, radius }, points }: DrawingProps & { points: number[] }) {
  const groups = groupBy(
    points,
    (point) => `${graph.kind[point]} ${graph.pivots.has(point)} ${radius(point)}`,
  );
  return Object.values(groups).map((group) => (
    <Dots
      graph={graph}
      kind={getDotKind(graph, group[0])}
      centers={group.map((point) => [x[point], y[point]])}
      radius={radius(group[0])}
    />
  ));
}

/** Draw the edges that leave some points, with one path for all those that look the same. */
function Edges({ graph, layout, points }: DrawingProps & { points: number[] }) {
  const edges = [];
  for (const from of points) {
    for (const { to } of graph.edges[from]) {
      if (!layout.isVisible(to)) continue;
      // An edge has the color of its target, and stands out if it settles the outcome.
      const { valency, sign } = graph.kindOf(to);
      const slot = !sign && valency?.length === 1 ? graph.slots.get(valency[0]) : "none";
      const settles = graph.isBivalent(from) && !graph.isBivalent(to);
      edges.push({ slot, settles, path: layout.curve(from, to) });
    }
  }
  const groups = groupBy(edges, ({ slot, settles }) => `${slot} ${settles}`);
  const keys = Object.keys(groups).sort();
  return keys.map((key) => {
    const [{ slot, settles }] = groups[key];
    const paths = groups[key].map(({ path }) => path);
    return (
      <path class={classes("edges", settles && "settles")} data-slot={slot} d={paths.join("")} />
    );
  });
}

/** The part of the plot that changes only with its layout. */
export function Drawing({ graph, layout }: DrawingProps) {
  const { x, y, radius, isVisible } = layout;
  const points = [...graph.kind.keys()].filter(isVisible);
  return (
    <g>
      {layout.labels.map((labelY, depth) => (
        <text class="layer num" x={22} y={labelY + 4}>
          {depth}
        </text>
      ))}
      <Edges graph={graph} layout={layout} points={points} />
      <g class="dots">
        <Points graph={graph} layout={layout} points={points} />
      </g>
      {graph.count?.map((count, point) => (
        <text class="count" x={x[point] + radius(point) + 6} y={y[point] + 4}>
          {formatNumber(count)}
        </text>
      ))}
    </g>
  );
}

/** The way to the selected point or along the open run, and the events that can follow the target. */
export function Highlights({ model, layout }: ModelProps & { layout: Layout }) {
  const { x, y, radius, curve, isVisible } = layout;
  const { graph } = model;
  const selected = model.selected.value;
  const target = model.target.value;
  const replay = model.isFollowing.value ? model.replay.value : undefined;
  const trail = replay ? replay.trail : graph.pathTo(selected).map(graph.pointOf);
  // The ring with the class "here" follows the open run as it plays. The hovered and the selected
  // point get a "there" ring if they are elsewhere.
  const current = replay ? (model.reached.value ?? selected) : selected;
  const successors = graph.edges[target].map(({ to }) => to);
  const ringed = [...new Set([target, selected, current])].filter(isVisible);
  // These dots are drawn a second time, so that the highlighted edges don't cover them.
  const onTop = [...new Set([...ringed, ...successors])].filter(isVisible);

  function connect(from: number, to: number) {
    return from !== to && isVisible(from) && isVisible(to) ? curve(from, to) : "";
  }
  const trailEdges = trail.slice(1).map((point, i) => connect(trail[i], point));
  const outgoingEdges = successors.map((point) => connect(target, point));
  return (
    <g>
      <path class="trail" d={trailEdges.join("")} />
      <path class="outgoing" d={outgoingEdges.join("")} />
      <Points graph={graph} layout={layout} points={onTop} />
      {ringed.map((point) => (
        <circle
          class={point === current ? "here" : "there"}
          cx={x[point]}
          cy={y[point]}
          r={radius(point) + 4.5}
          fill="none"
        />
      ))}
    </g>
  );
}
