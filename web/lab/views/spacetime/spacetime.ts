/*
 * The space-time diagram: one lifeline per node, an arrow per message, and a cursor at the present.
 *
 * The diagram itself is still. A frame only moves the cursor, a veil that hides the future to its
 * right, and the window if the run is too long to fit. layout.ts maps times and nodes to pixels,
 * items.ts lists what to draw, and labels.ts names what is in focus, and notes.ts names the rest.
 */

import { getFocus } from "../../scene/focus.ts";
import { createSpanIndex } from "../../scene/timeline.ts";
import { createId } from "../../shared/values.ts";
import { createCache } from "../cache.ts";
import { attrs, g, move, path, svg, setChildren, translate } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import { drawKey } from "./ballots.ts";
import type { Item } from "./item.ts";
import { listItems } from "./items.ts";
import { drawChoice, drawLabels } from "./labels.ts";
import { layOutDiagram, type Layout } from "./layout.ts";
import { drawFields, drawTicks } from "./margins.ts";
import { drawName } from "./names.ts";
import { createAnnotator } from "./notes.ts";
import { drawState } from "./state.ts";
import { drawBadge } from "./violation.ts";

const MARGIN = 2; // pixels above the diagram
const DESCRIPTION = "Space-time diagram: one line per node, with time running left to right";

export class SpacetimeView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #layout: Layout;
  readonly #findItems: (first: number, last: number) => Item[];
  readonly #annotate?: ReturnType<typeof createAnnotator>;
  /** These slide with the window. */
  readonly #layers = { lifelines: g(), timers: g(), arrows: g(), marks: g(), labels: g() };
  readonly #fields = g();
  readonly #column = g();
  /** By node. */
  readonly #cacheStates: ReturnType<typeof createCache<SVGElement>>[];
  readonly #veil: SVGElement;
  readonly #cursor: SVGElement;
  readonly #cacheStep = createCache();
  readonly #cacheHighlights = createCache();
  /** The items that are in the DOM. */
  #items = new Map<Item, SVGElement>();
  #ticks = new Map<number, SVGElement>();

  constructor(context: Context) {
    const layout = layOutDiagram(context);
    const { width, height, names, left, right, axis, toY } = layout;
    const { lifelines, timers, arrows, marks, labels } = this.#layers;
    this.#context = context;
    this.#layout = layout;
    this.#findItems = createSpanIndex(listItems(context, layout), context.run.stepCount);
    if (layout.isAnnotated) this.#annotate = createAnnotator(context, layout);
    this.#cacheStates = names.map(() => createCache<SVGElement>());
    this.#veil = svg("rect.veil", attrs({ y: MARGIN, width, height: height - MARGIN }));
    this.#cursor = g(
      !context.isDetailed && names.map((_, node) => path("guide", `M10 ${toY(node)}H${width}`)),
      path("cursor", `M0 ${toY(0) - 12}V${axis}`),
    );
    this.el = svg(
      layout.isAnnotated ? "svg.cl-time.annotated" : "svg.cl-time",
      attrs({ viewBox: `0 0 ${width} ${height}`, height }),
      attrs({ role: "group", "aria-label": DESCRIPTION }),
      names.map((_, node) => drawName(context, layout, node)),
      this.#fields,
      clip(layout, lifelines, timers, arrows),
      this.#veil,
      clip(layout, marks),
      layout.isWindowed && drawEdgeFades(layout),
      svg("svg", attrs({ width: right + 1 }), this.#cursor),
      path("axis", `M${left} ${axis}H${right}m-6 -3.5l6 3.5l-6 3.5`),
      svg("text.axis-name", attrs({ x: right, y: axis + 17 }), "time"),
      clip(layout, labels),
      this.#column,
      context.view === "ballots" && drawKey(context.run, layout),
    );
  }

  draw(frame: Frame) {
    const { run } = this.#context;
    const { left, toX, getWindowStart } = this.#layout;
    const { u, stops = [], focus, selected, hovered } = frame;
    const k = run.stepAt(u);
    const start = toX(getWindowStart(u));
    for (const layer of Object.values(this.#layers)) move(layer, -start, 0);
    for (const part of [this.#veil, this.#cursor]) move(part, left + toX(u) - start, 0);

    // Everything above runs on every frame. The rest runs only if the step or the focus changes.
    const keys = [k, focus, ...stops];
    this.#cacheStep(keys, () => {
      this.#showItems(k);
      this.#showLabels(k, frame);
    });
    this.#cacheHighlights([selected?.msg, hovered?.msg, ...keys], () => {
      for (const arrow of this.el.querySelectorAll<SVGElement>(".arr")) {
        arrow.classList.toggle("sel", Number(arrow.dataset.m) === selected?.msg);
        arrow.classList.toggle("hovered", Number(arrow.dataset.m) === hovered?.msg);
      }
    });
  }

  /** Keep only the items in the DOM that can be visible between step k and the next. */
  #showItems(k: number) {
    const { run, isDetailed } = this.#context;
    const { span, isWindowed, getWindowStart } = this.#layout;
    const first = run.stepAt(getWindowStart(run.displayTimes[k])) - 1;
    const last = run.stepAt(getWindowStart(run.displayTimes[k + 1] ?? run.displayEnd) + span) + 1;
    // Half of a figure's window is the future, which it hides, apart from the marks of no step.
    const isHidden = (item: Item) =>
      isWindowed &&
      !isDetailed &&
      item.first > k + 1 &&
      (item.layer !== "marks" || !!item.revealedAt);
    const inWindow = this.#findItems(Math.max(first, 0), Math.min(last, run.stepCount));
    const items = inWindow.filter((item) => !isHidden(item));
    const drawn = this.#items;
    this.#items = new Map(items.map((item) => [item, drawn.get(item) ?? item.draw()]));
    for (const [{ revealedAt = 0 }, el] of this.#items)
      el.classList.toggle("future", revealedAt > k);
    for (const [name, layer] of Object.entries(this.#layers)) {
      if (name === "labels") continue;
      const inLayer = items.filter((item) => item.layer === name);
      setChildren(
        layer,
        inLayer.map((item) => this.#items.get(item)!),
      );
    }
  }

  #showLabels(k: number, { stops = [], ...frame }: Frame) {
    const { run, isDetailed } = this.#context;
    const layout = this.#layout;
    const focus = frame.focus ?? getFocus(run, stops, k);
    // Lay them out for the window at the stop, or at the step, so that they hold still within a
    // step.
    const time = stops.find((stop) => stop.k === k)?.u ?? run.displayTimes[k];
    const windowX = layout.toX(layout.getWindowStart(time));
    const left = windowX + 2 - layout.bleed;
    const right = windowX + layout.right - layout.left + 6;
    const viewport = { ...this.#context, layout, k, focus, left, right };
    this.#ticks = drawTicks(viewport, this.#ticks);
    const labels = [...this.#ticks.values()];
    if (viewport.view === "ballots") labels.push(...drawChoice(viewport));
    else if (!isDetailed) labels.push(...drawLabels(viewport, this.#annotate?.(viewport)));
    setChildren(this.#layers.labels, [...labels, ...drawBadge(viewport)]);
    if (layout.columnWidth) {
      const states = run.states[k].map((state, node) =>
        this.#cacheStates[node]([state], () => drawState(viewport, node, state)),
      );
      setChildren(this.#column, states);
    }
    setChildren(
      this.#fields,
      run.names.flatMap((_, node) => drawFields(viewport, node)),
    );
  }
}

/**
 * Show layers to the right of the node names, with their x = 0 at the start of the lifelines. A
 * nested `svg` element does the clipping, since it hides whatever overflows it.
 */
function clip({ left, right, width, height, bleed, isWindowed }: Layout, ...layers: Element[]) {
  const x = left - bleed;
  const end = isWindowed ? right + 10 : width;
  return svg(
    "svg",
    attrs({ x, y: MARGIN, width: end - x, height: height - MARGIN }),
    g(attrs({ transform: translate(bleed, -MARGIN) }), layers),
  );
}

/** Fade out both sides of a sliding window. */
function drawEdgeFades({ left, right, height, bleed }: Layout) {
  const id = createId();
  const stop = (offset: number) => svg("stop", attrs({ offset, "stop-opacity": 1 - offset }));
  const side = (transform: string) =>
    svg("rect", attrs({ fill: `url(#${id})`, width: 16, height: height - MARGIN, transform }));
  return [
    svg("linearGradient", attrs({ id }), stop(0), stop(1)),
    side(translate(left - bleed, MARGIN)),
    side(`${translate(right + 10, MARGIN)}scale(-1 1)`),
  ];
}
