/* Animates messages along their curves on the ring. */

import { attrs, g, path, updateAttribute, NO_SCROLL } from "../shared/dom.js";
import { round } from "../shared/values.js";
import { messageCurve, toDegrees, curveToPath, pillRadius, pillsOverlap } from "./geometry.js";
import { createShapes } from "./message_shapes.js";
import { colorAttributes, formatMessage } from "./model.js";

const START_OFFSET = 40; // pixels from the sender, so that a new message is clickable
const MAX_START = 0.7; // a long label starts at most this far along its curve
const MAX_COINS = 48; // above this many messages, draw darts

/** @param {Stage} stage */
export function createMessages(stage) {
  /** @type {Set<MessageView>} */
  const views = new Set();
  const shapes = createShapes(stage);
  /** @type {MeasuredRing} */
  let geometry;
  /** @type {Run} */
  let run;
  let layer = g();
  let trails = g();
  let maxLabels = 0;
  let detailLevel = ""; // "" for labels, "coin" or "dart"
  let frameId = 0;
  /**
   * @typedef {{ view: MessageView, dir: Element, x: number, y: number, angle: number, mode: string }} Placement
   * @type {Placement[]}
   */
  let placements = []; // the arrow tips in this frame, other than darts
  /** @type {Record<string, any[]>} */
  let dartPool = {}; // reusable elements, by slot

  /**
   * Reset all message views and return empty layers.
   *
   * @param {MeasuredRing} ring
   * @param {number} max
   */
  function layout(ring, max) {
    geometry = ring;
    run = stage.run;
    maxLabels = max;
    for (const m of run.messages) m.curve = m.view = null;
    views.clear();
    shapes.clear();
    dartPool = {};
    trails = g();
    layer = g(attrs({ class: "msgs" }));
    return { trails, layer };
  }

  /**
   * @param {StageMessage} m
   * @param {boolean} dart
   */
  function createView(m, dart) {
    const old = m.view;
    const templates = shapes.get(m);
    const node =
      (dart && dartPool[m.slot]?.pop()) ||
      (dart ? templates.dart : templates.label).cloneNode(true);
    /** @type {MessageView} */
    const view = (m.view = {
      m,
      el: node,
      halfLength: templates.halfLength,
      lastFrame: 0,
      f: -1,
      angle: 9,
      ...(dart
        ? {
            dart: { move: node.transform.baseVal[0], rotation: node.transform.baseVal[1] },
            label: null,
          }
        : {
            dart: null,
            label: {
              dir: node.querySelector(".dir"),
              trail: path("trail", "", colorAttributes(m)),
            },
          }),
    });
    node.setAttribute("tabindex", stage.playing || dart ? -1 : 0);
    node.setAttribute("aria-pressed", stage.selected?.msg === m.id);
    node.setAttribute(
      "aria-label",
      `Message ${formatMessage(m)}, ${run.names[m.from]} to ${run.names[m.to]}`,
    );
    if (view.label) insertSorted(trails, view.label.trail, m.id);
    insertSorted(layer, node, m.id);
    views.add(view);
    if (old) removeView(old, node);
    return view;
  }
  /**
   * @param {any} parent
   * @param {any} node
   * @param {number} id
   */
  function insertSorted(parent, node, id) {
    // Sort by ID so that the stacking order doesn't depend on the playback direction.
    node.dataset.m = id;
    parent.insertBefore(
      node,
      +parent.lastChild?.dataset.m > id
        ? [...parent.children].find((/** @type {any} */ other) => +other.dataset.m > id)
        : null,
    );
  }
  /**
   * @param {MessageView} view
   * @param {any} [replacement]
   */
  function removeView(view, replacement) {
    // Move focus elsewhere before removing a focused element.
    if (view.el === stage.focused()) (replacement ?? stage.ring.node(view.m.to)).focus(NO_SCROLL);
    if (view.dart) (dartPool[view.m.slot] ??= []).push(view.el);
    else if (view.label) view.label.trail.remove();
    view.el.remove();
    views.delete(view);
    if (view.m.view === view) view.m.view = null;
  }

  /**
   * Draw a message with its tip at `progress` along its curve and its label just behind.
   *
   * @param {StageMessage} m
   * @param {number} progress
   * @param {string} mode
   * @param {number} opacity
   */
  function place(m, progress, mode, opacity) {
    const dart = detailLevel === "dart" && !isHighlighted(m) && !mode;
    const view = m.view && !m.view.dart !== dart ? m.view : createView(m, dart);
    const p = (m.curve ??= messageCurve(m, geometry));
    view.lastFrame = frameId;
    const [dx, dy] = [p[4] - p[0], p[5] - p[1]];
    const length = Math.hypot(dx, dy) || 1;
    const clearance = m.symbol ? 0 : 2 * pillRadius(view.halfLength, Math.atan2(dy, dx)) + 16;
    const start = Math.max(
      Math.min(0.4, START_OFFSET / length),
      Math.min(MAX_START, clearance / length),
    );
    const f = start + (1 - start) * progress;
    const e = 1 - f;
    const a = e * e;
    const b = 2 * e * f;
    const c = f * f;
    const x = a * p[0] + b * p[2] + c * p[4];
    const y = a * p[1] + b * p[3] + c * p[5];
    const angle = Math.atan2(
      e * (p[3] - p[1]) + f * (p[5] - p[3]),
      e * (p[2] - p[0]) + f * (p[4] - p[2]),
    );
    if (view.dart) {
      // Updating an SVGTransform is ten times faster than setting the attribute.
      if (view.f !== f) view.dart.move.setTranslate(x, y);
      if (Math.abs(view.angle - angle) > 0.02)
        view.dart.rotation.setRotate(toDegrees((view.angle = angle)), 0, 0);
      view.f = f;
      return;
    }
    const { dir, trail } = view.label;
    updateAttribute(view.el, "opacity", opacity);
    updateAttribute(trail, "class", `trail ${mode}`);
    updateAttribute(
      trail,
      "d",
      curveToPath([p[0], p[1], p[0] + (p[2] - p[0]) * f, p[1] + (p[3] - p[1]) * f, x, y]),
    );
    placements.push({ view, dir, x, y, angle, mode });
  }
  /** @param {StageMessage} m */
  const isHighlighted = (m) => m.id === stage.hoveredMessage || m.id === stage.selected?.msg;

  /**
   * Return the outline of a label that sits just behind its arrow tip.
   *
   * @param {Placement} placement
   * @param {number} halfLength 0 for a coin
   */
  function getOutline({ x, y, angle }, halfLength) {
    const offset = 10 + (halfLength ? pillRadius(halfLength, angle) : 9.5);
    return {
      x: x - Math.cos(angle) * offset,
      y: y - Math.sin(angle) * offset,
      r: 11,
      halfLength,
      offset,
    };
  }
  /* Draw each message as a coin, or with its full label if that covers no node or other message. */
  function drawLabels() {
    const nodes = geometry.nodes.map(({ x, y }) => ({ x, y, r: geometry.r, halfLength: 0 }));
    const outlines = placements.map((placement) => getOutline(placement, 0));
    placements.forEach((placement, j) => {
      const { view, dir, angle, mode } = placement;
      const pill = getOutline(placement, view.halfLength);
      const isClear = () =>
        ![...outlines, ...nodes].some((other, i) => i !== j && pillsOverlap(pill, other));
      const isLabeled =
        mode !== "lost" && (isHighlighted(view.m) || (!detailLevel && !view.m.symbol && isClear()));
      if (isLabeled) outlines[j] = pill;
      const { x, y, offset } = outlines[j];
      const hovered = view.m.id === stage.hoveredMessage ? " hovered" : "";
      updateAttribute(view.el, "class", `msg ${mode}${hovered}${isLabeled ? "" : " coined"}`);
      updateAttribute(view.el, "transform", `translate(${x.toFixed(2)} ${y.toFixed(2)})`);
      updateAttribute(dir, "transform", `rotate(${toDegrees(angle)})translate(${round(offset)} 0)`);
    });
    placements = [];
  }

  /**
   * Choose the level of detail for the number of messages in flight.
   *
   * @param {number} inFlightCount
   */
  function step(inFlightCount) {
    detailLevel = inFlightCount <= maxLabels ? "" : inFlightCount <= MAX_COINS ? "coin" : "dart";
  }
  /* Finish the messages that were placed in this frame, and remove the others. */
  function frame() {
    drawLabels();
    for (const view of views) if (view.lastFrame !== frameId) removeView(view);
    frameId++;
  }
  /** @param {number | undefined} msg */
  const select = (msg) =>
    views.forEach((view) => view.el.setAttribute("aria-pressed", view.m.id === msg));
  /* Messages are in the tab order only while paused. Among darts, only the first is. */
  function updateTabStops() {
    [...views].forEach((view, j) =>
      view.el.setAttribute("tabindex", stage.playing || (view.dart && j) ? -1 : 0),
    );
  }

  return { layout, place, step, frame, select, updateTabStops, size: () => views.size };
}
