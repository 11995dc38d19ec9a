/* Decodes a state graph payload into points, edges, depths and descriptions. */

import type { RunJson, Scene } from "../scene/types.ts";
import { joinWords, pluralize } from "../shared/text.ts";
import { isPresent } from "../shared/values.ts";

const COLLAPSE_THRESHOLD = 150; // Larger graphs initially show only their core points.

/** A class of configurations with the same valency, decisions and verdict. */
export interface Kind {
  valency: string[] | null;
  decided: string[];
  sign: "" | "none" | "ne";
  label: string;
  caption: string;
  count: number;
}

/** A run, and the nodes of the search tree that it visits. */
export interface Recording {
  passes: number[];
  scene: Scene;
}

/** Described in viz/scene/README.md. */
export interface GraphPayload {
  title: string;
  caption: string;
  names: string[];
  values: [string, number][];
  kinds: Kind[];
  layers: number[];
  kind: number[];
  count: number[] | null;
  two_way: [number, string][];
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

const toPairs = (row: number[]) => row.flatMap((first, i) => (i % 2 ? [] : [[first, row[i + 1]]]));

export function createGraph(payload: GraphPayload) {
  const size = payload.kind.length;
  const tree = toPairs(payload.tree);
  const slots = new Map(payload.values);
  const edges = payload.edges.map((row, from) =>
    toPairs(row).map(([offset, text]) => ({ to: from + offset, label: payload.labels[text] })),
  );
  const kindOf = (point: number) => payload.kinds[payload.kind[point]];
  const isBivalent = (point: number) => (kindOf(point).valency?.length ?? 0) > 1;
  const core = new Set(
    edges.flatMap((row, point) => (isBivalent(point) ? [point, ...row.map(({ to }) => to)] : [])),
  );
  return {
    ...payload,
    size,
    slots,
    edges,
    kindOf,
    isBivalent,
    depth: payload.layers.flatMap((n, k) => Array<number>(n).fill(k)),
    /** The captions of the points from which one node's next step can settle either outcome. */
    pivots: new Map(payload.two_way),
    /** The bivalent points and their immediate successors. */
    core,
    isCollapsible: !payload.count && core.size > 0 && size > COLLAPSE_THRESHOLD,
    /** Return the point that stands for a node of the search tree. */
    pointOf: (node: number) => (node < size ? node : payload.inside[node - size]),
    /** Return the event that leads to a node of the search tree. */
    eventOf: (node: number) => payload.rows[tree[node][1]],
    /** Return the nodes of the search tree from its root to a point. */
    pathTo(point: number) {
      const path = [];
      for (let node = point; node >= 0; node = tree[node][0]) path.unshift(node);
      return path;
    },
  };
}

export const describeOutlook = (graph: Graph, point: number) =>
  [graph.kindOf(point).caption, graph.pivots.get(point)].filter(isPresent).join(" ");

export function describePoint({ names, nodes, states, depth, count }: Graph, point: number) {
  const when = depth[point] ? `After ${pluralize(depth[point], "event")}` : "At the start";
  const size = count?.[point] ?? 1;
  const group = size > 1 ? `${pluralize(size, "configuration")}. For example: ` : "";
  const parts = [...new Set(nodes[point])].map(
    (state) => `${joinWords(names.filter((_, i) => nodes[point][i] === state))} ${states[state]}`,
  );
  return `${when}: ${group}${parts.join("; ")}.`;
}
