/* The nodes on the ring, with their value, status label, timer and vote tally. */

import { attrs, circle, g, path, updateAttribute, s, translate } from "../shared/dom.js";
import { crossPath, isStriped, pip } from "../shared/glyphs.js";
import { clamp, isPresent, round } from "../shared/values.js";

/** @param {Stage} stage */
export function createNodes(stage) {
  /** @type {MeasuredRing} */
  let geometry;
  /** @type {Run} */
  let run;
  /** @type {ReturnType<typeof createNode>[]} */
  let nodes = [];

  /**
   * Create and position the elements for the run's nodes.
   *
   * @param {MeasuredRing} ring
   */
  function layout(ring) {
    geometry = ring;
    run = stage.run;
    nodes = run.names.map((name, i) =>
      createNode(stage.ruler.truncate(name, geometry.labelWidth, 14, 650), i),
    );
    return nodes.map((view) => view.el);
  }

  /**
   * @param {string} name
   * @param {number} i
   */
  function createNode(name, i) {
    const { r } = geometry;
    const { x, y, isUpper } = geometry.nodes[i];
    const size = geometry.fontSizes[i];
    const base = isUpper ? -r : r;
    const offsets = isUpper
      ? { name: -15, status: -32, pips: size ? -21 : -49 }
      : { name: 26, status: size ? 42 : 43, pips: size ? 21 : 56 };
    const hatch = circle("hatch", r - 1);
    const arc = { pathLength: 1, "stroke-dasharray": 1, transform: "rotate(-90)" };
    // The timer is a shrinking pie.
    const [dial, corner] = [7.5, r * 0.8];
    const timer = circle("timer", dial / 2, { ...arc, "stroke-width": dial });
    const plate = size && circle("plate", Math.round(r * 0.54));
    const status = s("text.st.node-status", attrs({ y: base + offsets.status }));
    const pips = g(attrs({ transform: translate(0, base + offsets.pips) }));
    const label = size
      ? s("text.name", attrs({ "font-size": size, y: size === 18 ? 6.3 : 4.4 }), name)
      : s(
          "text.st.long",
          attrs({ x: offsetIntoView(x, stage.ruler.width(name, 14, 650)), y: base + offsets.name }),
          name,
        );
    const node = g(
      attrs({
        class: "node",
        "data-node": i,
        role: "button",
        tabindex: 0,
        "aria-pressed": false,
        transform: translate(x, y),
      }),
      circle("hit", r + 14),
      circle("sel", r + 10),
      circle("outer", r + 4.5),
      circle("body", r),
      hatch,
      plate,
      g(attrs({ transform: translate(-corner, corner) }), circle("timer0", dial), timer),
      g(
        attrs({ transform: translate(r * 0.74, -r * 0.74) }),
        circle("xb", 9),
        path("x", crossPath(4.5)),
      ),
      status,
      label,
      pips,
    );
    return {
      el: node,
      hatch,
      timer,
      status,
      pips,
      parked: 0,
      ...emptyState(),
    };
  }
  /**
   * @param {number} x
   * @param {number} width
   */
  const offsetIntoView = (x, width) =>
    round(clamp(x, width / 2 + 4, Math.max(geometry.width - width / 2 - 4, width / 2 + 4)) - x);

  /**
   * Update a node's status label and accessible name.
   *
   * @param {number} i
   */
  function updateStatus(i) {
    const item = nodes[i];
    if (!item.view) return;
    const status = item.view.status + (item.parked ? `, ${item.parked} waiting` : "");
    if (item.statusText === status) return;
    item.statusText = status;
    const weight = item.view.state === "decided" ? 650 : 400;
    const visibleText = status === run.names[i] ? "" : status; // don't repeat a name like "leader"
    const text = stage.ruler.truncate(visibleText, geometry.labelWidth, 13, weight);
    const voteCount = item.view.tally?.filter(isPresent).length;
    item.status.textContent = text;
    item.status.setAttribute(
      "x",
      offsetIntoView(geometry.nodes[i].x, stage.ruler.width(text, 13, weight)),
    );
    item.el.setAttribute(
      "aria-label",
      `${run.names[i]}: ${status}${voteCount === undefined ? "" : `. ${voteCount} votes received`}`,
    );
  }

  /**
   * Render a node's state.
   *
   * @param {View} view
   * @param {number} i
   */
  function showNode(view, i) {
    const item = nodes[i];
    if (item.view === view) return;
    item.view = view;
    const slot = run.slot(view.value);
    const first = earliestTimer(view.timers ?? []);
    const due = first?.[2] ?? null;
    updateAttribute(item.el, "data-state", view.state);
    updateAttribute(item.el, "data-slot", slot);
    updateAttribute(
      item.el,
      "class",
      `node${first ? " armed" : ""}${first && due === null ? " anytime" : ""}`,
    );
    item.arc = first && due !== null ? [run.toDisplayTime(first[1]), run.toDisplayTime(due)] : null;
    item.hatch.style.fill =
      ["voted", "decided"].includes(view.state) && isStriped(slot)
        ? `url(#${stage.id}h${slot})`
        : "none";
    const { tally = [] } = view;
    const space = run.n > 9 ? 7 : run.n > 5 ? 9 : 12;
    /** @param {number} j */
    const pipX = (j) => (j - (tally.length - 1) / 2) * space;
    if (item.tally.length !== tally.length)
      item.pips.replaceChildren(...tally.map((value, j) => pip(run.slot(value), pipX(j))));
    else
      tally.forEach((value, j) => {
        if (value !== item.tally[j])
          item.pips.children[j].replaceWith(pip(run.slot(value), pipX(j)));
      });
    item.tally = tally;
    item.statusText = null;
    updateStatus(i);
  }
  /**
   * Return the width of a node's widest label over the whole run.
   *
   * @param {number} i
   */
  const maxTextWidth = (i) =>
    Math.min(
      geometry.labelWidth,
      Math.max(
        geometry.fontSizes[i] ? 2 * geometry.r : stage.ruler.width(run.names[i], 14, 650),
        ...[...new Set(run.states.map((row) => row[i].status))].map((status) =>
          stage.ruler.width(status, 13, 650),
        ),
      ),
    );
  /* Return the free width in the top left corner, up to the labels of the top nodes. */
  const cornerWidth = () =>
    Math.min(
      geometry.width,
      ...geometry.nodes.map(({ x, y }, i) =>
        y - geometry.r > 100 ? geometry.width : x - maxTextWidth(i) / 2 - 10,
      ),
    );
  /**
   * Return whether a circle avoids all nodes and their labels.
   *
   * @param {[number, number]} center
   * @param {number} r
   */
  const isClear = ([cx, cy], r) =>
    geometry.nodes.every(({ x, y, isUpper }, i) => {
      const width = maxTextWidth(i);
      const [from, to] = isUpper ? [-geometry.r - 46, -geometry.r] : [geometry.r, geometry.r + 60];
      const clearsX = Math.abs(cx - x - offsetIntoView(x, width)) > width / 2 + r;
      const clearsY = cy + r < y + from || cy - r > y + to;
      return (clearsX || clearsY) && Math.hypot(cx - x, cy - y) > geometry.r + r;
    });

  /**
   * Advance the timers and update the count of messages waiting at crashed nodes.
   *
   * @param {number} u
   * @param {number[]} parked
   */
  function frame(u, parked) {
    nodes.forEach((item, i) => {
      if (item.parked !== parked[i]) {
        item.parked = parked[i];
        updateStatus(i);
      }
      if (!item.arc) return;
      const [from, due] = item.arc;
      updateAttribute(
        item.timer,
        "stroke-dashoffset",
        clamp((u - from) / (due - from || 1), 0, 1).toFixed(3),
      );
    });
  }
  /** @param {number | null} node */
  const highlight = (node) =>
    nodes.forEach((item, i) => updateAttribute(item.el, "data-hovered", i === node));
  /** @param {number | undefined} node */
  const select = (node) =>
    nodes.forEach((item, i) => item.el.setAttribute("aria-pressed", i === node));

  return {
    layout,
    show: showNode,
    frame,
    highlight,
    select,
    cornerWidth,
    isClear,
    el: (/** @type {number} */ i) => nodes[i]?.el,
  };
}

/**
 * Return the timer that is due first. Timers without a due time sort last.
 *
 * @param {Timer[]} timers
 */
const earliestTimer = (timers) =>
  timers.reduce(
    (/** @type {Timer | null} */ best, timer) =>
      !best || (timer[2] ?? Infinity) < (best[2] ?? Infinity) ? timer : best,
    null,
  );

/**
 * Return a node's render state before its first update.
 *
 * @returns {{
 *   view: View | null,
 *   statusText: string | null,
 *   arc: [number, number] | null,
 *   tally: (string | null)[],
 * }}
 */
const emptyState = () => ({ view: null, statusText: null, arc: null, tally: [] });
