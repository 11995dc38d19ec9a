/*
 * The view of the nodes and the messages between them, on any board.
 *
 * Every step has a keyframe that gives each message a free spot on its route. A frame interpolates
 * between two keyframes, so a message waits on its route until the step that delivers it.
 */

import { getFocus, getFullFocus } from "../../scene/focus.ts";
import { findCuts } from "../../scene/network.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, isMotionAllowed } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { attrs, g, s, setChildren } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import type { Board } from "./board.ts";
import { drawCuts } from "./cuts.ts";
import { buildKeyframe, type Keyframe } from "./keyframes.ts";
import { createMessage, type MessageShape } from "./message.ts";
import { drawOutlines } from "./outlines.ts";

export class NetworkView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #board: Board;
  /** From back to front, with the board above the routes. */
  readonly #layers = { hulls: g(), cuts: g(), routes: g(), labels: g(), messages: s("g.msgs") };
  /** The messages of the current step and the next. */
  readonly #messages = new Map<Message, MessageShape>();
  /** The keyframes of a fixed picture, each of which builds on the one before. */
  readonly #history: Keyframe[] = [];
  readonly #cacheStep = createCache<{ current: Keyframe; next: Keyframe; obstacles: Box[] }>();

  constructor(context: Context, board: Board) {
    const { hulls, cuts, routes, labels, messages } = this.#layers;
    const { width, height } = board;
    // A figure grows instead, so that its text stays legible.
    const scale = Math.min(board.scale, context.isDetailed ? context.maxHeight / height : 1);
    this.#context = context;
    this.#board = board;
    this.el = s(
      `svg.cl-network.${board.name}`,
      attrs({ viewBox: `0 0 ${width} ${height}`, height: Math.ceil(height * scale) }),
      attrs({ role: "group", "aria-label": "Nodes and messages in flight" }),
      [hulls, cuts, routes, board.el, labels, messages],
    );
  }

  draw(frame: Frame) {
    const { run } = this.#context;
    const { u, stops = [], focus, cuts, selected } = frame;
    const k = run.stepAt(u);
    const keys = [k, JSON.stringify([focus, cuts, selected?.msg]), ...stops];
    const { current, next, obstacles } = this.#cacheStep(keys, () => this.#showStep(k, frame));
    const start = Math.max(run.U[k], stops[0]?.u ?? -Infinity);
    const isMoving = k < run.N && isMotionAllowed();
    const t = isMoving ? clamp((u - start) / (run.U[k + 1] - start || 1), 0, 1) : 0;
    const taken = [...obstacles];
    this.#board.draw(frame);
    for (const [m, from] of current)
      this.#getMessage(m).draw(frame, { k, t, from, to: next.get(m) }, taken);
  }

  /** Show step k, and return the keyframes of that step and the next. */
  #showStep(k: number, frame: Frame) {
    const [context, board, layers] = [this.#context, this.#board, this.#layers];
    const { run, fixed } = context;
    const cuts = drawCuts(frame.cuts ?? findCuts(run, k), board);
    const layOut = (step: number, previous?: Keyframe) => {
      const focus = fixed
        ? getFullFocus(run, step)
        : (frame.focus ?? getFocus(run, frame.stops ?? [], step));
      const outlines = drawOutlines(context, board, step, focus);
      const obstacles = [...board.obstacles, ...cuts.boxes, ...outlines.boxes];
      const isPlain = !fixed && !context.isDetailed;
      const scenery = { run, board, obstacles, isPlain, previous, getShape: this.#getMessage };
      const poses = buildKeyframe(scenery, fixed ? { ...frame, focus } : frame, step, focus);
      return { focus, outlines, obstacles, poses };
    };
    const history = this.#history;
    for (let step = history.length; fixed && step <= k; step++)
      history.push(step < fixed.since ? new Map() : layOut(step, history[step - 1]).poses);
    const now = layOut(k, history[k - 1]);
    const later = layOut(Math.min(k + 1, run.N), history[k]);
    board.showStep(k, now.focus);
    for (const m of this.#messages.keys())
      if (!now.poses.has(m) && !later.poses.has(m)) this.#messages.delete(m);

    // The first messages are the ones in focus, which go on top.
    const shapes = [...now.poses.keys()].reverse().map(this.#getMessage);
    layers.cuts.replaceChildren(...cuts.elements);
    layers.hulls.replaceChildren(...now.outlines.behind);
    layers.labels.replaceChildren(...now.outlines.inFront);
    setChildren(layers.routes, shapes.map(({ route }) => route)); // prettier-ignore
    setChildren(layers.messages, shapes.map(({ el }) => el)); // prettier-ignore
    return { current: now.poses, next: later.poses, obstacles: now.obstacles };
  }

  readonly #getMessage = (m: Message) => {
    if (!this.#messages.has(m)) this.#messages.set(m, createMessage(this.#context, this.#board, m));
    return this.#messages.get(m)!;
  };
}
