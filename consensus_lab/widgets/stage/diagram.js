/* The space-time diagram: one lifeline per node, a cursor at the current time, and the scrubber. */

import {
  attrs,
  circle,
  setColors,
  g,
  h,
  move,
  path,
  updateAttribute,
  NO_SCROLL,
  s,
  translate,
} from "../shared/dom.js";
import { nodeGlyph } from "../shared/glyphs.js";
import { clamp, round } from "../shared/values.js";
import { createDiagramItems } from "./diagram_items.js";
import { drawForks, drawScrubberMarks } from "./scrubber.js";
import { createSpanIndex, medianSpan } from "./timeline.js";

const MAX_UNWINDOWED_STEPS = 110;
const WINDOW_STEPS = 80; // longer runs show a sliding window of this many steps
const MAX_DETAILED_ITEMS = 450; // above this, arrows are drawn as plain lines

/** @param {Stage} stage */
export function createDiagram(stage) {
  const el = h("div.cl-time");
  /** @type {Set<DiagramItem>} */
  const mounted = new Set();
  /** @type {Run} */
  let run;
  /** @type {DiagramShape} */
  let shape;
  /** @type {Record<string, any>} SVG elements by name */
  let parts;
  /** @type {(a: number, b: number) => DiagramItem[]} */
  let findItems;
  let from = -1;
  let to = -1;
  /** @type {DiagramItem[]} */
  let marks = [];
  /** @type {DiagramItem[]} */
  let arrows = [];
  /** @type {any[]} */
  let crossings = [];
  let crossingCount = 0;
  let shownStep = 0;
  /** @type {(() => Element[]) | null} */
  let drawLabels = null;
  let isDense = false;
  /** @type {number | null} */
  let pinnedStart = null;
  let windowOffset = 0; // distance from the centered position, after a drag

  /** @param {number} u */
  const toX = (u) => round((u - run.uStart) * shape.pixelsPerUnit);
  /** @param {number} i */
  const toY = (i) => shape.top + shape.rowHeight * i; // in pane coordinates
  /** @param {number} u */
  const scrubX = (u) =>
    round(shape.left + ((u - run.uStart) / (run.uEnd - run.uStart)) * (shape.right - shape.left));
  /** @param {number} start */
  const clampToRun = (start) => clamp(start, run.uStart, run.uEnd - shape.span);
  const centeredStart = () => clampToRun(stage.u - shape.span / 2);
  const windowStart = () =>
    !shape.isWindowed ? run.uStart : (pinnedStart ?? clampToRun(centeredStart() + windowOffset));

  /**
   * @param {number} totalWidth
   * @param {boolean} isNarrow
   */
  function layout(totalWidth, isNarrow) {
    run = stage.run;
    mounted.clear();
    crossings = [];
    from = to = -1;
    windowOffset = 0;
    pinnedStart = null;
    const { width, truncate } = stage.ruler;
    const names = run.names.map((name) => truncate(name, 92, 13, 650));
    const edge = isNarrow ? 16 : 20;
    const labelWidth = Math.ceil(Math.max(...names.map((name) => width(name, 13, 650))));
    const isCompact = stage.isCompact(); // a figure has its own scrubber and hides the future
    const { roles = [], fields = [] } = isCompact ? stage.display : {};
    const roleWidths = roles.map((role) => Math.ceil(width(role, 12)) + 14);
    const left = edge + Math.max(labelWidth + (isNarrow ? 26 : 34), ...roleWidths);
    const right = totalWidth - 22;
    const isWindowed = run.N > MAX_UNWINDOWED_STEPS;
    const span = isWindowed ? medianSpan(run, WINDOW_STEPS) : run.uEnd - run.uStart;
    const top = isCompact ? 40 : stage.branches().length > 1 ? 88 : isWindowed ? 80 : 74;
    const bottom =
      run.annotation || (fields[run.n - 1]?.length ?? 0) > 1 ? 58 : isCompact ? 38 : 22;
    const maxRowHeight = isCompact ? 156 : stage.maxViewHeight < Infinity ? 88 : isNarrow ? 34 : 40;
    const rowHeight = clamp(
      Math.floor(((stage.maxDiagramHeight ?? stage.maxViewHeight) - top - bottom) / (run.n - 1)),
      20,
      maxRowHeight,
    );
    const totalHeight = top + rowHeight * (run.n - 1) + bottom;
    const y0 = top - (isCompact ? 34 : 22);
    const bleed = isWindowed ? 3 : 12;
    shape = {
      width: totalWidth,
      left,
      right,
      rowHeight,
      top,
      height: totalHeight,
      y0,
      isNarrow,
      isWindowed,
      span,
      pixelsPerUnit: (right - left) / span,
    };
    const items = createDiagramItems(stage, { toX, toY, top, isDense: () => isDense });
    ({ arrows, marks } = items);
    const getBounds = () => {
      const x = toX(windowStart());
      return { left: x + 3 - bleed, right: x + right - left + 8, top: y0, bottom: totalHeight - 2 };
    };
    const label = isCompact && stage.drawLabels;
    drawLabels = label ? () => label(stage, { ...items, toX, toY, bounds: getBounds() }) : null;
    findItems = createSpanIndex([...items.all, ...stage.overlays.items({ toX, toY })], run.N);

    /** @param {...any} groups */
    const pane = (...groups) =>
      s(
        "svg",
        attrs({
          x: left - bleed,
          y: y0,
          width: (isWindowed ? right + 10 : totalWidth) - left + bleed,
          height: totalHeight - y0,
        }),
        g(attrs({ transform: translate(bleed, -y0) }), groups),
      );
    const gutterIcons = names.map((_, i) =>
      g(attrs({ transform: translate(edge + labelWidth + 15, toY(i)), "data-at": i })),
    );
    const range = { "aria-valuemin": 0, "aria-valuemax": run.N, "aria-valuenow": 0 };
    parts = {
      lifelines: g(),
      timers: g(),
      arrows: g(),
      over: g(),
      labels: g(),
      dots: g(),
      gutterIcons,
      views: [],
      link: path(isWindowed ? "link.far" : "link"),
      played: path("track0"),
      lens: path("lens"),
      frame: s("rect.frame", attrs({ y: 27, height: 14, rx: 4 })),
      veil: s(
        "rect.veil",
        attrs({
          width: totalWidth,
          height: totalHeight - y0,
          y: y0,
        }),
      ),
      grip: g(
        attrs({ class: "grip", role: "slider", tabindex: 0, "aria-label": "Step", ...range }),
        circle("touch", 20, { cy: 34 }),
        circle("fr", 13, { cy: 34 }),
        circle("handle", 8.5, { cy: 34 }),
      ),
    };
    parts.marks = parts.over;
    parts.under = g(parts.lifelines, parts.timers, parts.arrows);
    const guides = isCompact && names.map((_, i) => path("guide", `M10 ${toY(i)}H${totalWidth}`));
    parts.cursor = g(guides, path("cursor", `M0 ${y0}V${totalHeight - 6}`), parts.dots);
    const description = "Space-time diagram: one line per node, with time running left to right";
    parts.svg = s(
      "svg",
      attrs({
        viewBox: `0 0 ${totalWidth} ${totalHeight}`,
        height: totalHeight,
        role: "group",
        "aria-label": description,
      }),
      isWindowed && !isCompact && parts.lens,
      names.map((name, i) =>
        s("text.node-label", attrs({ x: edge, y: toY(i) + 4.6, "data-at": i }), name),
      ),
      roles.map((role, i) => s("text.node-role", attrs({ x: edge, y: toY(i) + 23 }), role)),
      gutterIcons,
      pane(parts.under),
      parts.veil,
      pane(parts.over),
      isWindowed && createEdgeFades(),
      parts.cursor,
      pane(parts.labels),
      !isCompact &&
        g(
          path("track", `M${left} 34H${right}`),
          drawScrubberMarks(run, scrubX),
          parts.played,
          isWindowed && parts.frame,
          parts.link,
          drawForks(stage, scrubX, shape),
          parts.grip,
        ),
    );
    el.replaceChildren(parts.svg);
  }

  function createEdgeFades() {
    const id = `${stage.id}fade`;
    const { left, right, y0, height: totalHeight } = shape;
    /**
     * @param {number} offset
     * @param {number} opacity
     */
    const stop = (offset, opacity) => s("stop", attrs({ offset, "stop-opacity": opacity }));
    /** @param {string} transform */
    const side = (transform) =>
      s("rect", attrs({ fill: `url(#${id})`, width: 16, height: totalHeight - y0, transform }));
    return [
      s("linearGradient", attrs({ id }), stop(0, 1), stop(1, 0)),
      side(translate(left - 3, y0)),
      side(`${translate(right + 10, y0)}scale(-1 1)`),
    ];
  }

  /* -- per-frame updates -- */
  /**
   * @param {number} a
   * @param {number} b
   */
  function sync(a, b) {
    // Keep only the items between steps a and b in the DOM.
    if (a === from && b === to) return;
    from = a;
    to = b;
    const visible = new Set(findItems(a, b));
    isDense = visible.size > MAX_DETAILED_ITEMS;
    for (const item of mounted)
      if (!visible.has(item)) {
        item.el.remove();
        item.el = null;
        mounted.delete(item);
      }
    for (const item of visible)
      if (!item.el) {
        item.el = item.create();
        parts[item.layer].append(item.el);
        mounted.add(item);
      }
  }
  /**
   * @param {StageMessage} m
   * @param {number} f
   */
  function drawCrossing(m, f) {
    // Mark where a message's arrow crosses the cursor.
    const d = (crossings[crossingCount] ??= parts.dots.appendChild(circle("cdot", 3.5)));
    setColors(d, m);
    move(d, 0, toY(m.from) + (toY(m.to) - toY(m.from)) * f);
    updateAttribute(d, "display", "inline");
    crossingCount++;
  }
  function frame() {
    for (; crossingCount < crossings.length; crossingCount++)
      updateAttribute(crossings[crossingCount], "display", "none");
    crossingCount = 0;
    if (pinnedStart !== null)
      pinnedStart = clampToRun(
        clamp(pinnedStart, stage.u - 0.96 * shape.span, stage.u - 0.04 * shape.span),
      );
    const start = windowStart();
    const x = round(shape.left + (stage.u - start) * shape.pixelsPerUnit);
    const sx = scrubX(stage.u);
    const pan = translate(-(start - run.uStart) * shape.pixelsPerUnit, 0);
    if (shape.isWindowed)
      sync(
        Math.max(0, (run.stepAt(start) - 1) & ~7),
        Math.min(run.N, (run.stepAt(start + shape.span) + 1) | 7),
      );
    else sync(0, run.N);
    for (const part of ["under", "over", "labels"]) updateAttribute(parts[part], "transform", pan);
    for (const part of ["veil", "cursor"]) move(parts[part], x, 0);
    move(parts.grip, sx, 0);
    updateAttribute(parts.played, "d", `M${shape.left} 34H${sx}`);
    updateAttribute(parts.link, "d", `M${sx} 34L${x} ${shape.y0}`);
    if (!shape.isWindowed) return;
    const a = scrubX(start) - 3;
    const b = scrubX(start + shape.span) + 3;
    updateAttribute(parts.frame, "x", a);
    updateAttribute(parts.frame, "width", round(b - a));
    updateAttribute(
      parts.lens,
      "d",
      `M${a} 38H${b}L${shape.right + 9} ${shape.y0}H${shape.left - 3}Z`,
    );
  }
  /** @param {number} k */
  function step(k) {
    run.states[k].forEach((view, i) => {
      const old = parts.views[i];
      parts.views[i] = view;
      if (old?.state !== view.state || old.value !== view.value)
        parts.gutterIcons[i].replaceChildren(nodeGlyph(view.state, run.slot(view.value), 5.5));
    });
    for (let j = Math.min(k, shownStep); j < Math.max(k, shownStep); j++)
      marks[j]?.el?.classList.toggle("future", j >= k);
    shownStep = k;
    if (drawLabels) parts.labels.replaceChildren(...drawLabels());
  }
  /**
   * @param {number} k
   * @param {Step | undefined} event
   */
  function updateText(k, event) {
    updateAttribute(parts.grip, "aria-valuenow", k);
    updateAttribute(parts.grip, "aria-valuetext", event ? `Step ${k}: ${event.caption}` : "Start");
  }

  /* -- dragging: the scrubber spans the whole run; the pane spans its pinned window -- */
  el.addEventListener("pointerdown", (/** @type {TargetedEvent<PointerEvent>} */ event) => {
    if (event.button || event.target.closest(".forkhit")) return;
    /** @type {SVGElement | null} */
    const tick = event.target.closest(".tk");
    const box = el.getBoundingClientRect();
    const scale = box.width / el.offsetWidth || 1; // account for CSS zoom and transforms
    const isFullRange = !shape.isWindowed || (event.clientY - box.top) / scale < shape.y0 - 2;
    if (tick) return stage.player.goTo(Number(tick.dataset.k));
    const px = isFullRange
      ? (shape.right - shape.left) / (run.uEnd - run.uStart)
      : shape.pixelsPerUnit;
    stage.player.pause();
    if (!isFullRange) pinnedStart = windowStart();
    /** @param {PointerEvent} event */
    const drag = ({ clientX }) => {
      const start = pinnedStart ?? run.uStart;
      const x = (clientX - box.left) / scale - shape.left;
      const u = clamp(start + x / px, run.uStart, run.uEnd);
      const k = run.stepAt(u);
      const snapStep = [k, k + 1].find(
        (j) => j <= run.N && Math.abs((run.U[j] - start) * px - x) < 4,
      );
      stage.player.seek(snapStep === undefined ? u : run.U[snapStep]);
    };
    const endDrag = () => {
      el.removeEventListener("pointermove", drag);
      el.classList.remove("drag");
      if (pinnedStart === null) return;
      windowOffset = stage.isMotionReduced() ? 0 : pinnedStart - centeredStart();
      pinnedStart = null;
      stage.frame.draw();
      stage.player.requestFrame();
    };
    drag(event);
    el.setPointerCapture(event.pointerId);
    el.classList.add("drag");
    el.addEventListener("pointermove", drag);
    for (const name of ["pointerup", "pointercancel"])
      el.addEventListener(name, endDrag, { once: true });
    parts.grip.focus(NO_SCROLL);
    event.preventDefault();
  });

  /**
   * Ease the window back to center after a drag. Return whether it moved.
   *
   * @param {number} dt
   */
  function settle(dt) {
    if (!windowOffset) return false;
    windowOffset =
      Math.abs(windowOffset) * shape.pixelsPerUnit < 0.5 ? 0 : windowOffset * Math.exp(-dt * 9);
    return true;
  }
  /**
   * @param {number | null | undefined} id
   * @param {string} name
   * @param {boolean} on
   */
  const toggleArrowClass = (id, name, on) => arrows[id ?? -1]?.el?.classList.toggle(name, on);
  return {
    el,
    layout,
    frame,
    step,
    updateText,
    drawCrossing,
    settle,
    toggleArrowClass,
    svg: () => parts.svg,
  };
}
