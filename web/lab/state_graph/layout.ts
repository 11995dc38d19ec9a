/* Layered layout of a state graph, with one layer per depth. */

import { clamp, round } from "../shared/values.ts";
import type { Graph } from "./graph.ts";

const VERTICAL_MARGIN = 24;
const FULL_HEIGHT = 400;
const COLLAPSED_HEIGHT = 300; // Preferred height when some points are hidden.
const SIDE_MARGINS = { dots: [38, 18], circles: [46, 52] }; // [left, right]
const MIN_SPACING = 9.5;
const MAX_SPACING = 46;
const ROW_HEIGHT = 10; // For layers that wrap onto several rows.
const GROUP_SPACING = [58, 150]; // [min, max] for circles that represent groups.

export type Layout = ReturnType<typeof computeLayout>;

/**
 * Position the dots in a plot of the given width. `labels` holds each layer's y coordinate. Hidden
 * points get NaN coordinates.
 */
export function computeLayout(graph: Graph, width: number, isCollapsed: boolean) {
  const { layers: layerSizes, count, depth } = graph;
  const isVisible = (point: number) => !isCollapsed || graph.core.has(point);
  const [LEFT, RIGHT] = count ? SIDE_MARGINS.circles : SIDE_MARGINS.dots;
  const innerWidth = width - LEFT - RIGHT;
  let pointCount = 0;
  const points = layerSizes.map((n) =>
    Array.from({ length: n }, () => pointCount++).filter(isVisible),
  );
  const layers = points.map((layer) => layer.length).filter((n) => n > 0);
  const [minSpacing, maxSpacing] = count ? GROUP_SPACING : [MIN_SPACING, MAX_SPACING];
  const plan = layers.map((n) => {
    const rows = Math.ceil(n / (Math.floor(innerWidth / minSpacing) + 1));
    return { n, rows, dx: n > 1 ? Math.min(maxSpacing, innerWidth / (n - 1)) : 0 };
  });
  const pitch = count ? 36 : ROW_HEIGHT;
  const wrappedHeight = plan.reduce((sum, { rows }) => sum + (rows - 1) * pitch, 0);
  const targetHeight = points.flat().length < pointCount ? COLLAPSED_HEIGHT : FULL_HEIGHT;
  const layerGap = clamp((targetHeight - wrappedHeight) / layers.length, count ? 44 : 20, 56);
  const minDistance = Math.min(
    ...plan.map(({ n, rows, dx }) =>
      n < 2 ? 99 : rows > 1 ? Math.min(dx * rows, Math.hypot(dx, pitch)) : dx,
    ),
  );
  const r = round(clamp(minDistance * 0.42, 2.6, 7.5));
  const x = Array<number>(pointCount).fill(NaN);
  const y = [...x];
  const labels = [];
  let top = VERTICAL_MARGIN;
  for (const [k, { n, rows, dx }] of plan.entries()) {
    const left = LEFT + (innerWidth - dx * (n - 1)) / 2;
    points[k].forEach((point, i) => {
      x[point] = round(left + i * dx);
      y[point] = round(top + (i % rows) * pitch);
    });
    labels.push(round(top + ((rows - 1) * pitch) / 2));
    top += (rows - 1) * pitch + layerGap;
  }
  return {
    x,
    y,
    labels,
    isVisible,
    height: Math.ceil(top - layerGap + VERTICAL_MARGIN),
    radius: (point: number) => (count ? round(5 + 2.4 * Math.log10(count[point])) : r),
    /** Return the SVG path data for an edge. An edge within a layer curves below it. */
    curve(a: number, b: number) {
      const middle = depth[a] === depth[b] ? Math.max(y[a], y[b]) + 18 : round((y[a] + y[b]) / 2);
      return `M${x[a]} ${y[a]}C${x[a]} ${middle} ${x[b]} ${middle} ${x[b]} ${y[b]}`;
    },
  };
}
