/* The nodes on the ring, with their value, status label, timer and vote tally. */

import { attrs, circle, g, move, path, updateAttribute, s, translate } from "../shared/dom.js";
import { crossPath } from "../shared/glyphs.js";
import { clamp, isPresent } from "../shared/values.js";
import { drawChips, wrapChips } from "./chips.js";

const OUTWARD_LEAN = 30; // pixels; keeps labels clear of the messages between neighbors
const TALLY_WIDTH = 150; // pixels, with two values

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
    const { x, y } = geometry.nodes[i];
    const size = geometry.fontSizes[i];
    const arc = { pathLength: 1, "stroke-dasharray": 1, transform: "rotate(-90)" };
    // The timer is a shrinking pie.
    const [dial, corner] = [7.5, r * 0.8];
    const timer = circle("timer", dial / 2, { ...arc, "stroke-width": dial });
    const status = s("text.st.node-status");
    const tally = g();
    const label = size
      ? s("text.name", attrs({ "font-size": size, y: size === 18 ? 6.3 : 4.4 }), name)
      : s("text.st.long", name);
    if (!size) moveText(label, getLineBox(i, 0, stage.ruler.width(name, 14, 650)), i);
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
      g(attrs({ transform: translate(-corner, corner) }), circle("timer0", dial), timer),
      g(
        attrs({ transform: translate(r * 0.74, -r * 0.74) }),
        circle("xb", 9),
        path("x", crossPath(4.5)),
      ),
      status,
      label,
      tally,
    );
    return { el: node, timer, status, tally, parked: 0, isFocused: false, ...emptyState() };
  }
  /**
   * Return the box of one line of a node's label, kept in view.
   *
   * @param {number} i
   * @param {number} line 0 for a name that doesn't fit inside, 1 for the status and 2 for the tally
   * @param {number} width
   * @returns {Box}
   */
  function getLineBox(i, line, width) {
    const { r, cx, rx, fontSizes } = geometry;
    const { x, y, isUpper, side } = geometry.nodes[i];
    const hasTally = !!(fontSizes[i] ? nodes[i]?.tallyWidth : run.states[run.N][i].tally);
    const skipped = fontSizes[i] ? 1 : 0;
    const height = 20 * (2 - skipped + +hasTally);
    const top = side ? -height / 2 : isUpper ? -r - 9 - height : r + 9;
    const lean = hasTally && run.n < 8 ? (OUTWARD_LEAN * (x - cx)) / (rx || 1) : 0;
    const center = x + (side ? side * (r + 14 + width / 2) : lean);
    return {
      x: clamp(center, width / 2 + 4, Math.max(geometry.width - width / 2 - 4, width / 2 + 4)),
      y: y + top + 10 + 20 * (line - skipped) + (line === 2 ? 1 : -1),
      width,
      height: 18,
    };
  }
  /** @type {(text: Element, box: Box, i: number) => void} */
  const moveText = (text, { x, y }, i) =>
    move(text, x - geometry.nodes[i].x, y - geometry.nodes[i].y + 4.5);

  /**
   * Update a node's status label and accessible name.
   *
   * @param {number} i
   */
  function updateStatus(i) {
    const item = nodes[i];
    if (!item.view) return;
    const { state, timers, tally } = item.view;
    const isWaiting = state === "voted" && tally && timers?.length;
    const note = item.parked ? `, ${item.parked} unread` : isWaiting ? ", timer on" : "";
    const status = item.view.status + note;
    const weight = item.isFocused ? 650 : 400;
    const visibleText = status === run.names[i] ? "" : status; // don't repeat a name like "leader"
    const isTooLong = !item.parked && stage.ruler.width(status, 13, 650) > geometry.labelWidth;
    const text = stage.ruler.truncate(
      isTooLong ? item.view.status : visibleText,
      geometry.labelWidth,
      13,
      weight,
    );
    const voteCount = tally?.filter(isPresent).length;
    item.status.textContent = text;
    moveText(item.status, getLineBox(i, 1, stage.ruler.width(text, 13, weight)), i);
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
    showTally(view, i);
    updateStatus(i);
  }
  /**
   * Write out how many votes for each value a node has received.
   *
   * @param {View} view
   * @param {number} i
   */
  function showTally({ tally = [], state }, i) {
    const counts = run.values.flatMap(([value]) => {
      const count = tally.filter((vote) => vote === value).length;
      return count && state !== "crashed" ? [[`${count}`, value]] : [];
    });
    const item = nodes[i];
    if (item.counts === `${counts}`) return;
    item.counts = `${counts}`;
    // Use the longest wording that fits: "counts 2 red", "has 2 red", "2 red" or "2r".
    const brief = counts.map(([count, value]) => count + [...value][0]);
    const words = counts.length ? ["counts", "has"] : [];
    const wordings = [...words.map((word) => [{ word }, ...counts]), counts];
    const space = geometry.chord * (run.n > 5 ? 0.8 : 0.9);
    const chips = wordings.find((chips) => wrapChips(stage, chips, Infinity)[0].width <= space);
    /** @type {Run["values"]} */
    const values = counts.map(([, value], j) => [chips ? value : brief[j], +run.slot(value)]);
    const { el, width } = drawChips({ ...stage, run: { ...run, values } }, chips ?? brief);
    item.tallyWidth = width;
    const { x, y } = getLineBox(i, 2, width);
    move(el, x - width / 2 - geometry.nodes[i].x, y - 10 - geometry.nodes[i].y);
    item.tally.replaceChildren(el);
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
        run.states[run.N][i].tally ? TALLY_WIDTH : 0,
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
      ...geometry.nodes.map(({ y }, i) =>
        y - geometry.r > 100
          ? geometry.width
          : getLineBox(i, 1, maxTextWidth(i)).x - maxTextWidth(i) / 2 - 10,
      ),
    );
  /* Return the boxes of the nodes and their current labels. */
  const listObstacles = () =>
    geometry.nodes.flatMap(({ x, y }, i) => [
      { x, y, width: 2 * geometry.r + 4, height: 2 * geometry.r + 4 },
      getLineBox(i, 1, stage.ruler.width(nodes[i].status.textContent, 13, 650)),
      getLineBox(i, 2, nodes[i].tallyWidth),
    ]);

  /**
   * Advance the timers and update the count of messages waiting at crashed nodes.
   *
   * @param {number} u
   * @param {number[]} parked
   * @param {number[]} focus
   */
  function frame(u, parked, focus) {
    nodes.forEach((item, i) => {
      const isFocused = focus.includes(i);
      updateAttribute(item.el, "data-focused", isFocused);
      updateAttribute(item.tally, "class", isFocused ? "tally" : "tally recedes");
      if (item.parked !== parked[i] || item.isFocused !== isFocused) {
        Object.assign(item, { parked: parked[i], isFocused });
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
    listObstacles,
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
 *   arc: [number, number] | null,
 *   counts: string,
 *   tallyWidth: number,
 * }}
 */
const emptyState = () => ({ view: null, arc: null, counts: "", tallyWidth: 0 });
