/* The ring view: nodes, messages in flight, the latest event and property violations. */

import {
  attrs,
  circle,
  setColors,
  g,
  h,
  move,
  path,
  updateAttribute,
  s,
  setVisible,
  translate,
} from "../shared/dom.js";
import { getDotsClass, PALETTE, signDisc, getArrowTip } from "../shared/glyphs.js";
import { clamp, round } from "../shared/values.js";
import {
  messageCurve,
  toDegrees,
  nodeRadius,
  curveToPath,
  ringGeometry,
  maxLabelWidth,
} from "./geometry.js";
import { drawCut } from "./cuts.js";
import { isInFlight } from "./model.js";
import { createMessages } from "./ring_messages.js";
import { createNodes } from "./ring_nodes.js";

const HIGHLIGHT_DURATION = 0.5; // for the latest event, in display time
const SIGN_POSITIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74]; // along the conflict line, best first
const CONFLICT_BEND = 32; // pixels; keeps the conflict line clear of messages

/** @param {Stage} stage */
export function createRing(stage) {
  const el = h("div.cl-svg");
  const nodes = createNodes(stage);
  const messages = createMessages(stage);
  /** @type {MeasuredRing} */
  let geometry;
  /** @type {Run} */
  let run;
  let svg = s("svg");
  let route = path(""); // of the hovered or selected message
  let delivery = g(); // the latest delivery
  let deliveryLine = path("");
  let deliveryTip = path("");
  let pulse = g();
  let conflictLayer = g();
  const cutLayer = g();
  let drawnCuts = "";

  /** @param {StageMessage} m */
  const curve = (m) => (m.curve ??= messageCurve(m, geometry));

  /**
   * @param {number} ringWidth
   * @param {boolean} isNarrow
   */
  function layout(ringWidth, isNarrow) {
    run = stage.run;
    geometry = measure(ringWidth, isNarrow);
    const { n } = run;
    const maxLabels = Math.min(2 * n - 1, (ringWidth * geometry.height) / 25_000);
    const nodeElements = nodes.layout(geometry);
    const { trails, layer } = messages.layout(geometry, maxLabels);
    deliveryLine = path("delivery");
    deliveryTip = path("tip");
    [delivery, conflictLayer] = [g(deliveryLine, deliveryTip), g(attrs({ class: "conflict" }))];
    showCuts([]);
    route = path("route");
    pulse = circle("pulse");
    const attributes = {
      viewBox: `0 0 ${ringWidth} ${geometry.height}`,
      height: geometry.height,
      role: "group",
      "aria-label": "Nodes and messages in flight",
    };
    svg = s(
      "svg",
      attrs(attributes),
      s("defs", PALETTE.slice(0, 4).map(createPattern)),
      n > 2 &&
        s(
          "ellipse.orbit",
          attrs({ cx: geometry.cx, cy: geometry.cy, rx: geometry.rx, ry: geometry.ry }),
        ),
      cutLayer,
      route,
      delivery,
      trails,
      pulse,
      layer,
      conflictLayer,
      g(attrs({ class: geometry.isCrowded ? "nodes crowded" : "nodes" }), nodeElements),
    );
    for (const hidden of [route, delivery, pulse]) setVisible(hidden, false);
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
  /**
   * @param {{ hatch?: string }} options
   * @param {number} slot
   */
  function createPattern({ hatch = "" }, slot) {
    const attributes = {
      id: `${stage.id}h${slot}`,
      width: 6,
      height: 6,
      patternUnits: "userSpaceOnUse",
      "data-slot": slot,
    };
    return s("pattern", attrs(attributes), path(`hatching${getDotsClass(slot)}`, hatch));
  }

  /* -- per-step updates -- */
  /**
   * @param {number} k
   * @param {number} inFlightCount
   */
  function step(k, inFlightCount) {
    const conflicts = run.conflicts.filter((p) => k >= p.violated);
    run.states[k].forEach(nodes.show);
    messages.step(inFlightCount);
    if (conflictLayer.childElementCount !== conflicts.length)
      conflictLayer.replaceChildren(...conflicts.map(drawConflict));
    if (k) showEvent(run.steps[k - 1]);
  }
  /** @param {number[][]} links */
  function showCuts(links) {
    if (drawnCuts === `${links}`) return;
    drawnCuts = `${links}`;
    cutLayer.replaceChildren(...links.map((link) => drawCut(link, geometry)));
  }
  /** @param {Step} event */
  function showEvent({ kind, msg, node }) {
    const { x, y } = geometry.nodes[node] ?? { x: 0, y: 0 };
    move(pulse, x, y);
    if (kind !== "deliver") return;
    const m = run.messages[msg];
    const c = curve(m);
    const angle = toDegrees(Math.atan2(c[5] - c[3], c[4] - c[2]));
    setColors(delivery, m);
    updateAttribute(deliveryLine, "d", curveToPath(c));
    updateAttribute(deliveryTip, "d", getArrowTip(m.slot));
    updateAttribute(deliveryTip, "transform", `${translate(c[4], c[5])}rotate(${angle})scale(1.2)`);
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
    const { bow: bend, spot } =
      candidates.find(({ spot }) => nodes.isClear(spot, 17)) ?? candidates[0];
    const ends = [...pointAt(q, 0), ...pointAt(0.5, 2 * bend), ...pointAt(1 - q, 0)];
    return g(
      path("line", curveToPath(ends)),
      g(attrs({ transform: translate(...spot) }), signDisc(sign, 15)),
    );
  }

  /* -- per-frame updates: fade the latest event and advance timers -- */
  /** @param {number[]} parked */
  function frame(parked) {
    const { u, k } = stage;
    const { kind } = run.steps[k - 1] ?? {};
    const age = u - run.U[k];
    const isNew = kind && age < HIGHLIGHT_DURATION;
    messages.frame();
    nodes.frame(u, parked);
    setVisible(delivery, isNew && kind === "deliver");
    setVisible(
      pulse,
      isNew && !["drop", "duplicate"].includes(kind) && (kind !== "deliver" || stage.playing),
    );
    if (!isNew) return;
    updateAttribute(delivery, "opacity", clamp((HIGHLIGHT_DURATION - age) / 0.25, 0, 1).toFixed(2));
    updateAttribute(pulse, "opacity", clamp((HIGHLIGHT_DURATION - age) / 0.4, 0, 1).toFixed(2));
    updateAttribute(
      pulse,
      "r",
      round(geometry.r + 14 + (stage.isMotionReduced() ? 0 : 14 * Math.min(1, age * 2))),
    );
  }

  /* -- hover and selection -- */
  function showRoute() {
    const m = run.messages[stage.hoveredMessage ?? stage.selected?.msg ?? -1];
    const on = m && (stage.hoveredMessage !== null || isInFlight(m, stage.k));
    setVisible(route, on);
    if (!on) return;
    setColors(route, m);
    updateAttribute(route, "d", curveToPath(curve(m)));
  }
  function updateSelection() {
    nodes.select(stage.selected?.node);
    messages.select(stage.selected?.msg);
  }

  return {
    el,
    layout,
    step,
    frame,
    showRoute,
    showCuts,
    updateSelection,
    place: messages.place,
    updateTabStops: messages.updateTabStops,
    size: messages.size,
    highlight: nodes.highlight,
    cornerWidth: nodes.cornerWidth,
    node: nodes.el,
    svg: () => svg,
  };
}
