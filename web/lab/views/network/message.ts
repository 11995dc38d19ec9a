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
import { countPillLines, drawPill } from "../chips.ts";
import { curveToPath, getDirection, mix, pointAt, sliceCurve, type Curve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import {
  attrs,
  circle,
  g,
  move,
  path,
  setChildren,
  setText,
  svg,
  translate,
  updateAttributes,
} from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import type { Board, PillText } from "./board.ts";
import { getOpacity, getPillState, isInFocusAt } from "./fades.ts";
import { getNote } from "./keyframes.ts";
import type { PillSize } from "./pills.ts";
import { getProgress, type Leg, type Trip } from "./trips.ts";
import { abbreviate, isRaftMessage } from "./raft_labels.ts";

const TRAIL = 0.14; // of a route, behind a dot
const DOT_RADIUS = { prominent: 7.5, other: 5 };
const MIN_PILL_SCALE = 0.6; // A pill grows from this as it fades in.

export type MessageShape = ReturnType<typeof createMessage>;

export function createMessage(context: Context, board: Board, message: Message, curve: Curve) {
  const { run } = context;
  const { id, slot, symbol } = message;
  const text = getPillText(context, message, board.isCramped, !!board.table?.dockTop);
  const whole = drawPill(context, text, board.maxPillWidth);
  const isTall = countPillLines(context.ruler, text, board.maxPillWidth) > 1;
  const briefText = { label: message.label, content: [{ word: "…" }] };
  const brief = isTall ? drawPill(context, briefText, board.maxPillWidth) : undefined;
  const note = svg("text.pill-note");
  const label = svg("g.as-pill", whole.el, note);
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
      outcome === "idle" && "idle",
      id === frame.hovered?.msg && "hovered",
    );

    const { x, y } = hasPill ? pose!.pill! : pointAt(curve, fraction);
    move(el, x, y);
    const pill = brief && pose?.pill?.height === brief.height ? brief : whole;
    setChildren(label, [pill.el, note]);
    updateAttributes(note, { y: pill.height / 2 + 13 });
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

  const pill: PillSize = { width: whole.width, height: whole.height, brief };
  return { el, route: arrow.el, curve, pill, draw };
}

/** Return the number of lines in the tallest pill of a run. */
export const countMostPillLines = (context: Context, maxWidth: number, isDocked = false) =>
  context.run.messages.reduce(
    (most, message) =>
      Math.max(
        most,
        countPillLines(context.ruler, getPillText(context, message, false, isDocked), maxWidth),
      ),
    1,
  );

function getPillText(
  context: Context,
  message: Message,
  isCramped: boolean | undefined,
  isDocked: boolean,
): PillText {
  const { run, timing, isGame, isDetailed } = context;
  const isAbbreviated = isCramped || (isRaftMessage(message) && !isDetailed);
  const { label, content } = isAbbreviated ? abbreviate(message, timing.stops) : message;
  const append = (word: string) => ({ label, content: [...content, { word }] });
  // In a game, a pill may be far from its route. In a dock it is, and only a caption can say whose.
  if (isGame && !isAbbreviated) return append(`→ ${run.names[message.to]}`);
  if (isDocked && context.isUnnarrated)
    return append(`${run.names[message.from]} → ${run.names[message.to]}`);
  return { label, content };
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
