/* Decides which messages a stop shows, and where. Each is a dot, with a pill if there is room. */

import { findCutStep, isBlocked } from "../../scene/network.ts";
import { formatMessage, getOutcome, isInFlight, isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Message, Stop } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { coveredArea, findRoom, findSpot, square, type Box, type Size } from "../boxes.ts";
import { isHairpin, lowerCurve, mix, pointAt, type Curve } from "../curves.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";

export const NOTE_HEIGHT = 17;
const MAX_PER_LINK = 3; // the latest of the messages that aren't in focus
const MAX_BACKGROUND_PILLS = 3; // with more messages than this, they are all dots
/** Fractions of a route. */
const PLACES = { blocked: 0.2, waiting: 0.42, ended: 0.6 };

export interface Pose {
  /** The fraction of its route that the message has covered. */
  f: number;
  /** Its pill, which is at or near the fraction `f` of the route. */
  pill?: Box & { f: number };
  /** What became of it, if it had no effect. */
  note: string;
  isInFocus: boolean;
}

export type Keyframe = Map<Message, Pose>;

export interface Scenery {
  board: Board;
  obstacles: Box[];
  focus: Focus;
  /** The ID of a message that the reader has clicked. */
  selected?: number;
  /** The poses whose pills stay where they are, unless that leaves no room for the others. */
  previous?: Keyframe;
  /** Return how far a message has already come, if it has set out. */
  getProgress(m: Message): number | undefined;
  getShape(m: Message): { curve: Curve; pill: Size };
}

/** Return a number from 0 to 1 that differs widely between messages with nearby IDs. */
export const scatter = ({ id }: Message) => (id * 0.618034) % 1;

/** Return where a dot waits, such that the dots on one link don't hide each other. */
export const findWaitingPlace = (m: Message) => mix(0.25, 0.6, scatter(m));

/** Return a pill's box, with room for a note under it. */
export const addNote = <T extends Box>(pill: T, note: string): T =>
  note ? { ...pill, y: pill.y + NOTE_HEIGHT / 2, height: pill.height + NOTE_HEIGHT } : pill;

/** Place the messages of a stop. Those in focus choose first. */
export function buildKeyframe(context: Context, scenery: Scenery, stop: Stop): Keyframe {
  const { run, isFixed, isDetailed } = context;
  const { board, focus, previous, getProgress, getShape } = scenery;
  const { k } = stop;
  const focused = focus.messages.map((id) => run.messages[id]);
  // A story shows only what it names, but then keeps it in view until it arrives.
  const waiting = stop.focus
    ? [...(previous?.keys() ?? [])].filter((m) => isInFlight(m, k))
    : listWaiting(run, k);
  const others = isFixed ? [] : waiting.filter((m) => !focused.includes(m));
  // A counterexample's last picture is about the conflict, and not about what is still in flight.
  const isEnding =
    !isFixed && !isDetailed && !stop.focus && run.conflicts.some(({ violated }) => violated === k);
  const messages = [...focused, ...others]
    .filter((m) => m.from !== m.to) // not a start signal
    .filter((m) => !isEnding || m.end === k);
  const lines = focused.flatMap((m) => (m.from === m.to ? [] : [getShape(m).curve]));
  const bottoms = scenery.obstacles.map(({ y, height }) => y + height / 2 + 5);
  const dockTop = board.table?.dockTop && Math.max(board.table.dockTop, ...bottoms);
  let obstacles: Box[];
  let dockY: number | undefined;

  /** Return a free place for a pill, on its route or else in the dock. */
  function place(m: Message, note: string, ideal: number, mayStray: boolean): Pose["pill"] {
    const { curve, pill } = getShape(m);
    const { width, height } = pill;
    const below = note ? NOTE_HEIGHT : 0;
    if (dockY !== undefined) {
      if (dockY + height + below > board.height) return;
      const y = dockY + height / 2;
      dockY += height + below + 4;
      return { x: board.width / 2, y, width, height, f: ideal };
    }
    const size = { width, height: height + below };
    const avoided = lines.filter((line) => line !== curve);
    const f = isHairpin(curve) ? 0.5 : ideal; // a pill hides the sharp turn
    const spot = findSpot(lowerCurve(curve, below / 2), size, f, obstacles, avoided, board);
    const box = spot.covered && mayStray ? findRoom(spot.box, obstacles, board) : spot.box;
    if (coveredArea(box, obstacles, 3)) return;
    obstacles.push(box, square(pointAt(curve, 1), 8));
    return { x: box.x, y: box.y - below / 2, width, height, f: spot.f };
  }
  function keep(m: Message, note: string) {
    const pill = previous?.get(m)?.pill;
    if (!pill || dockY !== undefined || coveredArea(addNote(pill, note), obstacles)) return;
    obstacles.push(addNote(pill, note));
    return pill;
  }

  const notes = new Map(messages.map((m) => [m, getNote(run, m, k)]));
  const pills = new Map<Message, Pose["pill"]>();
  const getLabel = (m: Message) => `${m.from} ${formatMessage(m)} ${notes.get(m)}`;
  function needsPill(m: Message) {
    if (m.id === scenery.selected) return true;
    if (!focused.includes(m)) return !stop.focus && others.length <= MAX_BACKGROUND_PILLS;
    const copies = focused.filter((other) => getLabel(other) === getLabel(m));
    return isFixed || copies.length <= board.maxCopies || !copies.some((copy) => pills.get(copy));
  }
  function getIdeal(m: Message) {
    if (getOutcome(run, m, k)) return PLACES.ended;
    const f = getProgress(m) ?? PLACES.waiting;
    return notes.get(m) ? PLACES.blocked : clamp(f, PLACES.waiting, PLACES.ended);
  }
  /** Place the pills, and return whether all that are in focus have found room. */
  function placeAll(keepsPrevious: boolean) {
    [obstacles, dockY] = [[...scenery.obstacles], dockTop];
    pills.clear();
    for (const [m, note] of notes) if (keepsPrevious && needsPill(m)) pills.set(m, keep(m, note));
    for (const [m, note] of notes)
      if (!pills.get(m) && needsPill(m)) {
        // Leaving its route is a pill's last resort, unless it names its receiver.
        const mayStray = isFixed || (!keepsPrevious && focused.includes(m));
        pills.set(m, place(m, note, getIdeal(m), mayStray));
      }
    return focused.every((m) => !notes.has(m) || pills.get(m) || !needsPill(m));
  }
  if (!placeAll(true) && !isFixed) placeAll(false);

  const keyframe: Keyframe = new Map();
  for (const [m, note] of notes) {
    const [pill, isInFocus, outcome] = [pills.get(m), focused.includes(m), getOutcome(run, m, k)];
    const home = pill?.f ?? (isInFocus ? getIdeal(m) : findWaitingPlace(m));
    const reached = getProgress(m);
    const isLostAtRandom = outcome === "lost" && findCutStep(run, m) === undefined;
    let f = 1;
    if (!outcome) f = reached ?? clamp(home, 0.1, 0.8);
    else if (isLostAtRandom) f = Math.max(Math.min(home + 0.25, 0.9), reached ?? 0);
    keyframe.set(m, { f, pill, note, isInFocus });
  }
  return keyframe;
}

/** Return the messages that are on their way after step k. */
function listWaiting(run: Run, k: number) {
  const counts = new Map<string, number>();
  const waiting = run.visibleMessages(k, k).filter((m) => isInFlight(m, k) && !getNote(run, m, k));
  return waiting.reverse().filter(({ from, to }) => {
    const link = `${from} ${to}`;
    return counts.set(link, (counts.get(link) ?? 0) + 1).get(link)! <= MAX_PER_LINK;
  });
}

export function getNote(run: Run, m: Message, k: number) {
  const outcome = getOutcome(run, m, k);
  if (outcome) return isStopped(outcome) ? outcome : "";
  const getsThrough = m.fate === "deliver" && isBlocked(run, m, m.end ?? k);
  return isBlocked(run, m, k) && !getsThrough ? "blocked" : "";
}
