/*
 * Decodes a state graph's payload into points, edges, depths and descriptions.
 *
 * A point is a drawn dot. It stands for one configuration or, in a very large graph, for a group of
 * them. A vertex is a configuration in a tree of shortest runs. The first vertices correspond to
 * the points, and any others only complete their paths. A point is bivalent if more than one value
 * can still be decided from it. Those values are its valency.
 *
 * Two separate things make a large graph smaller. Python may group configurations into points, in
 * which case the payload has a `count` (Python calls such a graph "collapsed"). Otherwise the
 * browser may hide the points outside the graph's `core`, which is what "collapsed" means here.
 */

import type { RunJson, Scene } from "../scene/types.ts";
import { joinWords, pluralize } from "../shared/text.ts";
import { isPresent } from "../shared/values.ts";

const COLLAPSE_THRESHOLD = 150; // Larger graphs initially show only their core points.

/** A class of configurations with the same valency, decisions and verdict. */
export interface Kind {
  /** The values that can still be decided, or null if that is unknown. */
  valency: string[] | null;
  decided: string[];
  /** The failure, if any: "none" means stuck, and "ne" means that Agreement is violated. */
  sign: "" | "none" | "ne";
  label: string;
  caption: string;
  count: number;
}

/** A run, and the vertices that it visits. */
export interface Recording {
  passes: number[];
  scene: Scene;
}

/** viz/scene/types.py describes each key. */
export interface GraphPayload {
  title: string;
  caption: string;
  names: string[];
  values: [value: string, slot: number][];
  kinds: Kind[];
  layers: number[];
  kind: number[];
  count: number[] | null;
  two_way: [point: number, caption: string][];
  states: string[];
  nodes: number[][];
  labels: string[];
  edges: number[][];
  rows: unknown[];
  tree: number[];
  inside: number[];
  run: RunJson;
  recorded: Recording[];
}

export type Graph = ReturnType<typeof createGraph>;

export const formatNumber = (n: number) => n.toLocaleString("en-US");

/** Split a flat list of numbers into consecutive pairs. */
function toPairs(numbers: number[]) {
  const pairs: [number, number][] = [];
  for (let i = 0; i < numbers.length; i += 2) pairs.push([numbers[i], numbers[i + 1]]);
  return pairs;
}

export function createGraph(payload: GraphPayload) {
  const size = payload.kind.length;
  // By vertex, its parent and the event that leads to it. The root's parent is -1.
  const tree = toPairs(payload.tree).map(([parent, row]) => ({ parent, event: payload.rows[row] }));
  // An edge's target is relative to its source. If point 5 has [2, 0, 3, 1], it has an edge to
  // point 7 with `labels[0]`, and one to point 8 with `labels[1]`.
  const edges = payload.edges.map((pairs, from) =>
    toPairs(pairs).map(([offset, label]) => ({ to: from + offset, label: payload.labels[label] })),
  );
  const kindOf = (point: number) => payload.kinds[payload.kind[point]];
  const isBivalent = (point: number) => (kindOf(point).valency?.length ?? 0) > 1;
  const core = new Set<number>();
  for (const [point, outgoing] of edges.entries()) {
    if (!isBivalent(point)) continue;
    core.add(point);
    for (const { to } of outgoing) core.add(to);
  }
  return {
    ...payload,
    /** The number of points. */
    size,
    /** The color of each value. */
    slots: new Map(payload.values),
    /** The edges that leave each point. */
    edges,
    kindOf,
    isBivalent,
    /** The layer of each point. */
    depth: payload.layers.flatMap((pointCount, layer) => Array<number>(pointCount).fill(layer)),
    /** The captions of the points from which one node's next step can settle either outcome. */
    pivots: new Map(payload.two_way),
    /** The bivalent points and their immediate successors. */
    core,
    isCollapsible: !payload.count && core.size > 0 && size > COLLAPSE_THRESHOLD,
    /** Return the point that stands for a vertex. A point's own vertex has the same number. */
    pointOf: (vertex: number) => (vertex < size ? vertex : payload.inside[vertex - size]),
    /** Return the event that leads to a vertex. */
    eventOf: (vertex: number) => tree[vertex].event,
    /** Return the vertices from the root of the tree to a point. */
    pathTo(point: number) {
      const path = [];
      for (let vertex = point; vertex >= 0; vertex = tree[vertex].parent) path.unshift(vertex);
      return path;
    },
  };
}

/** Say what can still happen from a point. */
export const describeOutlook = (graph: Graph, point: number) =>
  [graph.kindOf(point).caption, graph.pivots.get(point)].filter(isPresent).join(" ");

/** Say when a point occurs, and what each node looks like there. */
export function describePoint({ names, nodes, states, depth, count }: Graph, point: number) {
  const when = depth[point] ? `After ${pluralize(depth[point], "event")}` : "At the start";
  const size = count?.[point] ?? 1;
  const group = size > 1 ? `${pluralize(size, "configuration")}. For example: ` : "";
  const nodeStates = nodes[point];
  const parts = [...new Set(nodeStates)].map((state) => {
    const namesInState = names.filter((_, node) => nodeStates[node] === state);
    return `${joinWords(namesInState)} ${states[state]}`;
  });
  return `${when}: ${group}${parts.join("; ")}.`;
}
