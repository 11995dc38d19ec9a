/*
 * Decides which messages the picture shows while it rests at a stop, and where.
 *
 * The result is a keyframe: a pose for each of those messages. A message is a dot at some fraction
 * of its route. The ones in focus, which the caption is about, also get a pill with their name and
 * contents, and so do the others if there are few. planner.ts asks for a keyframe for each stop,
 * and trips.ts moves the dots from one to the next.
 *
 * There are two focuses here. `setting.focus` is always present, and says what to emphasize.
 * `stop.focus` is present only if an author wrote the stop's caption, so the code tests it to tell
 * whether the stop is narrated. The messages that are shown without being in focus are the
 * "background". In a game, there are none.
 */

import { isBlocked, isLostAtRandom } from "../../scene/network.ts";
import { formatMessage, getOutcome, isInFlight, isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Message, Stop } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import type { Box, Size } from "../boxes.ts";
import { mix, type Curve } from "../curves.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";
import { PillPlacer, type Pill, type PillRequest } from "./pills.ts";

const MAX_PER_LINK = 3; // the latest of the messages that aren't in focus
const MAX_BACKGROUND_PILLS = 3; // With more messages than this out of focus, they are all dots.
const GOLDEN_RATIO = 0.618034;

// Fractions of a route.
const PILL_PLACE = { blocked: 0.2, waiting: 0.42, ended: 0.6, ahead: 0.8 };
const DOT_PLACE = { min: 0.1, max: 0.8 };
const LOSS_PLACE = { pastPill: 0.25, max: 0.9 };

export interface Pose {
  /** How much of its route the message has covered. */
  fraction: number;
  pill?: Pill;
  /** What became of it, if it had no effect. */
  note: string;
  isInFocus: boolean;
}

export type Keyframe = Map<Message, Pose>;

/** The picture to which a keyframe adds messages, and what was shown before. */
export interface Setting {
  board: Board;
  obstacles: Box[];
  focus: Focus;
  /** The ID of a message that the reader has clicked. */
  selected?: number;
  /** The poses whose pills stay where they are, unless that leaves no room for the others. */
  previous?: Keyframe;
  /** Return the fraction of its route that a message has already covered, if that is known. */
  getProgress(message: Message): number | undefined;
  /** Return a message's route and the size of its pill. */
  getShape(message: Message): { curve: Curve; pill: Size };
}

/**
 * Return a number from 0 to 1 that differs widely between messages with nearby IDs: 0.62, 0.24 and
 * 0.85 for 1, 2 and 3. It stands in for a random number, and is the same in every frame.
 */
export const scatter = ({ id }: Message) => (id * GOLDEN_RATIO) % 1;

/** Return where a dot waits, such that the dots on one link don't hide each other. */
export const findWaitingPlace = (message: Message) => mix(0.25, 0.6, scatter(message));

/** Return the word under a message's pill after step k, such as "lost" or "blocked", or "". */
export function getNote(run: Run, message: Message, k: number) {
  const outcome = getOutcome(run, message, k);
  if (outcome) return isStopped(outcome) ? outcome : "";
  // A message may be delivered although its link is down at that step. Calling it blocked would
  // then be wrong.
  const getsThrough = message.fate === "deliver" && isBlocked(run, message, message.end ?? k);
  return isBlocked(run, message, k) && !getsThrough ? "blocked" : "";
}

export const buildKeyframe = (context: Context, setting: Setting, stop: Stop): Keyframe =>
  new KeyframeBuilder(context, setting, stop).build();

class KeyframeBuilder {
  readonly #context: Context;
  readonly #setting: Setting;
  readonly #stop: Stop;
  readonly #focused: Message[];
  readonly #background: Message[];
  /** The note of each message to show. Those in focus are first, and so get the best places. */
  readonly #notes: Map<Message, string>;
  readonly #pills = new Map<Message, Pill>();

  constructor(context: Context, setting: Setting, stop: Stop) {
    const { run } = context;
    this.#context = context;
    this.#setting = setting;
    this.#stop = stop;
    this.#focused = setting.focus.messages.map((id) => run.messages[id]);
    this.#background = this.#listWaiting().filter((message) => !this.#focused.includes(message));
    const shown = this.#listShown();
    this.#notes = new Map(shown.map((message) => [message, getNote(run, message, stop.k)]));
  }

  build(): Keyframe {
    // First leave the previous stop's pills where they are. If a message in focus then finds no
    // room for its pill, start again and let them all move.
    this.#placePills({ keepsPrevious: true });
    const lacksRoom = this.#focused.some(
      (message) => this.#notes.has(message) && this.#lacksPill(message),
    );
    if (lacksRoom && !this.#context.isGame) this.#placePills({ keepsPrevious: false });

    const keyframe: Keyframe = new Map();
    for (const [message, note] of this.#notes)
      keyframe.set(message, {
        fraction: this.#placeDot(message),
        pill: this.#pills.get(message),
        note,
        isInFocus: this.#focused.includes(message),
      });
    return keyframe;
  }

  /** Return the messages in flight that are shown even if they aren't in focus. */
  #listWaiting() {
    const { k, focus: narratedFocus } = this.#stop;
    if (this.#context.isGame) return [];
    // Narration shows only what it names. A message that is in view stays there until it arrives.
    const shownBefore = [...(this.#setting.previous?.keys() ?? [])];
    const kept = shownBefore.filter((message) => isInFlight(message, k));
    if (narratedFocus) return kept;
    const awaited = kept.filter(({ fate }) => fate === "deliver");
    return [...new Set([...listLatestInFlight(this.#context.run, k), ...awaited])];
  }

  #listShown() {
    const { run, isGame, isDetailed } = this.#context;
    const { k, focus: narratedFocus } = this.#stop;
    const messages = [...this.#focused, ...this.#background].filter(travels);
    // A counterexample's last picture is about the conflict, and not about what is still in flight.
    const isConflict = run.conflicts.some(({ violated }) => violated === k);
    if (isConflict && !isGame && !isDetailed && !narratedFocus)
      return messages.filter(({ end }) => end === k);
    return messages;
  }

  /** Place all the pills afresh. With `keepsPrevious`, those already in view hold their places. */
  #placePills({ keepsPrevious }: { keepsPrevious: boolean }) {
    const { board, obstacles, previous, getShape } = this.#setting;
    const routes = this.#focused.filter(travels).map((message) => getShape(message).curve);
    const placer = new PillPlacer(board, obstacles, routes);
    this.#pills.clear();

    if (keepsPrevious) {
      for (const message of this.#notes.keys()) {
        const pill = previous?.get(message)?.pill;
        if (!pill || !this.#lacksPill(message)) continue;
        if (placer.keep(pill, this.#requestPill(message, false))) this.#pills.set(message, pill);
      }
    }
    for (const message of this.#notes.keys()) {
      if (!this.#lacksPill(message)) continue;
      // Leaving its route is a pill's last resort, except in a game, where it names its receiver.
      const mayStray = this.#context.isGame || (!keepsPrevious && this.#focused.includes(message));
      const pill = placer.place(this.#requestPill(message, mayStray));
      if (pill) this.#pills.set(message, pill);
    }
  }

  #requestPill(message: Message, mayStray: boolean): PillRequest {
    const { getShape } = this.#setting;
    const { curve: route, pill: size } = getShape(message);
    // Only these have a whole arrow. In a game, a pill names its receiver, so it can't mislead.
    const hasArrow = (other: Message) =>
      this.#focused.includes(other) || this.#background.length <= MAX_BACKGROUND_PILLS;
    const others = [...this.#notes.keys()].filter(
      (other) => other !== message && !this.#context.isGame,
    );
    const isOnRoute = ({ from, to }: Message) => from === message.from && to === message.to;
    // The arrow of a message that has just ended says what became of it, and of no other.
    const hasEnded = (other: Message) => !isInFlight(other, this.#stop.k);
    return {
      route,
      size,
      note: this.#notes.get(message)!,
      ideal: this.#getIdealPlace(message),
      rivals: others.filter(hasArrow).map((other) => getShape(other).curve),
      isRouteTaken: !this.#focused.includes(message) && others.filter(isOnRoute).some(hasEnded),
      mayStray,
    };
  }

  /** Return whether a message should have a pill, and has none yet. */
  #lacksPill(message: Message) {
    if (this.#pills.has(message)) return false;
    if (message.id === this.#setting.selected) return true;
    // The background gets pills only at a stop without narration, and only if it is small.
    if (!this.#focused.includes(message))
      return !this.#stop.focus && this.#background.length <= MAX_BACKGROUND_PILLS;
    if (this.#context.isGame) return true;
    // One pill is enough for a large broadcast. Its copies are the messages with the same sender,
    // text and note.
    const describe = (copy: Message) =>
      `${copy.from} ${formatMessage(copy)} ${this.#notes.get(copy)}`;
    const copies = this.#focused.filter((other) => describe(other) === describe(message));
    return (
      copies.length <= this.#setting.board.maxCopies ||
      !copies.some((copy) => this.#pills.has(copy))
    );
  }

  /** Return the fraction of its route at which a message's pill, or its bare dot, would be best. */
  #getIdealPlace(message: Message, isDot = false) {
    if (getOutcome(this.#context.run, message, this.#stop.k)) return PILL_PLACE.ended;
    if (this.#notes.get(message)) return PILL_PLACE.blocked;
    // A message leaves room behind it for a later one on the same link. Outside games, the pills'
    // placer keeps those that have pills apart.
    const isBehind = ({ id, from, to }: Message) =>
      id > message.id && from === message.from && to === message.to;
    if (this.#focused.some(isBehind)) {
      if (this.#context.isGame) return PILL_PLACE.ahead;
      if (isDot) return PILL_PLACE.ended;
    }
    const progress = this.#setting.getProgress(message) ?? PILL_PLACE.waiting;
    return clamp(progress, PILL_PLACE.waiting, PILL_PLACE.ended);
  }

  /** Return the fraction of its route at which a message's dot rests. It never moves backward. */
  #placeDot(message: Message) {
    const { run } = this.#context;
    const outcome = getOutcome(run, message, this.#stop.k);
    // The route of a message that is lost on a cut link already ends at the cut.
    if (outcome && !isLostAtRandom(run, message)) return 1;

    // What remains is a message that is still in flight, or that was lost at random. `home` is
    // where it would wait, which is under its pill if it has one. One in flight stays where it was
    // last seen, or else goes there. A lost one ends a little farther on, so that its cross shows.
    const isInFocus = this.#focused.includes(message);
    const fallback = isInFocus ? this.#getIdealPlace(message, true) : findWaitingPlace(message);
    const home = this.#pills.get(message)?.fraction ?? fallback;
    const progress = this.#setting.getProgress(message);
    if (!outcome) return progress ?? clamp(home, DOT_PLACE.min, DOT_PLACE.max);
    return Math.max(Math.min(home + LOSS_PLACE.pastPill, LOSS_PLACE.max), progress ?? 0);
  }
}

/** Return whether a message has a route. One that a node sends to itself isn't drawn. */
export const travels = ({ from, to }: Message) => from !== to;

/** Return the latest few messages on each link that are on their way after step k, latest first. */
function listLatestInFlight(run: Run, k: number) {
  const counts = new Map<string, number>();
  const latest = [];
  for (const message of run.visibleMessages(k, k).reverse()) {
    if (!isInFlight(message, k) || getNote(run, message, k)) continue;
    const link = `${message.from} ${message.to}`;
    const count = counts.get(link) ?? 0;
    if (count < MAX_PER_LINK) latest.push(message);
    counts.set(link, count + 1);
  }
  return latest;
}
