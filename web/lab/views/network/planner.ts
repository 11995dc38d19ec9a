/* Lays out the stops of a run, and plans the trip of each message from one stop to the next. */

import { getFocus, getFullFocus } from "../../scene/focus.ts";
import { findCuts } from "../../scene/network.ts";
import type { Message, Stop } from "../../scene/types.ts";
import type { Context, Frame } from "../view.ts";
import type { Board } from "./board.ts";
import { drawCuts } from "./cuts.ts";
import { buildKeyframe, scatter, type Keyframe, type Scenery } from "./keyframes.ts";
import { drawOutlines } from "./outlines.ts";
import { endsIn, getProgress, planTrip, type Leg, type Trip } from "./trips.ts";

/** Draw what lies between the nodes after step k, other than messages. */
export function drawScenery(context: Context, board: Board, k: number, frame: Omit<Frame, "u">) {
  const { run, isFixed } = context;
  const { stops = [], cuts = findCuts(run, k) } = frame;
  const focus = isFixed ? getFullFocus(run, k) : (frame.focus ?? getFocus(run, stops, k));
  return { focus, cuts: drawCuts(cuts, board), outlines: drawOutlines(context, board, k, focus) };
}

export class Planner {
  readonly #context: Context;
  readonly #board: Board;
  readonly #getShape: Scenery["getShape"];
  /** The keyframes of the timing's stops so far, each of which builds on those before. */
  readonly #keyframes: Keyframe[] = [];

  constructor(context: Context, board: Board, getShape: Scenery["getShape"]) {
    this.#context = context;
    this.#board = board;
    this.#getShape = getShape;
  }

  /** Return the leg that includes time u. At a stop, that is only the stop. A live run is one endless leg. */
  findLeg(u: number): Leg {
    const [{ run, timing }, keyframes] = [this.#context, this.#keyframes];
    const { stops } = timing;
    if (!stops.length) {
      const a = { k: 0, u: -Infinity, seconds: 0 };
      return { a, b: { ...a, k: run.N, u: Infinity }, from: new Map(), to: new Map() };
    }
    const i = stops.findLastIndex((stop) => stop.u <= u);
    const j = u > stops[i].u ? i + 1 : i;
    for (let next = keyframes.length; next <= j; next++)
      keyframes[next] = this.#layOut(stops[next], {
        previous: keyframes[next - 1],
        getProgress: (m) => this.#findLastSeen(m, stops[next - 1]),
      });
    return { a: stops[i], b: stops[j], from: keyframes[i], to: keyframes[j] };
  }

  /**
   * Plan the part of a leg from a to b, which is all of it unless the reader goes step by step. The
   * dots are the same either way, and only the pills differ. The most important trips come first.
   */
  plan(whole: Leg, a: Stop, b: Stop, selected?: number) {
    const { run, timing } = this.#context;
    const getTrip = (m: Message) => planTrip(run, timing, whole, m, this.#findLastSeen(m, whole.a));
    const getKeyframe = (stop: Stop) => {
      const known = stop.u === whole.a.u ? whole.from : stop.u === whole.b.u ? whole.to : undefined;
      if (known && selected === undefined) return known;
      return this.#layOut(stop, {
        selected,
        previous: known ?? new Map([...whole.from, ...whole.to]),
        getProgress: (m) => getProgress(getTrip(m), stop.u),
      });
    };
    const from = getKeyframe(a);
    const to = a === b ? from : getKeyframe(b);
    const leg = { a, b, from, to };
    // A story leaves out the lost messages that it doesn't name.
    const passing = run
      .visibleMessages(a.k, b.k)
      .filter((m) => m.from !== m.to && endsIn(leg, m) && !(b.focus && m.fate === "drop"));
    const isNamed = (m: Message) =>
      [from.get(m), to.get(m)].some((pose) => pose?.isInFocus || pose?.pill);
    const rank = (m: Message) => (isNamed(m) ? -1 : scatter(m));
    const trips = [...new Set([...to.keys(), ...from.keys(), ...passing])]
      .sort((m, n) => rank(m) - rank(n))
      .map((m): [Message, Trip] => [m, getTrip(m)]);
    return { leg, trips };
  }

  /** Return how far a message had come when it was last shown, at a stop or before it. */
  #findLastSeen(m: Message, stop: Stop) {
    const { stops } = this.#context.timing;
    for (let i = stops.indexOf(stop); i >= 0 && stops[i].k >= m.sent; i--)
      if (this.#keyframes[i].has(m)) return this.#keyframes[i].get(m)!.f;
  }

  #layOut(stop: Stop, history: Pick<Scenery, "previous" | "selected" | "getProgress">) {
    const [context, board, getShape] = [this.#context, this.#board, this.#getShape];
    const { cuts, focus, outlines } = drawScenery(context, board, stop.k, { stops: [stop] });
    const obstacles = [...board.obstacles, ...cuts.boxes, ...outlines.boxes];
    return buildKeyframe(context, { board, obstacles, focus, getShape, ...history }, stop);
  }
}
