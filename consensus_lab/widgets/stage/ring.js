/* The ring view: nodes, messages and property violations. */

import { attrs, g, h, path, s, translate } from "../shared/dom.js";
import { signDisc } from "../shared/glyphs.js";
import { overlapArea } from "./card_layout.js";
import { drawCut } from "./cuts.js";
import { curveToPath, maxLabelWidth, nodeRadius, ringGeometry } from "./geometry.js";
import { createMessages } from "./ring_messages.js";
import { createNodes } from "./ring_nodes.js";

const SIGN_POSITIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74]; // along the conflict line, best first
const CONFLICT_BEND = 32; // pixels; keeps the conflict line clear of messages

/** @param {Stage} stage */
export function createRing(stage) {
  const el = h("div.cl-svg");
  const nodes = createNodes(stage);
  const messages = createMessages(stage, () => [...nodes.listObstacles(), ...signs, ...alarms]);
  /** @type {Box[]} */
  let signs = [];
  /** @type {Box[]} */
  let alarms = []; // the labels of timers that have fired
  /** @type {MeasuredRing} */
  let geometry;
  /** @type {Run} */
  let run;
  let svg = s("svg");
  const timeout = g(attrs({ class: "card-event timeout" }));
  let conflictLayer = g();
  const cutLayer = g();
  let drawnCuts = "";
  /** @type {string | null} */
  let drawnTimeouts = null;

  /**
   * @param {number} ringWidth
   * @param {boolean} isNarrow
   */
  function layout(ringWidth, isNarrow) {
    run = stage.run;
    geometry = measure(ringWidth, isNarrow);
    const nodeElements = nodes.layout(geometry);
    const [routes, layer] = messages.layout(geometry);
    conflictLayer = g(attrs({ class: "conflict" }));
    showCuts([]);
    drawnTimeouts = null;
    const attributes = {
      viewBox: `0 0 ${ringWidth} ${geometry.height}`,
      height: geometry.height,
      role: "group",
      "aria-label": "Nodes and messages in flight",
    };
    svg = s(
      "svg",
      attrs(attributes),
      cutLayer,
      routes,
      conflictLayer,
      layer,
      g(attrs({ class: geometry.isCrowded ? "nodes crowded" : "nodes" }), nodeElements),
      timeout,
    );
    el.replaceChildren(svg);
  }
  /**
   * Compute the ring geometry, the label width and the font size of each node's name.
   *
   * @param {number} ringWidth
   * @param {boolean} isNarrow
   */
  function measure(ringWidth, isNarrow) {
    const { width } = stage.ruler;
    const { n, names } = run;
    /** @type {(name: string, size: number, space: number) => boolean} */
    const fits = (name, size, space) => width(name, size, 650) <= space;
    /** @param {number} r */
    const sizes = (r) =>
      names.map((name) => (fits(name, 18, 1.4 * r) ? 18 : fits(name, 12.5, 1.75 * r) ? 12.5 : 0));
    const ring = ringGeometry(
      n,
      ringWidth,
      isNarrow,
      sizes(nodeRadius(n)).includes(0),
      stage.maxViewHeight,
    );
    const max = n > 6 ? 112 : isNarrow ? 136 : 160;
    const labelWidth = ring.isCrowded ? max : maxLabelWidth(ring.nodes, max);
    return { ...ring, labelWidth, fontSizes: sizes(ring.r) };
  }

  /* -- per-step updates -- */
  /** @param {number} k */
  function step(k) {
    const conflicts = run.conflicts.filter((p) => k >= p.violated);
    run.states[k].forEach(nodes.show);
    signs = [];
    conflictLayer.replaceChildren(...conflicts.map(drawConflict));
  }
  /**
   * Label a node whose timer has fired, on the side that faces the center.
   *
   * @param {number} node
   */
  function drawTimeout(node) {
    const [width, height] = [stage.ruler.width("timeout", 12, 650) + 16, 20];
    const { x, y } = geometry.nodes[node];
    const angle = Math.atan2(geometry.cy - y, geometry.cx - x);
    const [dx, dy] = [Math.cos(angle), Math.sin(angle)];
    const reach = geometry.r + (Math.abs(dx) * width + Math.abs(dy) * height) / 2.4;
    const box = { x: x + dx * reach, y: y + dy * reach, width, height };
    alarms.push(box);
    return g(
      attrs({ transform: translate(box.x - width / 2, box.y - height / 2) }),
      s("rect", attrs({ width, height, rx: 10 })),
      s("text", attrs({ x: 8, y: 14 }), "timeout"),
    );
  }
  /** @param {number[][]} links */
  function showCuts(links) {
    if (drawnCuts === `${links}`) return;
    drawnCuts = `${links}`;
    cutLayer.replaceChildren(...links.map((link) => drawCut(link, geometry)));
  }
  /**
   * @param {Property} property
   * @param {number} j
   * @param {Property[]} all
   */
  function drawConflict({ sign, between }, j, all) {
    const [a, b] = between.map((i) => geometry.nodes[i]);
    if (!b)
      return g(
        attrs({ transform: translate(a.x + geometry.r * 0.8, a.y + geometry.r * 0.8) }),
        signDisc(sign, 11),
      );
    const dx = b.x - a.x;
    const dy = b.y - a.y;
    const l = Math.hypot(dx, dy) || 1;
    const q = (geometry.r + 12) / l;
    const offset = ((j - (all.length - 1) / 2) * 34) / l;
    const inward = (a.x + b.x - 2 * geometry.cx) * dy < (a.y + b.y - 2 * geometry.cy) * dx;
    const outside = inward ? -CONFLICT_BEND : CONFLICT_BEND;
    /** @type {(f: number, bend: number) => [number, number]} */
    const pointAt = (f, bend) => [a.x + dx * f + (dy / l) * bend, a.y + dy * f - (dx / l) * bend];
    const candidates = [outside, -outside].flatMap((bend) =>
      SIGN_POSITIONS.map((f) => ({ bow: bend, spot: pointAt(f + offset, 4 * f * (1 - f) * bend) })),
    );
    const obstacles = nodes.listObstacles();
    /** @type {(center: number[]) => Box} */
    const toBox = ([x, y]) => ({ x, y, width: 34, height: 34 });
    const { bow: bend, spot } =
      candidates.find(({ spot }) => !obstacles.some((box) => overlapArea(box, toBox(spot)))) ??
      candidates[0];
    signs.push(toBox(spot));
    const ends = [...pointAt(q, 0), ...pointAt(0.5, 2 * bend), ...pointAt(1 - q, 0)];
    return g(
      path("line", curveToPath(ends)),
      g(attrs({ transform: translate(...spot) }), signDisc(sign, 15)),
    );
  }

  /* -- per-frame updates -- */
  /**
   * Return the nodes and messages to emphasize. Playback is too fast to emphasize any messages.
   *
   * @returns {Emphasis}
   */
  function getEmphasis() {
    if (!stage.getFocus) return { nodes: [], messages: [], since: stage.k }; // a live cluster
    const focus = stage.getFocus();
    return stage.playing ? { ...focus, messages: [] } : focus;
  }
  /** @type {typeof messages.place} */
  function place(m, progress, ...style) {
    const shown = stage.getRingProgress ? stage.getRingProgress(stage, m, progress) : progress;
    if (shown !== null) messages.place(m, shown, ...style);
  }
  /** @param {number[]} parked */
  function frame(parked) {
    const emphasis = stage.getRingEmphasis?.(stage) ?? getEmphasis();
    const fired = run.steps
      .slice(emphasis.since, stage.k)
      .flatMap(({ kind, node }) =>
        kind === "timeout" && emphasis.nodes.includes(node) ? node : [],
      );
    if (drawnTimeouts !== `${fired}`) {
      [drawnTimeouts, alarms] = [`${fired}`, []];
      timeout.replaceChildren(...fired.map(drawTimeout));
    }
    nodes.frame(stage.u, parked, emphasis.nodes);
    messages.frame(emphasis.messages);
  }

  /* -- selection -- */
  function updateSelection() {
    nodes.select(stage.selected?.node);
    messages.select(stage.selected?.msg);
  }

  return {
    el,
    layout,
    step,
    frame,
    showCuts,
    updateSelection,
    place,
    updateTabStops: messages.updateTabStops,
    size: messages.size,
    highlight: nodes.highlight,
    cornerWidth: nodes.cornerWidth,
    node: nodes.el,
    svg: () => svg,
  };
}
