/* The board for a vote: a ring of circles, and one tally that they all share. */

import type { Focus } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { square, type Box } from "../boxes.ts";
import type { Curve, Point } from "../curves.ts";
import type { Board } from "../network/board.ts";
import { measureLabelRow } from "../network/outlines.ts";
import {
  drawDial,
  drawTimer,
  getTag,
  getTimer,
  nodeButton,
  updateDial,
  updateNodeButton,
} from "../nodes.ts";
import { attrs, circle, g, s, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { layOutTally } from "./tally.ts";

const WIDE_WIDTH = 520; // pixels; narrower rings have their labels above and below
const WIDE_ZOOM = 1.3; // of the tally and the outcome, which are the point
const MAX_HEIGHT = 330;
const LABEL = { width: 86, height: 34 }; // two lines
const BEND = 20; // of a route, in pixels
const MAX_LABELED_NODES = 9;

export function createRing(context: Context): Board {
  const { run, width, maxHeight } = context;
  const { n } = run;
  const isWide = width >= WIDE_WIDTH;
  const r = n <= 5 ? (isWide ? 27 : 23) : n <= 9 ? 21 : 15;
  const zoom = isWide ? WIDE_ZOOM : 1;
  const tally = layOutTally({ ...context, width: width / zoom });
  const labelRow = zoom * measureLabelRow(context);
  const footer = zoom * tally.height + labelRow + 8;
  const height = clamp(maxHeight, 200 + footer, MAX_HEIGHT + footer);

  // Three or four nodes have a side at the top, and others a corner.
  const angles = run.names.map((_, i) => ((2 * i - Number(n <= 4)) * Math.PI) / n);
  const units = angles.map((angle) => ({ x: Math.sin(angle), y: -Math.cos(angle) }));
  const sides = units.map(({ x }) => (isWide && Math.abs(x) > 0.3 ? Math.sign(x) : 0));
  const halfWidth = Math.min(width / 2 - (isWide ? r + LABEL.width + 26 : 52), 215);
  const [top, bottom] = [-1, 1].map((direction) => {
    const hasLabel = units.some(({ y }, i) => !sides[i] && y * direction > 0);
    return r + (hasLabel ? LABEL.height + 13 : 20);
  });
  const xs = stretch(units, "x", width / 2 - halfWidth, width / 2 + halfWidth);
  const ys = stretch(units, "y", top, height - footer - bottom);
  const boxes = units.map((_, i) => square({ x: xs[i], y: ys[i] }, 2 * r));
  const labels = boxes.map(({ x, y }, i): Box => {
    if (sides[i]) return { ...LABEL, x: x + sides[i] * (r + 16 + LABEL.width / 2), y };
    return { ...LABEL, x, y: y + (units[i].y < 0.01 ? -1 : 1) * (r + 9 + LABEL.height / 2) };
  });
  const nodes = boxes.map((box, i) => createNode(context, i, box, labels[i]));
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
  const grown = boxes.map((box) => square(box, box.width + 4));

  return {
    name: "cl-ring",
    el: g(tallyLayer, nodes.map(({ el }) => el)), // prettier-ignore
    width,
    height,
    scale: 1,
    boxes,
    radius: r,
    obstacles: [...grown, ...(n <= MAX_LABELED_NODES ? labels : []), tallyBox],
    labelZoom: zoom,
    labelY: height - labelRow / 2 - 7,
    center: { x: width / 2, y: ys.reduce((sum, y) => sum + y) / n + 10 },
    maxCopies: isWide ? 2 : 1,
    maxPillWidth: Math.min(240, width - 16),
    getRoute: (from, to) => planRoute(boxes[from], boxes[to], r),
    showStep(k, focus) {
      tallyLayer.replaceChildren(tally.draw(k));
      for (const node of nodes) node.showStep(k, focus);
    },
    draw: (frame) => nodes.forEach((node) => node.draw(frame)),
  };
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

function createNode(context: Context, node: number, { x, y, width }: Box, label: Box) {
  const { run, ruler, roles } = context;
  const r = width / 2;
  const size = ruler.width(run.names[node], 18, 650) < 1.5 * r ? 18 : 12;
  const name = ruler.truncate(run.names[node], 2 * r - 4, size, 650);
  const [dial, words] = [drawDial(), s("g.words")];
  const el = g(
    nodeButton(node),
    attrs({ transform: translate(x, y) }),
    circle("hit", r + 7),
    circle("body", r),
    s("text.name", attrs({ "font-size": size, y: 0.35 * size }), name),
    g(attrs({ transform: translate(-r * 0.85, r * 0.85) }), drawTimer(dial)),
    run.n <= MAX_LABELED_NODES && words,
  );
  let timer: ReturnType<typeof getTimer>;

  function showStep(k: number, focus: Focus) {
    const state = run.states[k][node];
    const isInFocus = focus.nodes.includes(node);
    const steps = isInFocus ? run.steps.slice(focus.since, k) : [];
    const hasTimedOut = steps.some((step) => step.node === node && step.kind === "timeout");
    const isIdle = state.status === "undecided";
    const lines = [
      getTag(focus, node) ?? (hasTimedOut && "timed out"),
      isIdle ? roles?.[node] : state.status,
    ].filter(Boolean);
    // The lines stay next to the node.
    const [dx, dy] = [label.x - x, label.y - y];
    const first = dy - 8 * (lines.length - 1) - Math.sign(dy) * 8 * (2 - lines.length) + 4.5;
    const anchor = dy ? "middle" : dx > 0 ? "start" : "end";
    const place = { x: dy ? 0 : dx - (Math.sign(dx) * label.width) / 2, "text-anchor": anchor };
    words.replaceChildren(
      ...lines.map((line, row) =>
        s(
          "text",
          attrs({ ...place, y: first + 16 * row }),
          ruler.truncate(`${line}`, label.width + 4, 13),
        ),
      ),
    );
    timer = getTimer(context, state);
    updateAttributes(el, {
      class: classes(
        "node",
        isInFocus && "focus",
        state.status === "leader" && "leader",
        timer && "armed",
        timer?.[2] === null && "anytime",
      ),
      "data-state": state.state,
      "data-slot": run.slot(state.value),
      "aria-label": `${run.names[node]}: ${state.status}`,
    });
  }
  function draw(frame: Frame) {
    updateDial(dial, run, timer, frame.u);
    updateNodeButton(el, node, frame);
  }
  return { el, showStep, draw };
}
