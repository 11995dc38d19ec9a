/* Gives each message of a step a free spot on its route, as a pill or as a dot. */

import { isBlocked } from "../../scene/network.ts";
import { formatMessage, getOutcome, isInFlight, type Run } from "../../scene/run.ts";
import type { Focus, Message, Stop } from "../../scene/types.ts";
import { findSpot, square, type Box, type Size, type Spot } from "../boxes.ts";
import { lowerCurve, pointAt, type Curve } from "../curves.ts";
import { NOTE_HEIGHT } from "../messages.ts";
import type { Arrangement } from "./layout.ts";

export const DOT_SIZE = 12;
const MAX_BACKGROUND_MESSAGES = 24; // the latest of those that aren't in focus
const MAX_BACKGROUND_PILLS = 3; // with more messages than this, they all shrink to dots
const MAX_COVERED_AREA = 300; // square pixels, by a pill that could be a dot instead

/** How far along its route a message would like to be, by its note, if not halfway. */
const IDEAL_PROGRESS: Record<string, number> = {
  blocked: 0.1,
  sent: 0.3,
  received: 0.65,
  ignored: 0.65,
  rejected: 0.65,
};

export interface Pose extends Spot {
  note: string;
  isPill: boolean;
  isInFocus: boolean;
}

export type Keyframe = Map<Message, Pose>;

interface Board {
  run: Run;
  arrangement: Arrangement;
  getShape(m: Message): { curve: Curve; pill: Size };
}

/**
 * Place the messages of step k. Those in focus choose first and are pills, except that the copies
 * of a broadcast share one pill when space is short.
 */
export function buildKeyframe(board: Board, stops: Stop[], k: number, focus: Focus): Keyframe {
  const { run, arrangement } = board;
  const focused = focus.messages.map((id) => run.messages[id]);
  const others = run
    .visibleMessages(k, k)
    .filter((m) => isInFlight(m, k) && !focused.includes(m))
    .slice(-MAX_BACKGROUND_MESSAGES);
  // A narrated figure labels only the messages that its captions are about.
  const isNarrated = !!stops[0]?.text;
  const isQuiet = !isNarrated && others.length <= MAX_BACKGROUND_PILLS;
  const isPassing = isNarrated && stops.every((stop) => stop.k !== k);

  const keyframe: Keyframe = new Map();
  const labels = new Set<string>();
  const obstacles: Box[] = [...arrangement.boxes];
  for (const m of [...focused, ...others]) {
    if (m.from === m.to) continue; // a start signal, which would cover its card
    const isInFocus = focused.includes(m);
    const note = describeProgress(run, m, k);
    if (note === "blocked" && !isInFocus) continue; // a partition piles these up

    const { curve, pill } = board.getShape(m);
    const place = ({ width, height }: Size, below: number) => {
      const box = { width, height: height + below, ideal: IDEAL_PROGRESS[note] ?? 0.5 };
      return findSpot(lowerCurve(curve, below / 2), box, obstacles, arrangement);
    };
    const asPill = place(pill, isInFocus ? NOTE_HEIGHT : 0);
    const label = `${m.from} ${formatMessage(m)} ${note}`;
    const isFirst = isInFocus && !labels.has(label) && !isPassing;
    const isPill = isFirst || (asPill.covered < MAX_COVERED_AREA && (isInFocus || isQuiet));
    const spot = isPill ? asPill : place({ width: DOT_SIZE, height: DOT_SIZE }, 0);
    labels.add(label);
    obstacles.push(spot.box, square(pointAt(curve, 1), 8));
    keyframe.set(m, { ...spot, note, isPill, isInFocus });
  }
  return keyframe;
}

function describeProgress(run: Run, m: Message, k: number) {
  const outcome = getOutcome(run, m, k);
  if (outcome) return outcome;
  const getsThrough = m.fate === "deliver" && isBlocked(run, m, m.end ?? k);
  if (isBlocked(run, m, k) && !getsThrough) return "blocked";
  if (m.sent === k) return run.steps[k - 1]?.kind === "duplicate" ? "duplicated" : "sent";
  const isOvertaken = run.steps
    .slice(m.sent, k)
    .some(({ kind, msg }) => kind === "deliver" && run.messages[msg].sent > m.sent);
  return isOvertaken ? "delayed" : "in flight";
}
