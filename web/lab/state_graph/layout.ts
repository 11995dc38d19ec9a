/*
 * Positions the points of a state graph, with one layer per depth.
 *
 * Python has already ordered each layer. Here its points are spread evenly across the plot. If they
 * would be too close together, the layer wraps: consecutive points go to different rows, in turn.
 */

import { clamp, round } from "../shared/values.ts";
import type { Graph } from "./graph.ts";

// In pixels.
const VERTICAL_MARGIN = 24;
const FULL_HEIGHT = 400;
const COLLAPSED_HEIGHT = 300; // the preferred height when some points are hidden
const MAX_LAYER_GAP = 56;
const MIN_DOT_RADIUS = 2.6;
const MAX_DOT_RADIUS = 7.5;
const SAME_LAYER_SAG = 18; // how far below its layer an edge within the layer is bent

const RADIUS_PER_DISTANCE = 0.42; // so that neighboring dots don't touch

/** The distances when each point is one configuration. */
const DOT_METRICS = {
  left: 38,
  right: 18,
  minSpacing: 9.5,
  maxSpacing: 46,
  rowHeight: 10,
  minLayerGap: 20,
};
type Metrics = typeof DOT_METRICS;
/** The distances when each point is a group of configurations, with its count beside it. */
const GROUP_METRICS: Metrics = {
  left: 46,
  right: 52,
  minSpacing: 58,
  maxSpacing: 150,
  rowHeight: 36,
  minLayerGap: 44,
};

interface Layer {
  /** The visible points, from left to right. */
  points: number[];
  rows: number;
  /** The horizontal distance from one point to the next. */
  spacing: number;
}

export interface Layout {
  /** The center of each point. A hidden point's coordinates are NaN. */
  x: number[];
  y: number[];
  /** The y coordinate of each layer's label. */
  labels: number[];
  height: number;
  isVisible(point: number): boolean;
  radius(point: number): number;
  /** Return the SVG path data for an edge. */
  curve(from: number, to: number): string;
}

/** Lay out a plot of the given width. If `isCollapsed`, it has only the graph's core. */
export function computeLayout(graph: Graph, width: number, isCollapsed: boolean): Layout {
  const { count, depth } = graph;
  const metrics = count ? GROUP_METRICS : DOT_METRICS;
  const innerWidth = width - metrics.left - metrics.right;
  const isVisible = (point: number) => !isCollapsed || graph.core.has(point);
  const layers = listVisibleLayers(graph, isVisible).map((points) =>
    planLayer(points, innerWidth, metrics),
  );
  const layerGap = chooseLayerGap(graph, layers, metrics);
  const dotRadius = chooseDotRadius(layers, metrics);

  const x = Array<number>(graph.size).fill(NaN);
  const y = Array<number>(graph.size).fill(NaN);
  const labels = [];
  let top = VERTICAL_MARGIN;
  for (const { points, rows, spacing } of layers) {
    const left = metrics.left + (innerWidth - spacing * (points.length - 1)) / 2;
    for (const [i, point] of points.entries()) {
      x[point] = round(left + i * spacing);
      y[point] = round(top + (i % rows) * metrics.rowHeight);
    }
    const layerHeight = (rows - 1) * metrics.rowHeight;
    labels.push(round(top + layerHeight / 2));
    top += layerHeight + layerGap;
  }

  function curve(from: number, to: number) {
    const isWithinLayer = depth[from] === depth[to];
    const bend = isWithinLayer
      ? Math.max(y[from], y[to]) + SAME_LAYER_SAG
      : round((y[from] + y[to]) / 2);
    return `M${x[from]} ${y[from]}C${x[from]} ${bend} ${x[to]} ${bend} ${x[to]} ${y[to]}`;
  }
  const radius = (point: number) => (count ? getGroupRadius(count[point]) : dotRadius);
  const height = Math.ceil(top - layerGap + VERTICAL_MARGIN);
  return { x, y, labels, height, isVisible, radius, curve };
}

/** Return the visible points of each layer that has any. */
function listVisibleLayers({ layers, depth }: Graph, isVisible: (point: number) => boolean) {
  const visible = layers.map((): number[] => []);
  for (const [point, layer] of depth.entries()) {
    if (isVisible(point)) visible[layer].push(point);
  }
  return visible.filter((points) => points.length > 0);
}

function planLayer(points: number[], innerWidth: number, metrics: Metrics): Layer {
  const pointsPerRow = Math.floor(innerWidth / metrics.minSpacing) + 1;
  const rows = Math.ceil(points.length / pointsPerRow);
  const gaps = points.length - 1;
  const spacing = gaps > 0 ? Math.min(metrics.maxSpacing, innerWidth / gaps) : 0;
  return { points, rows, spacing };
}

/** Return the gap between layers that brings the plot closest to its preferred height. */
function chooseLayerGap(graph: Graph, layers: Layer[], metrics: Metrics) {
  let wrappedHeight = 0;
  let visibleCount = 0;
  for (const { points, rows } of layers) {
    wrappedHeight += (rows - 1) * metrics.rowHeight;
    visibleCount += points.length;
  }
  const preferredHeight = visibleCount < graph.size ? COLLAPSED_HEIGHT : FULL_HEIGHT;
  const gap = (preferredHeight - wrappedHeight) / layers.length;
  return clamp(gap, metrics.minLayerGap, MAX_LAYER_GAP);
}

/** Return a radius that suits the two dots that are closest together. */
function chooseDotRadius(layers: Layer[], metrics: Metrics) {
  function getSmallestDistance({ points, rows, spacing }: Layer) {
    if (points.length < 2) return Infinity;
    if (rows === 1) return spacing;
    const withinRow = spacing * rows;
    const betweenRows = Math.hypot(spacing, metrics.rowHeight);
    return Math.min(withinRow, betweenRows);
  }
  const distance = Math.min(...layers.map(getSmallestDistance));
  return round(clamp(distance * RADIUS_PER_DISTANCE, MIN_DOT_RADIUS, MAX_DOT_RADIUS));
}

/** A group's circle starts at 5 pixels, and grows with the number of digits in its size. */
const getGroupRadius = (size: number) => round(5 + 2.4 * Math.log10(size));
