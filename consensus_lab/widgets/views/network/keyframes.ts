/* Decides which messages a step shows, and where. Each is an arrow, with a pill if there is room. */

import { getNarration } from "../../scene/focus.ts";
import { isBlocked } from "../../scene/network.ts";
import { DROP_PROGRESS, formatMessage, getOutcome, isInFlight } from "../../scene/run.ts";
import { isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Message } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { coveredArea, findRoom, findSpot, square, type Box, type Size } from "../boxes.ts";
import { isHairpin, lowerCurve, pointAt, type Curve, type Point } from "../curves.ts";
import type { Frame } from "../view.ts";
import type { Board } from "./board.ts";

export const NOTE_HEIGHT = 17;
const MAX_BACKGROUND_MESSAGES = 24; // the latest of those that aren't in focus
const MAX_BACKGROUND_PILLS = 3; // with more messages than this, they are all bare arrows
const WAITING_PROGRESS = 0.42; // of its route, for a message in flight

export interface Pose {
  /** The fraction of its route that the message has covered. */
  f: number;
  /** How far its pill is from that point, if it has one. */
  shift?: Point;
  box?: Box;
  /** What became of it, if it had no effect. */
  note: string;
  isInFocus: boolean;
}

export type Keyframe = Map<Message, Pose>;

interface Scenery {
  run: Run;
  board: Board;
  obstacles: Box[];
  /** Whether messages are there only to tell the story, and not also to be clicked. */
  isPlain: boolean;
  /** In a fixed picture, the poses that pills keep, unless something now covers them. */
  previous?: Keyframe;
  getShape(m: Message): { curve: Curve; pill: Size };
}

/** Place the messages of step k. Those in focus choose first. */
export function buildKeyframe(scenery: Scenery, frame: Frame, k: number, focus: Focus): Keyframe {
  const { run, board, getShape } = scenery;
  const story = getNarration(frame.stops ?? [], k);
  const focused = focus.messages.map((id) => run.messages[id]);
  // In a story, a second message on a link would be mistaken for the one in focus.
  const isRival = (a: Message, b: Message) =>
    a === b || (!!story && a.from === b.from && a.to === b.to);
  const others = listBackground(run, frame, k).filter(
    (m) => !focused.some((other) => isRival(m, other)),
  );
  // A counterexample's last picture is about the conflict, and not about what is still in flight.
  const isEnding =
    scenery.isPlain && !story && run.violations.some((v) => v.violated === k && v.between.length);
  const messages = [...focused, ...others]
    .filter((m) => m.from !== m.to) // not a start signal
    .filter((m) => !isEnding || m.end === k);
  const obstacles = [...scenery.obstacles];
  const lines = focused.flatMap((m) => (m.from === m.to ? [] : [getShape(m).curve]));
  const bottoms = obstacles.map(({ y, height }) => y + height / 2 + 5);
  let dockY = board.table?.dockTop && Math.max(board.table.dockTop, ...bottoms);

  /** Return a free place for a pill, on its route or else in the dock. */
  function place(m: Message, note: string, ideal: number) {
    const { curve, pill } = getShape(m);
    const below = note ? NOTE_HEIGHT : 0;
    const size = { width: pill.width, height: pill.height + below };
    if (dockY !== undefined) {
      if (dockY + size.height > board.height) return;
      const { x, y } = pointAt(curve, ideal);
      const shift = { x: board.width / 2 - x, y: dockY + pill.height / 2 - y };
      dockY += size.height + 4;
      return { f: ideal, shift };
    }
    const avoided = lines.filter((line) => line !== curve);
    const f = isHairpin(curve) ? 0.5 : ideal; // a pill hides the sharp turn
    const spot = findSpot(lowerCurve(curve, below / 2), size, f, obstacles, avoided, board);
    // A fixed picture's pills name their receivers, so they may stray from their routes.
    const box = spot.covered && scenery.previous ? findRoom(spot.box, obstacles, board) : spot.box;
    if (coveredArea(box, obstacles, 3)) return;
    obstacles.push(box, square(pointAt(curve, 1), 8));
    const shift = { x: spot.shift.x + box.x - spot.box.x, y: spot.shift.y + box.y - spot.box.y };
    return { f: spot.f, shift, box };
  }

  const keyframe: Keyframe = new Map();
  for (const [m, pose] of scenery.previous ?? [])
    if (messages.includes(m) && pose.box && !coveredArea(pose.box, scenery.obstacles)) {
      keyframe.set(m, pose);
      obstacles.push(pose.box);
    }
  const getLabel = (m: Message) => `${m.from} ${formatMessage(m)} ${getNote(run, m, k)}`;
  for (const m of messages.filter((m) => !keyframe.has(m))) {
    const [note, isInFocus] = [getNote(run, m, k), focused.includes(m)];
    const copies = focused.filter((other) => getLabel(other) === getLabel(m));
    const isShared = !frame.focus && copies.length > board.maxCopies;
    const isWanted = isInFocus
      ? !(isShared && copies.some((other) => keyframe.get(other)?.shift))
      : m.id === frame.selected?.msg ||
        (!story && !m.symbol && others.length <= MAX_BACKGROUND_PILLS);
    const ideal = note === "blocked" ? 0.2 : getOutcome(run, m, k) ? 0.6 : WAITING_PROGRESS;
    const f = isInFocus ? ideal : getProgress(run, m, k, story?.current.k);
    keyframe.set(m, { f, ...(isWanted && place(m, note, ideal)), note, isInFocus });
  }
  return keyframe;
}

/** Return the messages to draw besides those in focus. A narrated figure has none at its stops. */
function listBackground(run: Run, { stops = [], focus }: Frame, k: number) {
  const story = getNarration(stops, k);
  const inFlight = run.visibleMessages(k, k).filter((m) => isInFlight(m, k) || m.fate === "drop");
  if (!story)
    return inFlight
      .filter((m) => (m.symbol ? m.fate : !focus && getNote(run, m, k) !== "blocked"))
      .slice(-MAX_BACKGROUND_MESSAGES);
  if (k === story.current.k) return [];
  return inFlight.filter((m) => getOutcome(run, m, story.next.k) === "received");
}

/** Return how far a message has come by step k, at a steady speed. It sets out at step `since` or later. */
function getProgress({ U }: Run, m: Message, k: number, since = 0) {
  if (m.u1 === null) return WAITING_PROGRESS;
  const start = Math.max(m.u0, U[since]);
  const elapsed = clamp((U[k] - start) / (m.u1 - start || 1), 0.08, 1);
  return elapsed * (m.fate === "drop" ? DROP_PROGRESS : 1);
}

function getNote(run: Run, m: Message, k: number) {
  const outcome = getOutcome(run, m, k);
  if (outcome) return isStopped(outcome) ? outcome : "";
  const getsThrough = m.fate === "deliver" && isBlocked(run, m, m.end ?? k);
  return isBlocked(run, m, k) && !getsThrough ? "blocked" : "";
}
