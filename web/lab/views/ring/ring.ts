/* The board for a vote or a large cluster: a ring of circles, and one tally that they all share. */

import { chipsText } from "../../scene/chips.ts";
import type { Focus, NodeState } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { square, type Box } from "../boxes.ts";
import { mix, type Curve, type Point } from "../curves.ts";
import type { Board } from "../network/board.ts";
import { measureLabelRow } from "../network/outlines.ts";
import { getField, getTag, nodeButton, updateNodeButton } from "../nodes.ts";
import { attrs, circle, g, s, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { layOutTally } from "./tally.ts";

export const WIDE_WIDTH = 520; // pixels; narrower rings have their labels above and below
const WIDE_ZOOM = 1.3; // of the tally and the outcome, which are the point
const HEIGHTS = { min: 200, max: 330 };
const LABEL_WIDTH = { min: 86, narrow: 100, wide: 150 };
const LINE_HEIGHT = 17;
const BEND = 20; // of a route, in pixels
const BORDER_REACH = 1.4; // from the center, relative to the gap that a border passes through
const MAX_NODES = { withStatus: 9, withFields: 12 }; // as in figure.py
const MAX_DEFAULT_FIELDS = 2;
const IDLE = ["undecided", "running"]; // statuses that say nothing

/** Returns the label, such as "T2", whose color a node has for as long as it has no value. */
type Tint = (state: NodeState) => string | null;

interface Options {
  getTint?: Tint;
  /** The least and the most height that the nodes and their words take, in pixels. */
  heights?: { min: number; max: number };
}

export function createRing(context: Context, { getTint, heights = HEIGHTS }: Options = {}): Board {
  const { run, width, maxHeight } = context;
  const { n } = run;
  const isWide = width >= WIDE_WIDTH;
  const r = n <= 5 ? (isWide ? 27 : 23) : n <= 9 ? 21 : 15;
  const { fields, size } = layOutLabels(context, isWide);
  const zoom = isWide ? WIDE_ZOOM : 1;
  const tally = layOutTally({ ...context, width: width / zoom });
  const labelRow = zoom * measureLabelRow(context);
  const footer = zoom * tally.height + labelRow + 8;
  // On a phone, a node's fields go between it and its neighbor.
  const pitch = 2 * r + size.height + 14;
  const least =
    isWide || n < 6 || !fields.flat().length
      ? heights.min
      : 2 * pitch * (0.85 + 1 / Math.sin((2 * Math.PI) / n));
  const height = Math.ceil(clamp(maxHeight, least + footer, heights.max + footer));

  // Three or four nodes have a side at the top, and others a corner.
  const angles = run.names.map((_, i) => ((2 * i - Number(n <= 4)) * Math.PI) / n);
  const units = angles.map((angle) => ({ x: Math.sin(angle), y: -Math.cos(angle) }));
  const sides = units.map(({ x }) => (isWide && Math.abs(x) > 0.3 ? Math.sign(x) : 0));
  const halfWidth = Math.min(width / 2 - (isWide ? r + size.width + 26 : 52), 215);
  const [top, bottom] = [-1, 1].map((direction) => {
    const hasLabel = units.some(({ y }, i) => !sides[i] && y * direction > 0);
    return r + (hasLabel ? size.height + 13 : 20);
  });
  const xs = stretch(units, "x", width / 2 - halfWidth, width / 2 + halfWidth);
  const ys = stretch(units, "y", top, height - footer - bottom);
  const boxes = units.map((_, i) => square({ x: xs[i], y: ys[i] }, 2 * r));
  const labels = boxes.map(({ x, y }, i): Box => {
    if (sides[i]) return { ...size, x: x + sides[i] * (r + 16 + size.width / 2), y };
    return { ...size, x, y: y + (units[i].y < 0.01 ? -1 : 1) * (r + 9 + size.height / 2) };
  });
  const nodes = boxes.map((box, i) => createNode(context, i, box, labels[i], fields[i], getTint));
  const tallyBox = {
    x: width / 2,
    y: height - labelRow - (zoom * tally.height) / 2 - 6,
    width: zoom * tally.width,
    height: zoom * tally.height,
  };
  const tallyLayer = s(
    "g.tally",
    attrs({ transform: `${translate(tallyBox.x, tallyBox.y)}scale(${zoom})` }),
  );
  const center = { x: width / 2, y: ys.reduce((sum, y) => sum + y) / n };
  const grown = boxes.map((box) => square(box, box.width + 4));

  return {
    name: "cl-ring",
    el: g(tallyLayer, nodes.map(({ el }) => el)), // prettier-ignore
    width,
    height,
    scale: 1,
    boxes,
    radius: r,
    fields,
    obstacles: [...grown, ...labels, tallyBox],
    labelZoom: zoom,
    labelY: height - labelRow / 2 - 7,
    center: { ...center, y: center.y + 10 },
    maxCopies: isWide ? 2 : 1,
    maxPillWidth: Math.min(240, width - 16),
    getRoute: (from, to) => planRoute(boxes[from], boxes[to], r),
    getBorder: (group) => planBorder(group, boxes, center),
    showStep(k, focus) {
      tallyLayer.replaceChildren(tally.draw(k));
      for (const node of nodes) node.showStep(k, focus);
    },
    draw: (frame) => nodes.forEach((node) => node.draw(frame)),
  };
}

function describeField(state: NodeState, name: string) {
  const value = chipsText(getField(state, name));
  return name === "current_term" ? `term ${value}` : `${name}: ${value}`;
}

/** Choose the fields to write beside each node, and return them with the room that its words need. */
function layOutLabels({ run, ruler, timing, fields: chosen }: Context, isWide: boolean) {
  const states = run.names.map((_, i) => [...new Set(run.states.map((nodes) => nodes[i]))]);
  // A node's color already says what it has voted for or decided.
  const hasColor = states.flat().some(({ value }) => value !== null);
  const fields = run.shown.map((shown, i) =>
    (chosen?.[i] ?? shown.slice(0, hasColor ? 0 : MAX_DEFAULT_FIELDS)).filter(
      (name) => run.n <= MAX_NODES.withFields && getField(run.nodes[i], name).length,
    ),
  );
  const widths = fields.flatMap((names, i) =>
    states[i].flatMap((state) => names.map((name) => ruler.width(describeField(state, name), 13))),
  );
  const widest = widths.reduce((a, b) => Math.max(a, b), LABEL_WIDTH.min);
  const count = Math.max(...fields.map(({ length }) => length));
  const hasStatus = states.flat().some(({ status }) => !IDLE.includes(status));
  const hasTags = timing.stops.some(({ focus }) => focus?.tags?.length);
  const needed = count + Number(hasStatus) + Number(hasTags);
  const lines = run.n > MAX_NODES.withStatus ? count : Math.max(needed, 2);
  const width = Math.min(widest, LABEL_WIDTH[isWide ? "wide" : "narrow"]);
  return { fields, size: { width, height: lines * LINE_HEIGHT } };
}

/** Map one coordinate of some points onto a range, so that they fill it. */
function stretch(points: Point[], axis: "x" | "y", from: number, to: number) {
  const values = points.map((point) => point[axis]);
  const [min, max] = [Math.min(...values), Math.max(...values)];
  const toFraction = (value: number) => (max - min < 1e-6 ? 0.5 : (value - min) / (max - min));
  return values.map((value) => from + (to - from) * toFraction(value));
}

/** Return a curve that keeps to the right, so that it differs from the way back. */
function planRoute(a: Point, b: Point, r: number): Curve {
  const [dx, dy] = [b.x - a.x, b.y - a.y];
  const length = Math.hypot(dx, dy) || 1;
  const [x, y] = [(a.x + b.x) / 2 - (dy / length) * BEND, (a.y + b.y) / 2 + (dx / length) * BEND];
  function leave(node: Point, distance: number) {
    const reach = Math.hypot(x - node.x, y - node.y) || 1;
    return [node.x + ((x - node.x) / reach) * distance, node.y + ((y - node.y) / reach) * distance];
  }
  return [...leave(a, r + 5), x, y, ...leave(b, r + 7)];
}

/** Return a curve that enters the ring on one side of a group of neighbors, and leaves on the other. */
function planBorder(group: number[], boxes: Box[], center: Point): Curve | undefined {
  const ends = boxes.flatMap((box, node) => {
    const next = (node + 1) % boxes.length;
    if (group.includes(node) === group.includes(next)) return [];
    const gap = { x: mix(box.x, boxes[next].x, 0.5), y: mix(box.y, boxes[next].y, 0.5) };
    return [{ x: mix(center.x, gap.x, BORDER_REACH), y: mix(center.y, gap.y, BORDER_REACH) }];
  });
  if (ends.length !== 2 || boxes.length < 3) return;
  const [start, end] = ends;
  return [start.x, start.y, center.x, center.y, end.x, end.y];
}

function createNode(
  context: Context,
  node: number,
  box: Box,
  label: Box,
  fields: string[],
  getTint?: Tint,
) {
  const [{ run, ruler, roles }, { x, y, width }] = [context, box];
  const r = width / 2;
  const size = ruler.width(run.names[node], 18, 650) < 1.5 * r ? 18 : 12;
  const name = ruler.truncate(run.names[node], 2 * r - 4, size, 650);
  const words = s("g.words");
  const room = label.height / LINE_HEIGHT;
  const el = g(
    nodeButton(node),
    attrs({ transform: translate(x, y) }),
    circle("hit", r + 7),
    circle("body", r),
    s("text.name", attrs({ "font-size": size, y: 0.35 * size }), name),
    words,
  );

  function showStep(k: number, focus: Focus) {
    const state = run.states[k][node];
    const isInFocus = focus.nodes.includes(node);
    const steps = isInFocus ? run.steps.slice(focus.since, k) : [];
    // A leader's timer only paces its heartbeats.
    const hasTimedOut =
      state.status !== "leader" &&
      steps.some((step) => step.node === node && step.kind === "timeout");
    const values = fields.map((name) => describeField(state, name));
    const tag = getTag(focus, node);
    const lines = [
      tag ?? (hasTimedOut && "timed out"),
      IDLE.includes(state.status) ? roles?.[node] : state.status,
      ...values,
    ].filter(Boolean);
    lines.splice(0, lines.length - room);
    // The lines stay next to the node.
    const [dx, dy] = [label.x - x, label.y - y];
    const first = dy - 8 * (lines.length - 1) - Math.sign(dy) * 8 * (room - lines.length) + 4.5;
    const anchor = dy ? "middle" : dx > 0 ? "start" : "end";
    const place = { x: dy ? 0 : dx - (Math.sign(dx) * label.width) / 2, "text-anchor": anchor };
    words.replaceChildren(
      ...lines.map((line, row) =>
        s(
          row === 0 && line === tag ? "text.tag" : "text",
          attrs({ ...place, y: first + 16 * row }),
          ruler.truncate(`${line}`, label.width + 4, 13),
        ),
      ),
    );
    const tint = getTint?.(state);
    updateAttributes(el, {
      class: classes(
        "node",
        isInFocus && "focus",
        state.status === "leader" && "leader",
        tint && "tinted",
      ),
      "data-state": state.state,
      "data-slot": run.slot(state.value ?? tint),
      "aria-label": [`${run.names[node]}: ${state.status}`, ...values].join(". "),
    });
  }
  return { el, showStep, draw: (frame: Frame) => updateNodeButton(el, node, frame) };
}
