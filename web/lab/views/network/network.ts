/*
 * The view of the nodes and the messages between them, on any board.
 *
 * Every stop has a keyframe, which says where its messages wait and gives their pills a free spot.
 * On the way to the next stop, each message travels from the time it is sent to the time it arrives.
 */

import { getStep } from "../../scene/timing.ts";
import type { Message } from "../../scene/types.ts";
import { createCache } from "../cache.ts";
import { attrs, g, s, setChildren } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import type { Board } from "./board.ts";
import { createTimers, drawRipples } from "./cues.ts";
import { createRouteFinder } from "./cuts.ts";
import { createMessage, getOpacity, type MessageShape } from "./message.ts";
import { drawScenery, Planner } from "./planner.ts";

const MAX_DOTS = 160; // A larger crowd is sampled evenly.

export class NetworkView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #board: Board;
  readonly #planner: Planner;
  readonly #findRoute: ReturnType<typeof createRouteFinder>;
  readonly #timers: ReturnType<typeof createTimers>;
  readonly #layers = { hulls: g(), cuts: g(), routes: g(), ripples: g(), labels: g() };
  readonly #messages = s("g.msgs");
  /** The messages that are in view, or have just been laid out. */
  #shapes = new Map<Message, MessageShape>();
  readonly #cacheStep = createCache();
  readonly #cachePlan = createCache<ReturnType<Planner["plan"]>>();

  constructor(context: Context, board: Board) {
    const { hulls, cuts, routes, ripples, labels } = this.#layers;
    const { width, height } = board;
    // A figure grows instead, so that its text stays legible.
    const scale = Math.min(board.scale, context.isDetailed ? context.maxHeight / height : 1);
    this.#context = context;
    this.#board = board;
    this.#planner = new Planner(context, board, this.#getShape);
    this.#findRoute = createRouteFinder(context.run, board);
    this.#timers = createTimers(context, board);
    this.el = s(
      `svg.cl-network.${board.name}`,
      attrs({ viewBox: `0 0 ${width} ${height}`, height: Math.ceil(height * scale) }),
      attrs({ role: "group", "aria-label": "Nodes and messages in flight" }),
      [hulls, cuts, routes, ripples, this.#timers.el, board.el, labels, this.#messages],
    );
  }

  draw(frame: Frame) {
    const { u, stops = [], focus, cuts, selected } = frame;
    const k = getStep(this.#context.timing, u);
    const whole = this.#planner.findLeg(u);
    const a = stops[0] ?? whole.a;
    const b = u === a.u ? a : (stops[1] ?? whole.b); // At rest, the next stop can wait.
    const { leg, trips } = this.#cachePlan([a.u, b.u, selected?.msg], () =>
      this.#planner.plan(whole, a, b, selected?.msg),
    );
    this.#cacheStep([k, JSON.stringify([focus, cuts]), ...stops], () => this.#showStep(k, frame));
    this.#board.draw(frame);
    this.#timers.draw(whole, k, u);
    this.#layers.ripples.replaceChildren(...drawRipples(this.#context, this.#board, leg, k, u));

    const visible = trips.filter(([m, trip]) => getOpacity(leg, m, trip, u) > 0);
    const shown = visible.slice(0, MAX_DOTS).reverse(); // Those in focus go on top.
    const shapes = shown.map(([m]) => this.#getShape(m));
    this.#shapes = new Map(shown.map(([m], i) => [m, shapes[i]]));
    setChildren(this.#layers.routes, shapes.map(({ route }) => route)); // prettier-ignore
    setChildren(this.#messages, shapes.map(({ el }) => el)); // prettier-ignore
    shown.forEach(([, trip], i) => shapes[i].draw(frame, k, leg, trip));
  }

  #showStep(k: number, frame: Frame) {
    const { cuts, focus, outlines } = drawScenery(this.#context, this.#board, k, frame);
    this.#board.showStep(k, focus);
    this.#layers.cuts.replaceChildren(...cuts.elements);
    this.#layers.hulls.replaceChildren(...outlines.behind);
    this.#layers.labels.replaceChildren(...outlines.inFront);
  }

  readonly #getShape = (m: Message) => {
    if (!this.#shapes.has(m))
      this.#shapes.set(m, createMessage(this.#context, this.#board, m, this.#findRoute(m)));
    return this.#shapes.get(m)!;
  };
}
