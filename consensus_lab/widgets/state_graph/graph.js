/* Decodes a state graph payload into points, edges, depths and descriptions. */

import { joinWords } from "../shared/text.js";
import { isPresent } from "../shared/values.js";

const COLLAPSE_THRESHOLD = 150; // Larger graphs initially show only their core points.

/** @param {number} n */
export const formatNumber = (n) => n.toLocaleString("en-US");
/** @param {number[]} row */
const toPairs = (row) =>
  row.flatMap((to, i) => (i % 2 ? [] : [/** @type {[number, number]} */ ([to, row[i + 1]])]));

/**
 * A recorded run and one of its steps.
 * @typedef {RecordedPath & { step: number }} RecordedStep
 */

/** @param {GraphPayload} payload */
export function createGraph(payload) {
  const { kinds, kind, layers, names, states, count } = payload;
  const size = kind.length;
  const slots = new Map(payload.values);
  const depth = layers.flatMap((n, k) => Array(n).fill(k));
  const edges = payload.edges.map((row, index) =>
    toPairs(row).map(([offset, text]) => /** @type {[number, number]} */ ([index + offset, text])),
  );
  const twoWay = new Map(payload.two_way);
  const tree = toPairs(payload.tree);
  /** @param {number} treeIndex */
  const pointOf = (treeIndex) => (treeIndex < size ? treeIndex : payload.inside[treeIndex - size]);
  /** @type {Map<number, RecordedStep>} */
  const recorded = new Map(); // The first recorded run through each point.
  payload.recorded.forEach(({ passes, scene }) =>
    passes.forEach((treeIndex, step) => {
      if (treeIndex < size && !recorded.has(treeIndex))
        recorded.set(treeIndex, { scene, passes, step });
    }),
  );

  /** @param {number} point */
  const describeOutlook = (point) =>
    [kinds[kind[point]].caption, twoWay.get(point)].filter(isPresent).join(" ");
  /** @param {number} point */
  function describeNodes(point) {
    /** @type {Map<number, string[]>} */
    const namesByState = new Map();
    payload.nodes[point].forEach((state, i) =>
      namesByState.set(state, [...(namesByState.get(state) ?? []), names[i]]),
    );
    return [...namesByState]
      .map(([state, nodeNames]) => `${joinWords(nodeNames)} ${states[state]}`)
      .join("; ");
  }
  /** @param {number} point */
  function describePoint(point) {
    const k = depth[point];
    const when = k ? `After ${k} event${k > 1 ? "s" : ""}` : "At the start";
    const groupSize = count?.[point] ?? 1;
    return groupSize > 1
      ? `${when}: ${formatNumber(groupSize)} configurations. For example: ${describeNodes(point)}.`
      : `${when}: ${describeNodes(point)}.`;
  }

  /** @param {number} point */
  const kindOf = (point) => kinds[kind[point]];

  /** @param {number} point */
  const getValueSlot = (point) => {
    const { valency, sign } = kinds[kind[point]];
    return !sign && valency?.length === 1 ? slots.get(valency[0]) : "none";
  };
  /** @param {number} point */
  const isBivalent = (point) => (kinds[kind[point]].valency?.length ?? 0) > 1;
  /* The core: bivalent configurations and their immediate successors. */
  const corePoints = new Set(
    depth.flatMap((_, point) =>
      isBivalent(point) ? [point, ...edges[point].map(([to]) => to)] : [],
    ),
  );
  /** @param {number} point */
  function pathTo(point) {
    const path = [];
    for (let treeIndex = point; treeIndex >= 0; treeIndex = tree[treeIndex][0])
      path.unshift(treeIndex);
    return path;
  }
  return {
    size,
    corePoints,
    pathTo,
    isCollapsible: !count && corePoints.size > 0 && size > COLLAPSE_THRESHOLD,
    slots,
    depth,
    edges,
    twoWay,
    tree,
    pointOf,
    recorded,
    kindOf,
    describeOutlook,
    describePoint,
    getValueSlot,
    isBivalent,
  };
}
