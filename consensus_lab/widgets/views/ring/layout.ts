/* Decides where the nodes of the ring go, and the curves between them. */

import type { Message } from "../../scene/types.ts";
import { round } from "../../shared/values.ts";
import { coveredArea, square, type Size } from "../boxes.ts";
import type { Curve, Point } from "../curves.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";

const SHORT_ROUTE = 180; // pixels; a pill doesn't fit straight between such close neighbors
const SIDE_LABEL_WIDTH = 176;
const TYPICAL_LABEL = { width: 80, height: 40 }; // a status and a tally
/** The space between a node and a label above or below it. */
export const LABEL_GAP = 9;

/** How far a message's curve bends, by lane, as a fraction of its length. */
const BENDS = {
  across: [0.06, -0.12, 0.24, -0.28, 0.38],
  // Between neighbors, curves bend inward, away from the labels.
  neighbors: [0.06, 0.22, -0.06, 0.38, 0.5],
  closeNeighbors: [0.5, 0.3, 0.1, 0.65, -0.06],
};

/** A node's labels are to its left or right if `side` is -1 or 1, and otherwise above or below. */
export interface Place extends Point {
  isUpper: boolean;
  side: number;
}

export interface Ring extends Size {
  n: number;
  /** The radius of a node. */
  r: number;
  rx: number;
  cx: number;
  cy: number;
  nodes: Place[];
  /** The approximate distance between neighbors. */
  chord: number;
  /** Whether status labels would overlap neighboring nodes. */
  isCrowded: boolean;
  labelWidth: number;
  /** The font size of each node's name, or 0 if it doesn't fit inside the node. */
  fontSizes: number[];
}

export const nodeRadius = (n: number) => (n <= 5 ? 25 : n <= 7 ? 21 : n <= 10 ? 18 : 15);

export function layOutRing({ run: { n, names }, ruler, width, maxHeight }: Context): Ring {
  const fits = (name: string, size: number, space: number) => ruler.width(name, size, 650) <= space;
  const getFontSizes = (r: number) =>
    names.map((name) => (fits(name, 18, 1.4 * r) ? 18 : fits(name, 12.5, 1.75 * r) ? 12.5 : 0));
  const ellipse = placeNodes(n, width, maxHeight, getFontSizes(nodeRadius(n)).includes(0));
  const max = n > 6 ? 112 : width < NARROW_WIDTH ? 136 : 160;
  const labelWidth = ellipse.isCrowded ? max : Math.min(max, ...listLabelGaps(ellipse.nodes));
  return { ...ellipse, labelWidth, fontSizes: getFontSizes(ellipse.r) };
}

/** Place n nodes on an ellipse, which is flattened to fit `maxHeight`. */
export function placeNodes(n: number, width: number, maxHeight: number, hasOuterNames: boolean) {
  const isNarrow = width < NARROW_WIDTH;
  const r = Math.min(nodeRadius(n) - (isNarrow ? 2 : 0), Math.max(16, Math.round(maxHeight / 15)));
  const wideRy = 142 + (n > 5 ? 10 : 0) + (n > 9 ? 14 : 0);
  const narrowRy = Math.max(0, Math.min(width / 2 - r - 24, 132));
  const fullRy = n === 1 ? 0 : isNarrow ? narrowRy : wideRy;
  const maxRx = Math.min(fullRy * (n < 8 ? 1.75 : 1.32), 0.64 * maxHeight);
  const rx = Math.max(0, Math.min(width / 2 - r - (isNarrow ? 22 : 34), maxRx));

  const start = n === 2 ? -Math.PI / 2 : 0;
  const angles = Array.from({ length: n }, (_, i) => start + (2 * Math.PI * i) / n);
  const sides = angles.map((angle) => {
    const hasRoom = width / 2 - rx * Math.abs(Math.sin(angle)) - r > SIDE_LABEL_WIDTH;
    return hasRoom && !hasOuterNames && n < 8 ? Math.sign(round(Math.sin(angle))) : 0;
  });
  // The highest and the lowest node, on a circle of radius 1.
  const top = -Math.max(...angles.map(Math.cos));
  const bottom = -Math.min(...angles.map(Math.cos));
  const above = r + (hasOuterNames ? 74 : 57);
  const below = n > 2 && sides[n >> 1] ? r + 22 : above;
  const ry = Math.min(fullRy, Math.max(2 * r, (maxHeight - above - below) / (bottom - top || 1)));
  const minHeight = Math.min(isNarrow ? 240 : 300, maxHeight);
  const height = Math.max(minHeight, Math.round(ry * (bottom - top) + above + below));

  const cx = width / 2;
  const cy = (height + above - below) / 2 - (ry * (bottom + top)) / 2;
  const nodes = angles.map((angle, i) => ({
    x: cx + rx * Math.sin(angle),
    y: cy - ry * Math.cos(angle),
    isUpper: Math.cos(angle) > 0.01,
    side: sides[i],
  }));
  const chord = (2 * Math.PI * Math.hypot(rx, ry) * Math.SQRT1_2) / n;
  const isCrowded = chord < (isNarrow && n > 8 ? 110 : 86) || hasCoveredNode(nodes, r);
  return { n, width, height, r, rx, cx, cy, nodes, chord, isCrowded };
}

/** Return whether a label above or below its node would reach a neighbor, as on a flat ellipse. */
function hasCoveredNode(nodes: Place[], r: number) {
  const bodies = nodes.map((node) => square(node, 2 * r));
  const offset = r + LABEL_GAP + TYPICAL_LABEL.height / 2;
  return nodes.some(
    ({ x, y, isUpper, side }) =>
      !side && coveredArea({ x, y: isUpper ? y - offset : y + offset, ...TYPICAL_LABEL }, bodies),
  );
}

/** Return the space between each two labels that are at the same height. */
const listLabelGaps = (nodes: Place[]) =>
  nodes.flatMap((a, i) =>
    nodes
      .slice(0, i)
      .filter((b) => !a.side && a.isUpper === b.isUpper && Math.abs(a.y - b.y) < 16)
      .map((b) => Math.abs(a.x - b.x) - 6),
  );

/** Return the curve from a message's sender to just before its receiver. */
export function messageCurve({ from, to, lane }: Message, { n, r, cx, cy, nodes }: Ring): Curve {
  const [a, b] = [nodes[from], nodes[to]];
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const length = Math.hypot(dx, dy) || 1;
  const middle = { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
  const side = (cx - middle.x) * dy - (cy - middle.y) * dx; // of the center
  const inward = Math.abs(side) < length ? (from < to ? 1 : -1) : Math.sign(side);
  const areNeighbors = n > 2 && [1, n - 1].includes((to - from + n) % n);
  const areClose = n < 8 && length < SHORT_ROUTE;
  const bends = BENDS[!areNeighbors ? "across" : areClose ? "closeNeighbors" : "neighbors"];
  const bend = length * bends[lane % bends.length] * inward;
  const [x, y] = [middle.x + (dy / length) * bend, middle.y - (dx / length) * bend];

  function leave(node: Point, distance: number) {
    const reach = Math.hypot(x - node.x, y - node.y) || 1;
    return [node.x + ((x - node.x) / reach) * distance, node.y + ((y - node.y) / reach) * distance];
  }
  return [...leave(a, r), x, y, ...leave(b, r + 8)];
}
