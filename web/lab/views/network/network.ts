/*
 * The view of the nodes and the messages between them at one moment.
 *
 * A board (board.ts) draws the nodes. This view adds the layers around them: messages, timers,
 * links that are down, and outlines around majorities. Playback rests at stops, and the way from
 * one to the next is a leg. planner.ts says where each message is during a leg.
 */

import { getStep } from "../../scene/timing.ts";
import type { Message } from "../../scene/types.ts";
import { createCache } from "../cache.ts";
import { attrs, g, svg, setChildren } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import type { Board } from "./board.ts";
import { createTimers, drawRipples } from "./cues.ts";
import { createRouteFinder } from "./cuts.ts";
import { getOpacity } from "./fades.ts";
import { createMessage, type MessageShape } from "./message.ts";
import { drawScenery, Planner, type Plan } from "./planner.ts";

const MAX_DOTS = 160; // A larger crowd is sampled evenly.

export class NetworkView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #board: Board;
  readonly #planner: Planner;
  readonly #findRoute: ReturnType<typeof createRouteFinder>;
  readonly #timers: ReturnType<typeof createTimers>;
  /** `hulls` has the shapes of the outlines, and `labels` their text. `routes` has the arrows. */
  readonly #layers = { hulls: g(), cuts: g(), routes: g(), ripples: g(), labels: g() };
  readonly #messages = svg("g.msgs");
  /** The messages that are in view, or have just been laid out. */
  #shapes = new Map<Message, MessageShape>();
  readonly #cacheStep = createCache();
  readonly #cachePlan = createCache<Plan>();

  constructor(context: Context, board: Board) {
    const { hulls, cuts, routes, ripples, labels } = this.#layers;
    const { width, height } = board;
    // A detailed picture shrinks to fit. A figure overflows instead, so that its text stays
    // legible.
    const scale = Math.min(board.scale, context.isDetailed ? context.maxHeight / height : 1);
    this.#context = context;
    this.#board = board;
    this.#planner = new Planner(context, board, this.#getShape);
    this.#findRoute = createRouteFinder(context.run, board);
    this.#timers = createTimers(context, board);
    this.el = svg(
      `svg.cl-network.${board.name}`,
      attrs({ viewBox: `0 0 ${width} ${height}`, height: Math.ceil(height * scale) }),
      attrs({ role: "group", "aria-label": "Nodes and messages in flight" }),
      [hulls, cuts, routes, ripples, this.#timers.el, board.el, labels, this.#messages],
    );
  }

  draw(frame: Frame) {
    const { u, stops = [], focus, cuts, selected } = frame;
    const k = getStep(this.#context.timing, u);
    // `whole` is the leg between two of the timing's stops. `plan.leg`, from `from` to `to`, is the
    // part of it that is being played.
    const whole = this.#planner.findLeg(u);
    // The two are the same unless the reader goes step by step. Then the frame's stops are those of
    // single steps, inside the whole leg.
    const [from = whole.from, next = whole.to] = stops;
    const to = u === from.u ? from : next; // At rest, the next stop can wait.
    const plan = this.#cachePlan([from.u, to.u, selected?.msg], () =>
      this.#planner.plan(whole, from, to, selected?.msg),
    );
    this.#cacheStep([k, JSON.stringify([focus, cuts]), ...stops], () => this.#showStep(k, frame));
    this.#board.draw(frame);
    this.#timers.draw(whole, k, u);
    this.#layers.ripples.replaceChildren(
      ...drawRipples(this.#context, this.#board, plan.leg, k, u),
    );
    this.#drawMessages(frame, k, plan);
  }

  #drawMessages(frame: Frame, k: number, { leg, trips }: Plan) {
    // The planner sorts the trips by importance and shuffles the rest, so the first `MAX_DOTS` are
    // a fair sample.
    const visible = trips.filter(
      ({ message, trip }) => getOpacity(leg, message, trip, frame.u) > 0,
    );
    const shown = visible.slice(0, MAX_DOTS).reverse(); // Those in focus go on top.
    this.#shapes = new Map(shown.map(({ message }) => [message, this.#getShape(message)]));
    const shapes = [...this.#shapes.values()];
    setChildren(
      this.#layers.routes,
      shapes.map(({ route }) => route),
    );
    setChildren(
      this.#messages,
      shapes.map(({ el }) => el),
    );
    for (const { message, trip } of shown) this.#getShape(message).draw(frame, k, leg, trip);
  }

  #showStep(k: number, frame: Frame) {
    const { cuts, focus, outlines } = drawScenery(this.#context, this.#board, k, frame);
    this.#board.showStep(k, focus);
    this.#layers.cuts.replaceChildren(...cuts.elements);
    this.#layers.hulls.replaceChildren(...outlines.behind);
    this.#layers.labels.replaceChildren(...outlines.inFront);
  }

  readonly #getShape = (message: Message) => {
    if (!this.#shapes.has(message))
      this.#shapes.set(
        message,
        createMessage(this.#context, this.#board, message, this.#findRoute(message)),
      );
    return this.#shapes.get(message)!;
  };
}
