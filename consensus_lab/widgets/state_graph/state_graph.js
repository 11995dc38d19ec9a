/*
 * Interactive state graph. Each dot is a configuration, colored by valency. Clicking one shows a
 * run that reaches it; Python replays runs that were not recorded.
 */

import { attrs, h, s } from "../shared/dom.js";
import { getErrorMessage } from "../shared/values.js";
import { setBusy, attachWidget } from "../shared/widget.js";
import { createFigurePayload } from "../figure/embedded.js";
import { pluralize } from "../shared/text.js";
import { renderDots, renderPivots } from "./dots.js";
import { renderGraph } from "./render.js";
import { formatNumber, createGraph } from "./graph.js";
import { computeLayout } from "./layout.js";
import { createTemplate } from "./template.js";
import { getEdgePath, findNearest, renderRing } from "./geometry.js";
const SIDE_BY_SIDE_WIDTH = 620; // pixels; in narrower widgets, a run replaces the graph

/**
 * @param {HTMLElement} element
 * @param {GraphPayload} payload
 * @param {Pick<StageOptions, "request" | "load">} [options]
 */
export function mount(element, payload, { request = null, load = null } = {}) {
  const { kinds, kind, labels } = payload;
  const graph = createGraph(payload);
  const {
    size,
    slots,
    depth,
    edges,
    twoWay,
    tree,
    pointOf,
    recorded,
    describeOutlook,
    describePoint,
  } = graph;
  const { corePoints, pathTo } = graph;
  let isCollapsed = graph.isCollapsible;
  const abortController = new AbortController();
  let selected = 0;
  /** @type {number | null} */
  let hover = null;
  let selectedPath = [0];
  /** @type {number[] | null} */
  let figurePath = null;
  /** @type {FigureWidget | null} */
  let figure = null;
  /** @type {object | null} */
  let activeRequest = null;
  /** @type {ReturnType<typeof computeLayout>} */
  let positions;
  let choice = 0;

  const page = createTemplate(payload, graph);
  const {
    box,
    plot,
    svg,
    drawing,
    highlights,
    description,
    outlook,
    next,
    announcer,
    replayButton,
    closeButton,
    expandButton,
    note,
    scene,
    renderSwatch,
  } = page;

  /* -- Rendering -- */
  /** @type {(point: number) => Point} */
  const getPosition = (point) => [positions.x[point], positions.y[point]];
  /** @param {number} a @param {number} b */
  const curve = (a, b) => getEdgePath(positions, a, b, depth[a] === depth[b]);
  /** @param {number} point */
  const isVisible = (point) => !isCollapsed || corePoints.has(point);
  /** @param {boolean} collapse */
  function setCollapsed(collapse) {
    isCollapsed = collapse;
    expandButton.textContent = collapse ? `Show all ${formatNumber(size)}` : "Show fewer";
    if (positions) draw();
  }
  function draw() {
    positions = computeLayout(payload, plot.clientWidth, isVisible);
    svg.setAttribute("viewBox", `0 0 ${plot.clientWidth} ${positions.height}`);
    drawing.replaceChildren(
      ...renderGraph(payload, graph, { positions, isVisible, getPosition, curve }),
    );
    drawHighlights();
  }
  function drawHighlights() {
    if (!positions) return;
    const target = hover ?? selected;
    const trail = figurePath ?? selectedPath;
    const stage = figure?.widget?.stage;
    const step = stage?.branch === 0 && figurePath ? figurePath[stage.step] : undefined;
    const current = step ?? selected;
    const outgoing = edges[target].map(([b]) => b).filter(isVisible);
    const highlighted = [...new Set([target, selected, current, ...outgoing])].filter(isVisible);
    highlights.replaceChildren(
      ...[
        s(
          "path.trail",
          attrs({
            d: trail
              .slice(1)
              .map((b, i) => (b === trail[i] || !isVisible(b) ? "" : curve(trail[i], b)))
              .join(""),
          }),
        ),
        s("path.outgoing", attrs({ d: outgoing.map((b) => curve(target, b)).join("") })),
        highlighted.map((point) =>
          twoWay.has(point)
            ? renderPivots([getPosition(point)], positions.radius(point))
            : renderDots(kinds[kind[point]], slots, [getPosition(point)], positions.radius(point)),
        ),
        [...new Set([target, selected])]
          .filter((point) => point !== current && isVisible(point))
          .map((point) => renderRing(positions, point, "there")),
        isVisible(current) ? renderRing(positions, current, "here") : [],
      ].flat(),
    );
  }
  function drawDescription() {
    const target = hover ?? selected;
    description.textContent = describePoint(target);
    outlook.replaceChildren(renderSwatch(target), describeOutlook(target));
  }
  function drawSuccessors() {
    const outgoing = edges[selected];
    /** @type {(trail: [number, number], i: number) => Element} */
    const createButton = ([to, text], i) =>
      h(
        "button",
        attrs({
          type: "button",
          "data-to": to,
          "aria-current": i === choice && outgoing.length > 1 ? "true" : null,
          title: kinds[kind[to]].caption,
        }),
        renderSwatch(to),
        labels[text],
        h("span.vh", `: ${kinds[kind[to]].label}`),
      );
    next.replaceChildren(
      outgoing.length ? "Next:" : "Nothing more can happen.",
      ...outgoing.map(createButton),
    );
  }

  /* -- Navigation -- */
  /** @param {number} point @param {{ announce?: boolean }} [options] */
  function select(point, { announce = true } = {}) {
    selected = point;
    hover = null;
    figurePath = null;
    choice = 0;
    selectedPath = pathTo(point).map(pointOf);
    if (!isVisible(point)) setCollapsed(false);
    note.textContent = "";
    drawDescription();
    drawSuccessors();
    drawHighlights();
    if (announce) announcer.textContent = `${describePoint(selected)} ${describeOutlook(selected)}`;
  }
  async function replay() {
    const point = selected;
    const token = (activeRequest = {});
    /** @param {string} text */
    const progress = (text) => {
      if (activeRequest === token) note.textContent = `${text} to replay the run`;
    };
    let recording = recorded.get(point);
    try {
      if (!recording) {
        if (!request) {
          note.textContent = "This run is not recorded. Open the chapter in a notebook to see it.";
          return;
        }
        const path = pathTo(point);
        const events = path.slice(1).map((target) => payload.rows[tree[target][1]]);
        note.textContent = "Replaying the run…";
        const reply = await request(
          { type: "state", run: payload.run, events },
          { signal: abortController.signal, progress },
        );
        if (!reply?.scene) throw new Error(reply?.error ?? "Python did not reply.");
        recorded.set(
          point,
          (recording = { scene: reply.scene, passes: path, step: events.length }),
        );
      }
      const module = await load?.("figure");
      if (!module || activeRequest !== token || abortController.signal.aborted) return;
      await showFigure(module, recording, point);
      note.textContent = "";
      announcer.textContent = "The figure shows how to get here.";
    } catch (error) {
      if (activeRequest === token && !abortController.signal.aborted)
        note.textContent = getErrorMessage(error);
    }
  }
  /** @param {Modules["figure"]} module @param {import("./graph.js").RecordedStep} recordedStep @param {number} point */
  async function showFigure(module, { scene: run, passes, step }, point) {
    figure?.destroy();
    if (!load) return;
    const title = `${payload.title}: after ${pluralize(depth[point], "event")}`;
    box.classList.add("replaying");
    figure = module.mount(
      scene,
      createFigurePayload("state", { ...run, title }, { autoplay: false }),
      { request, load, onstep: drawHighlights },
    );
    await figure.ready;
    figure?.goTo(step);
    figurePath = passes.map(pointOf);
    drawHighlights();
  }
  /** @param {MouseEvent} event */
  const hitTest = (event) => findNearest(positions, svg, plot.clientWidth, event);
  /** @type {Record<string, () => number | undefined>} */
  const KEYS = {
    ArrowDown: () => edges[selected][choice]?.[0],
    ArrowUp: () => selectedPath.at(-2),
    Home: () => 0,
    End: () => size - 1,
    ArrowLeft: () => (depth[selected - 1] === depth[selected] ? selected - 1 : undefined),
    ArrowRight: () => (depth[selected + 1] === depth[selected] ? selected + 1 : undefined),
  };
  plot.addEventListener("keydown", (/** @type {TargetedEvent<KeyboardEvent>} */ event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "Enter" || event.key === " ") {
      event.preventDefault();
      replay();
      return;
    }
    const to = KEYS[event.key]?.();
    if (event.key in KEYS) event.preventDefault();
    if (to !== undefined) select(to);
  });
  plot.addEventListener("pointermove", (/** @type {TargetedEvent<PointerEvent>} */ event) => {
    const point = event.pointerType === "mouse" ? hitTest(event) : null;
    if (point !== hover) {
      hover = point;
      drawDescription();
      drawHighlights();
    }
  });
  plot.addEventListener("pointerleave", () => {
    if (hover !== null) {
      hover = null;
      drawDescription();
      drawHighlights();
    }
  });
  plot.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ event) => {
    const point = hitTest(event);
    if (point !== null) {
      select(point);
      if (element.clientWidth >= SIDE_BY_SIDE_WIDTH) replay();
    }
  });
  next.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ event) => {
    const to = event.target.closest("button")?.dataset.to;
    if (to === undefined) return;
    select(+to);
    (next.querySelector("button") ?? plot).focus({ preventScroll: true });
  });
  replayButton.addEventListener("click", async () => {
    setBusy(replayButton, true);
    await replay();
    setBusy(replayButton, false);
    if (!figure) return;
    closeButton.focus({ preventScroll: true });
    element.scrollIntoView({ block: "nearest" });
  });
  closeButton.addEventListener("click", () => {
    figure?.destroy();
    figure = figurePath = activeRequest = null;
    box.classList.remove("replaying");
    drawHighlights();
    replayButton.focus({ preventScroll: true });
  });
  expandButton.addEventListener("click", () => setCollapsed(!isCollapsed));
  setCollapsed(isCollapsed);

  /* -- Mounting -- */
  const fallback = [...element.childNodes];
  let width = 0;
  const resizeObserver = new ResizeObserver(() => {
    if (plot.clientWidth && plot.clientWidth !== width) {
      width = plot.clientWidth;
      draw();
    }
  });
  attachWidget(element, ["cl-stage", "cl-state_graph"], box);
  select(0, { announce: false });
  resizeObserver.observe(plot);
  function destroy() {
    abortController.abort();
    resizeObserver.disconnect();
    figure?.destroy();
    element.classList.remove("cl-stage");
    element.replaceChildren(...fallback);
  }
  return {
    destroy,
    select,
    replay,
    get selected() {
      return selected;
    },
    get stage() {
      return figure?.widget?.stage ?? null;
    },
    get positions() {
      return positions;
    },
  };
}
