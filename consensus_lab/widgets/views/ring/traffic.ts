/* All the messages on the ring. Those in focus are pills, and the others dots. Votes are filled. */

import { formatMessage, getOutcome, type Run } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { updateMessageButton } from "../messages.ts";
import { g, setChildren, updateAttribute } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import type { Flight } from "./flights.ts";
import type { Ring } from "./layout.ts";
import { createDot, createPill, PILL_PROGRESS, type Dot, type Pill } from "./message.ts";

const MAX_PILLS = 12;
const MAX_DETAILED_DOTS = 48; // with more, dots lose their tails and stripes, and one is a tab stop
const AREA_PER_NAME = 60_000; // square pixels; with less, a broadcast's name is written only once

type Flights = Map<Message, Flight>;

export class Traffic {
  readonly el = g();
  readonly routes = g();
  readonly #context: Context;
  readonly #ring: Ring;
  readonly #voteLabels: Set<string>;
  #dots = new Map<Message, Dot>();
  #pills = new Map<Message, Pill>();

  constructor(context: Context, ring: Ring) {
    this.#context = context;
    this.#ring = ring;
    this.#voteLabels = findVoteLabels(context.run);
  }

  /** Draw the messages in flight and those in focus. Pills avoid the obstacles. */
  draw(frame: Frame, flights: Flights, focus: number[], obstacles: Box[]) {
    const getStyle = (m: Message) =>
      classes(this.#voteLabels.has(m.label) && "vote", m.id === frame.hovered?.msg && "hovered");
    const isBusy = flights.size > MAX_DETAILED_DOTS;

    this.#pills = this.#choosePills(frame, flights, focus);
    const taken = PILL_PROGRESS.map(() => [...obstacles]);
    for (const [m, pill] of this.#pills) {
      pill.draw(flights.get(m), getStyle(m), taken);
      if (!pill.hasEnded) updateMessageButton(pill.el, m, frame);
    }

    const dots = new Map<Message, Dot>();
    for (const [m, flight] of flights) {
      if (this.#pills.has(m)) continue;
      const dot = this.#dots.get(m) ?? createDot(this.#context, this.#ring, m);
      dot.draw(flight, getStyle(m), !isBusy);
      updateMessageButton(dot.el, m, frame, !isBusy || !dots.size);
      dots.set(m, dot);
    }
    this.#dots = dots;

    const pills = sortById(this.#pills);
    const stack = [...sortById(dots), ...pills].map(({ el }) => el);
    const routes = pills.map(({ route }) => route);
    setChildren(this.el, stack);
    setChildren(this.routes, routes);
    updateAttribute(this.el, "class", classes("msgs", isBusy && "many"));
  }

  /** Return the pills in the order in which they choose their spots: the shortest route first. */
  #choosePills(frame: Frame, flights: Flights, focus: number[]) {
    const [{ run }, ring] = [this.#context, this.#ring];
    const k = run.stepAt(frame.u);
    const focused = focus
      .slice(0, MAX_PILLS)
      .map((id) => run.messages[id])
      .filter(({ from, to }) => from !== to); // a start signal has no route
    // A hovered dot stays a dot, since its pill would be placed away from the pointer.
    const selected = run.messages[frame.selected?.msg ?? -1];
    const getLength = ({ from, to }: Message) =>
      Math.hypot(ring.nodes[to].x - ring.nodes[from].x, ring.nodes[to].y - ring.nodes[from].y);
    const messages = [...new Set(flights.has(selected) ? [...focused, selected] : focused)];
    messages.sort((a, b) => getLength(a) - getLength(b));
    const isCrowded = focused.length > (ring.width * ring.height) / AREA_PER_NAME;

    const pills = new Map<Message, Pill>();
    for (const [j, m] of messages.entries()) {
      // The longest route of a broadcast carries its name.
      const hasSibling = messages
        .slice(j + 1)
        .some((other) => other.sent === m.sent && formatMessage(other) === formatMessage(m));
      const isBrief = isCrowded && hasSibling && m.slot !== "none" && m !== selected;
      const hasEnded = !flights.has(m) && getOutcome(run, m, k) !== null;
      const old = this.#pills.get(m);
      const isSame = old?.isBrief === isBrief && old.hasEnded === hasEnded;
      pills.set(m, isSame ? old : createPill(this.#context, ring, m, { isBrief, hasEnded }));
    }
    return pills;
  }
}

const sortById = <Shape>(shapes: Map<Message, Shape>) =>
  [...shapes].sort(([a], [b]) => a.id - b.id).map(([, shape]) => shape);

/** Return the names of the messages that put their sender in a tally. */
function findVoteLabels({ messages, states }: Run) {
  const getVote = (m: Message, k: number) => states[k][m.to].tally?.[m.from];
  const votes = messages.filter((m) => m.end && getVote(m, m.end) !== getVote(m, m.end - 1));
  return new Set(votes.map(({ label }) => label));
}
