/*
 * Draws one message of the network view: a dot that travels along an arrow, and a pill that rests
 * on the arrow and names it.
 *
 * The elements are created once, and each frame only updates their attributes. trips.ts says where
 * the dot is, and fades.ts what is visible.
 */

import { formatMessage, getOutcome, isStopped, type Outcome } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { drawPill } from "../chips.ts";
import { curveToPath, getDirection, mix, pointAt, sliceCurve, type Curve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, circle, g, move, path, setText, svg, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import type { Board, PillText } from "./board.ts";
import { getOpacity, getPillState, isInFocusAt } from "./fades.ts";
import { getNote } from "./keyframes.ts";
import { getProgress, type Leg, type Trip } from "./trips.ts";
import { abbreviate, isRaftMessage } from "./raft_labels.ts";

const TRAIL = 0.14; // of a route, behind a dot
const DOT_RADIUS = { prominent: 7.5, other: 5 };
const MIN_PILL_SCALE = 0.6; // A pill grows from this as it fades in.

export type MessageShape = ReturnType<typeof createMessage>;

export function createMessage(context: Context, board: Board, message: Message, curve: Curve) {
  const { run } = context;
  const { id, slot, symbol } = message;
  const pill = drawPill(context, getPillText(context, board, message), board.maxPillWidth);
  const note = svg("text.pill-note", attrs({ y: pill.height / 2 + 13 }));
  const label = svg("g.as-pill", pill.el, note);
  const arrow = createArrow(curve, message);
  const link = `${run.names[message.from]} to ${run.names[message.to]}`;
  // The part that the reader can click, which is at the pill or else at the dot.
  const el = g(
    attrs({
      role: "button",
      "aria-label": `Message ${formatMessage(message)}, ${link}`,
      "data-m": id,
    }),
    label,
    svg(
      "g.as-dot",
      attrs({ "data-slot": slot }),
      circle("hit", 13),
      symbol && circle("coin", 9),
      symbol && svg("text", attrs({ y: 4.5, "data-symbol": symbol }), symbol),
    ),
  );

  /** Draw the message in a frame, which is during step k. */
  function draw(frame: Frame, k: number, leg: Leg, trip: Trip) {
    const { u } = frame;
    const fraction = getProgress(trip, u);
    const { pose, visibility } = getPillState(leg, message, trip, u);
    const hasPill = visibility > 0;
    const isInFocus = isInFocusAt(leg, message, u);
    const outcome = getOutcome(run, message, k);
    const opacity = getOpacity(leg, message, trip, u).toFixed(2);
    const stateClasses = classes(
      isInFocus && "focus",
      !hasPill && "bare",
      isStopped(outcome) && "stopped",
      id === frame.hovered?.msg && "hovered",
    );

    const { x, y } = hasPill ? pose!.pill! : pointAt(curve, fraction);
    move(el, x, y);
    updateAttributes(el, {
      class: `msg ${stateClasses}`,
      opacity,
      "aria-pressed": frame.selected?.msg === id,
      tabindex: frame.isPlaying ? -1 : 0,
    });
    updateAttributes(label, {
      opacity: visibility.toFixed(2),
      transform: `scale(${mix(MIN_PILL_SCALE, 1, visibility).toFixed(2)})`,
    });
    // The pose has the note for a stop, which may still be ahead. Show it only once it is true, so
    // that a message isn't labeled "lost" before it is.
    setText(note, pose?.note && pose.note === getNote(run, message, k) ? pose.note : "");
    updateAttributes(arrow.el, { class: `route ${stateClasses}`, opacity });
    arrow.draw(fraction, outcome, isInFocus || hasPill);
  }

  return { el, route: arrow.el, curve, pill, draw };
}

function getPillText(
  { run, timing, isGame, isDetailed }: Context,
  board: Board,
  message: Message,
): PillText {
  if (board.isCramped || (isRaftMessage(message) && !isDetailed))
    return abbreviate(message, timing.stops);
  if (!isGame) return message;
  // In a game, a pill may be far from its route, so it names its receiver.
  const receiver = { word: `→ ${run.names[message.to]}` };
  return { label: message.label, content: [...message.content, receiver] };
}

/** Create a message's arrow: solid where it has been, and dotted where it is going. */
function createArrow(curve: Curve, { slot, symbol }: Message) {
  const track = path("track");
  const ahead = path("ahead");
  const behind = path("behind");
  const end = path("end");
  const dot = circle("dot");

  /**
   * Show the message at a fraction of the way. Unless it is prominent, it has only a short trail.
   */
  function draw(fraction: number, outcome: Outcome | null, isProminent: boolean) {
    // The arrow is solid from `tail` to `fraction`, and dotted from there to `tip`. A prominent
    // message is one that is in focus or has a pill. Any other has its whole route as a `track`.
    const tail = isProminent ? 0 : Math.max(0, fraction - TRAIL);
    const tip = isProminent && !outcome ? 1 : fraction;
    updateAttributes(track, { d: isProminent ? "" : curveToPath(curve) });
    updateAttributes(behind, { d: curveToPath(sliceCurve(curve, tail, fraction)) });
    updateAttributes(ahead, {
      d: tip > fraction ? curveToPath(sliceCurve(curve, fraction, tip)) : "",
    });

    const tipPoint = pointAt(curve, tip);
    updateAttributes(end, {
      d: isProminent || outcome ? getTipPath(outcome) : "",
      transform: `${translate(tipPoint.x, tipPoint.y)}rotate(${getDirection(curve, tip)})`,
    });

    const dotPoint = pointAt(curve, fraction);
    const radius = isProminent ? DOT_RADIUS.prominent : DOT_RADIUS.other;
    updateAttributes(dot, {
      r: outcome || symbol ? 0 : radius,
      transform: translate(dotPoint.x, dotPoint.y),
    });
  }
  return { el: g(attrs({ "data-slot": slot }), track, ahead, behind, end, dot), draw };
}

/** Return the path data of a cross, a bar or an arrowhead. */
function getTipPath(outcome: Outcome | null) {
  if (outcome === "lost") return crossPath(5);
  if (isStopped(outcome)) return "M0 -11V11";
  return "M-8 -5.5L0 0L-8 5.5";
}
