/*
 * The cards view: each node is a card of its variables, and each message a pill on its way to one.
 *
 * Every step has a keyframe that gives each message a free spot on its route. A frame interpolates
 * between two keyframes, so a message waits on its route until the step that delivers it.
 */

import { getFocus } from "../../scene/focus.ts";
import { findCuts } from "../../scene/network.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, isMotionAllowed } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { attrs, g, s, setChildren } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import { Card } from "./card.ts";
import { drawCuts } from "./cuts.ts";
import { buildKeyframe, type Keyframe } from "./keyframes.ts";
import { arrangeCards, type Arrangement } from "./layout.ts";
import { createMessage, type CardMessage } from "./message.ts";
import { planRoutes, type Router } from "./routes.ts";

export class CardsView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #arrangement: Arrangement;
  readonly #getRoute: Router;
  readonly #cards: Card[];
  readonly #layers = { cuts: g(), routes: g(), messages: s("g.msgs") };
  /** The messages of the current step and the next. */
  readonly #messages = new Map<Message, CardMessage>();
  readonly #cacheStep = createCache<Keyframe[]>();
  readonly #cacheCuts = createCache();

  constructor(context: Context) {
    this.#context = context;
    this.#arrangement = arrangeCards(context);
    const { width, height, scale, boxes } = this.#arrangement;
    this.#getRoute = planRoutes(context.run, this.#arrangement);
    this.#cards = boxes.map((box, node) => new Card(context, node, box, box.y < height / 2));
    this.el = s(
      "svg.cl-cards",
      attrs({ viewBox: `0 0 ${width} ${height}`, height: Math.floor(height * scale) }),
      attrs({ role: "group", "aria-label": "Nodes and messages in flight" }),
      this.#layers.cuts,
      this.#layers.routes,
      g(this.#cards.map((card) => card.el)),
      this.#layers.messages,
    );
  }

  draw(frame: Frame) {
    const { run } = this.#context;
    const { boxes } = this.#arrangement;
    const { u, stops = [], focus } = frame;
    const k = run.stepAt(u);
    const cuts = frame.cuts ?? findCuts(run, k);
    this.#cacheCuts([`${cuts}`], () =>
      setChildren(this.#layers.cuts, drawCuts(cuts, boxes, this.#getRoute)),
    );
    const [current, next] = this.#cacheStep([k, focus, ...stops], () => this.#showStep(k, frame));

    const isMoving = k < run.N && isMotionAllowed();
    const elapsed = isMoving ? clamp((u - run.U[k]) / (run.U[k + 1] - run.U[k]), 0, 1) : 0;
    const t = elapsed * elapsed * (3 - 2 * elapsed); // ease in and out
    const obstacles: Box[] = [...boxes];
    for (const card of this.#cards) card.draw(frame);
    for (const [m, from] of current)
      this.#getMessage(m).draw(frame, { k, t, from, to: next.get(m) }, obstacles);
  }

  /** Show the cards and messages of step k, and return the keyframes of that step and the next. */
  #showStep(k: number, { stops = [], focus }: Frame) {
    const { run } = this.#context;
    const board = { run, arrangement: this.#arrangement, getShape: this.#getMessage };
    const focusAt = (step: number) => focus ?? getFocus(run, stops, step);
    const [current, next] = [k, k + 1].map((step): Keyframe => {
      return step <= run.N ? buildKeyframe(board, stops, step, focusAt(step)) : new Map();
    });
    for (const card of this.#cards) card.showStep(k, focusAt(k));
    for (const m of this.#messages.keys())
      if (!current.has(m) && !next.has(m)) this.#messages.delete(m);

    // Stack pills over dots, and those in focus on top.
    const rank = (m: Message) => (current.get(m)?.isPill ? 1 : 0) + (next.get(m)?.isPill ? 2 : 0);
    const messages = [...current.keys()].reverse();
    const routes = messages.map((m) => this.#getMessage(m).route);
    const stack = messages.sort((a, b) => rank(a) - rank(b)).map((m) => this.#getMessage(m).el);
    setChildren(this.#layers.routes, routes);
    setChildren(this.#layers.messages, stack);
    return [current, next];
  }

  readonly #getMessage = (m: Message) => {
    if (!this.#messages.has(m)) {
      const curve = this.#getRoute(m.from, m.to);
      this.#messages.set(m, createMessage(this.#context, m, curve, this.#arrangement.width));
    }
    return this.#messages.get(m)!;
  };
}
