/* The space-time diagram: one lifeline per node, an arrow per message, and a cursor at the present. */

import { getFocus } from "../../scene/focus.ts";
import { createSpanIndex } from "../../scene/timeline.ts";
import { createId } from "../../shared/values.ts";
import { createCache } from "../cache.ts";
import { attrs, g, move, path, s, setChildren, translate } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import { drawKey } from "./ballots.ts";
import { listItems, type Item } from "./items.ts";
import { drawChoice, drawLabels } from "./labels.ts";
import { layOutDiagram, type Layout } from "./layout.ts";
import { drawFields, drawTicks } from "./margins.ts";

const MARGIN = 2; // pixels above the diagram
const DESCRIPTION = "Space-time diagram: one line per node, with time running left to right";

export class SpacetimeView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #layout: Layout;
  readonly #findItems: (a: number, b: number) => Item[];
  /** These slide with the window. */
  readonly #layers = { lifelines: g(), timers: g(), arrows: g(), marks: g(), labels: g() };
  readonly #fields = g();
  readonly #veil: SVGElement;
  readonly #cursor: SVGElement;
  readonly #cacheStep = createCache();
  readonly #cacheHighlights = createCache();
  #items = new Map<Item, SVGElement>();

  constructor(context: Context) {
    const layout = (this.#layout = layOutDiagram(context));
    const { width, height, names, edge, left, right, axis, toY } = layout;
    const { lifelines, timers, arrows, marks, labels } = this.#layers;
    this.#context = context;
    this.#findItems = createSpanIndex(listItems(context, layout), context.run.N);
    this.#veil = s("rect.veil", attrs({ y: MARGIN, width, height: height - MARGIN }));
    this.#cursor = g(
      !context.isDetailed && names.map((_, i) => path("guide", `M10 ${toY(i)}H${width}`)),
      path("cursor", `M0 ${toY(0) - 12}V${axis}`),
    );
    this.el = s(
      "svg.cl-time",
      attrs({ viewBox: `0 0 ${width} ${height}`, height }),
      attrs({ role: "group", "aria-label": DESCRIPTION }),
      names.map((name, i) =>
        s("text.node-label", attrs({ x: edge, y: toY(i) + 5, "data-at": i }), name),
      ),
      this.#fields,
      clip(layout, lifelines, timers, arrows),
      this.#veil,
      clip(layout, marks),
      layout.isWindowed && drawEdgeFades(layout),
      s("svg", attrs({ width: right + 1 }), this.#cursor),
      path("axis", `M${left} ${axis}H${right}m-6 -3.5l6 3.5l-6 3.5`),
      s("text.axis-name", attrs({ x: right, y: axis + 17 }), "time"),
      clip(layout, labels),
      context.view === "ballots" && drawKey(layout),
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
    const { U, N, uEnd, stepAt } = this.#context.run;
    const { span, getWindowStart } = this.#layout;
    const first = stepAt(getWindowStart(U[k])) - 1;
    const last = stepAt(getWindowStart(U[k + 1] ?? uEnd) + span) + 1;
    const items = this.#findItems(Math.max(first, 0), Math.min(last, N));
    this.#items = new Map(items.map((item) => [item, this.#items.get(item) ?? item.draw()]));
    for (const [{ step = 0 }, el] of this.#items) el.classList.toggle("future", step > k);
    for (const [name, elements] of Object.entries(this.#layers)) {
      const children = items.flatMap((item) => (item.layer === name ? this.#items.get(item)! : []));
      setChildren(elements, children);
    }
  }

  #showLabels(k: number, { stops = [], ...frame }: Frame) {
    const { run, isDetailed } = this.#context;
    const layout = this.#layout;
    const focus = frame.focus ?? getFocus(run, stops, k);
    // Lay them out for the window at the stop, or at the step, so that they hold still within a step.
    const x = layout.toX(layout.getWindowStart(stops.find((stop) => stop.k === k)?.u ?? run.U[k]));
    const [left, right] = [x + 2 - layout.bleed, x + layout.right - layout.left + 6];
    const sheet = { ...this.#context, layout, k, focus, left, right };
    const labels = drawTicks(sheet);
    if (sheet.view === "ballots") labels.push(...drawChoice(sheet));
    else if (!isDetailed) labels.push(...drawLabels(sheet));
    setChildren(this.#layers.labels, labels);
    setChildren(
      this.#fields,
      run.names.flatMap((_, node) => drawFields(sheet, node)),
    );
  }
}

/** Show layers to the right of the node names, with their x = 0 at the start of the lifelines. */
function clip({ left, right, width, height, bleed, isWindowed }: Layout, ...layers: Element[]) {
  const [x, end] = [left - bleed, isWindowed ? right + 10 : width];
  return s(
    "svg",
    attrs({ x, y: MARGIN, width: end - x, height: height - MARGIN }),
    g(attrs({ transform: translate(bleed, -MARGIN) }), layers),
  );
}

function drawEdgeFades({ left, right, height, bleed }: Layout) {
  const id = createId();
  const stop = (offset: number) => s("stop", attrs({ offset, "stop-opacity": 1 - offset }));
  const side = (transform: string) =>
    s("rect", attrs({ fill: `url(#${id})`, width: 16, height: height - MARGIN, transform }));
  return [
    s("linearGradient", attrs({ id }), stop(0), stop(1)),
    side(translate(left - bleed, MARGIN)),
    side(`${translate(right + 10, MARGIN)}scale(-1 1)`),
  ];
}
