/*
 * The space-time diagram: one lifeline per node, an arrow per message, and a cursor at the present.
 *
 * The diagram itself is still. A frame only moves the cursor, a veil that hides the future to its
 * right, and the window if the run is too long to fit. layout.ts decides where everything goes,
 * and chooses the scheme that lists what to draw and adds what a caption is about.
 */

import { getFocus } from "../../scene/focus.ts";
import { bisect, createSpanIndex } from "../../scene/timeline.ts";
import { pluralize } from "../../shared/text.ts";
import { clamp, classes, createId } from "../../shared/values.ts";
import { createCache } from "../cache.ts";
import { attrs, g, move, path, setChildren, setText, svg, translate } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import { drawKey } from "./ballots.ts";
import { BLEED, type Layout, type Viewport } from "./coordinates.ts";
import type { Item } from "./item.ts";
import { isShown } from "./labels.ts";
import { layOutDiagram } from "./layout.ts";
import { drawFields } from "./margin_fields.ts";
import { drawName } from "./names.ts";
import { isWithin } from "./placement.ts";
import { drawAxis, drawTicks } from "./time_axis.ts";
import { drawBadge } from "./violation.ts";

// In pixels.
const MARGIN = 2; // above the diagram
const OVERHANG = 10; // of the window, past the end of the lifelines
const DESCRIPTION = "Space-time diagram: one line per node, with time running left to right";

export class SpacetimeView implements View {
  readonly el: SVGSVGElement;
  readonly panRange: number;
  readonly #context: Context;
  readonly #layout: Layout;
  readonly #lookahead: number;
  readonly #findItems: (first: number, last: number) => Item[];
  /** These slide with the window. */
  readonly #layers = { lifelines: g(), timers: g(), arrows: g(), marks: g(), labels: g() };
  readonly #focus = { arrows: g(), labels: g() };
  readonly #fields = g();
  readonly #axis = g();
  readonly #veil: SVGElement;
  readonly #cursor: SVGElement;
  readonly #edges: Record<"earlier" | "later", ReturnType<typeof drawEdge>>;
  readonly #cacheItems = createCache();
  readonly #cacheFocus = createCache();
  readonly #cacheHighlights = createCache();
  /** The items that are in the DOM. */
  #items = new Map<Item, SVGElement>();
  #ticks = new Map<number, SVGElement>();

  constructor(context: Context) {
    const layout = layOutDiagram(context);
    const { scheme, width, height, names, left, right, axis, toY } = layout;
    const { lifelines, timers, arrows, marks, labels } = this.#layers;
    this.#context = context;
    this.#layout = layout;
    this.panRange = Math.max(Math.round(layout.length - (right - left)), 0);
    // Leave room for the notes of the current step.
    const notes = layout.labels.filter(({ messages, step }) => step && !messages.length);
    const reach = notes.map(({ box, step }) => box.x + box.width / 2 - layout.xs[step]);
    this.#lookahead = reach.reduce((a, b) => Math.max(a, b), scheme.lookahead);
    this.#findItems = createSpanIndex(scheme.listItems(context, layout), context.run.stepCount);
    this.#veil = svg("rect.veil", attrs({ y: MARGIN, width, height: height - MARGIN }));
    this.#cursor = g(
      !context.isDetailed && names.map((_, node) => path("guide", `M11 ${toY(node)}H${width}`)),
      path("cursor", `M0 ${toY(0) - 12}V${axis}`),
    );
    this.#edges = { earlier: drawEdge(layout, -1), later: drawEdge(layout, 1) };
    this.el = svg(
      "svg",
      attrs({ class: classes("cl-time", scheme.name, context.run.isLiteral && "literal") }),
      attrs({ viewBox: `0 0 ${width} ${height}`, height }),
      attrs({ role: "group", "aria-label": DESCRIPTION }),
      names.map((_, node) => drawName(context, layout, node)),
      this.#fields,
      clip(layout, lifelines, timers, arrows),
      clip(layout, this.#veil, this.#cursor),
      clip(layout, marks, this.#focus.arrows, labels),
      this.panRange > 0 && [this.#edges.earlier.el, this.#edges.later.el],
      this.#axis,
      clip(layout, this.#focus.labels),
      context.view === "ballots" && drawKey(context.run, layout),
    );
  }

  follow(u: number) {
    const { left, right, toX } = this.#layout;
    const half = (right - left) / 2;
    const ahead = this.#context.isDetailed ? half : Math.min(this.#lookahead, half);
    return clamp(toX(u) + ahead - 2 * half, 0, this.panRange);
  }

  draw(frame: Frame) {
    const { run } = this.#context;
    const { left, right, xs, toX } = this.#layout;
    const { u, stops = [], focus, selected, hovered, pan, showsTimes } = frame;
    const k = run.stepAt(u);
    const start = pan ?? this.follow(u);
    for (const layer of [this.#layers, this.#focus].flatMap(Object.values)) move(layer, -start, 0);
    for (const part of [this.#veil, this.#cursor]) move(part, toX(u) - start, 0);
    this.el.classList.toggle("ended", u >= run.displayEnd);

    // Everything above runs on every frame. The rest runs only if the steps or the focus change.
    const first = bisect(xs, start - BLEED);
    const last = bisect(xs, start + right - left + OVERHANG);
    const keys = [k, focus, ...stops];
    this.#cacheItems([first, last, ...keys], () => this.#showItems(first, last, k, frame));
    this.#cacheFocus([pan, showsTimes, ...keys], () => this.#showFocus(k, frame));
    this.#cacheHighlights([selected?.msg, hovered?.msg, first, last, pan, ...keys], () => {
      for (const arrow of this.el.querySelectorAll<SVGElement>(".message")) {
        arrow.classList.toggle("sel", Number(arrow.dataset.m) === selected?.msg);
        arrow.classList.toggle("hovered", Number(arrow.dataset.m) === hovered?.msg);
      }
    });
    if (!this.panRange) return;
    for (const [{ label }, el] of this.#items)
      if (label)
        el.classList.toggle(
          "cut",
          !isWithin(label.box, start - BLEED, start + right - left + OVERHANG),
        );
    const later = k > last ? `${pluralize(k - last, "later event")} →` : "";
    this.#edges.earlier.show(
      start > 0,
      `← ${first ? pluralize(first, "earlier event") : "the start"}`,
    );
    this.#edges.later.show(start < this.panRange, later);
  }

  /** Keep only the items in the DOM that are in the window, which has the steps from `first` to `last`. */
  #showItems(first: number, last: number, k: number, frame: Frame) {
    const narrowing = findNarrowing(frame, k);
    const items = this.#findItems(Math.max(first - 1, 0), last + 1).filter(
      ({ label }) => !label || isShown(label, k, narrowing),
    );
    const drawn = this.#items;
    this.#items = new Map(items.map((item) => [item, drawn.get(item) ?? item.draw()]));
    for (const [{ revealedAt = 0 }, el] of this.#items)
      el.classList.toggle("future", revealedAt > k);
    for (const [name, layer] of Object.entries(this.#layers)) {
      const inLayer = items.filter((item) => item.layer === name);
      setChildren(
        layer,
        inLayer.map((item) => this.#items.get(item)!),
      );
    }
  }

  #showFocus(k: number, frame: Frame) {
    const context = this.#context;
    const { run, isDetailed } = context;
    const { stops = [], pan, showsTimes } = frame;
    const layout = this.#layout;
    const focus = frame.focus ?? getFocus(run, stops, k);
    // Lay it out for the window at the stop, or at the step, so that it holds still within a step.
    const start = pan ?? this.follow(stops.find((stop) => stop.k === k)?.u ?? run.displayTimes[k]);
    const right = start + layout.right - layout.left + 6;
    const isNarrowed = !!findNarrowing(frame, k);
    const left = start + 2 - BLEED;
    const viewport: Viewport = { ...context, layout, k, focus, isNarrowed, left, right };

    const hasAxis = layout.scheme.hasAxis(run, showsTimes);
    this.el.classList.toggle("timed", hasAxis);
    if (hasAxis !== this.#axis.hasChildNodes())
      setChildren(this.#axis, hasAxis ? drawAxis(layout) : []);
    this.#ticks = hasAxis ? drawTicks(viewport, this.#ticks) : new Map();
    const labels = [...this.#ticks.values()];
    if (!isDetailed || context.view === "ballots") {
      const shown = [...this.#items.keys()].flatMap(({ label }) => label ?? []);
      const drawn = layout.scheme.drawFocus(viewport, shown);
      setChildren(this.#focus.arrows, drawn.arrows);
      labels.push(...drawn.labels);
    }
    setChildren(this.#focus.labels, [...labels, ...drawBadge(viewport)]);
    setChildren(
      this.#fields,
      run.names.flatMap((_, node) => drawFields(viewport, node)),
    );
  }
}

/** Return the focus that the author has given to the current caption, which hides other labels. */
function findNarrowing({ stops = [] }: Frame, k: number) {
  const { focus } = stops.find((stop) => stop.k >= k) ?? {};
  return focus?.isImplied ? undefined : focus;
}

/**
 * Show layers to the right of the node names, with their x = 0 at the start of the lifelines. A
 * nested `svg` element does the clipping, since it hides whatever overflows it.
 */
function clip({ left, right, height }: Layout, ...layers: Element[]) {
  const x = left - BLEED;
  return svg(
    "svg",
    attrs({ x, y: MARGIN, width: right + OVERHANG - x, height: height - MARGIN }),
    g(attrs({ transform: translate(BLEED, -MARGIN) }), layers),
  );
}

/** Draw a side of a sliding window, which fades out and says how many events lie beyond it. */
function drawEdge({ left, right, axis }: Layout, side: -1 | 1) {
  const id = createId();
  const x = side < 0 ? left - BLEED : right + OVERHANG;
  const stop = (offset: number) => svg("stop", attrs({ offset, "stop-opacity": 1 - offset }));
  const transform = `${translate(x, MARGIN)}scale(${-side} 1)`;
  const count = svg(
    "text.beyond",
    attrs({ x, y: axis + 17, "text-anchor": side < 0 ? "start" : "end" }),
  );
  const el = svg(
    "g.window-edge",
    svg("linearGradient", attrs({ id }), stop(0), stop(1)),
    svg("rect", attrs({ fill: `url(#${id})`, width: 16, height: axis - MARGIN, transform })),
    count,
  );
  function show(isShown: boolean, text: string) {
    el.classList.toggle("closed", !isShown);
    setText(count, text);
  }
  return { el, show };
}
