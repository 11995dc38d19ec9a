/* A message: a dot that travels along its route, and a pill that rests on the route and names it. */

import { formatMessage, getOutcome, isStopped, type Outcome } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, classes, ramp } from "../../shared/values.ts";
import { coveredArea } from "../boxes.ts";
import { drawPill } from "../chips.ts";
import { curveToPath, getDirection, mix, pointAt, sliceCurve, type Curve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, circle, g, move, path, s, setText, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import type { Board } from "./board.ts";
import { addNote, getNote } from "./keyframes.ts";
import { endsIn, getPassingTime, getProgress, type Leg, type Trip } from "./trips.ts";

const FADE = 0.25; // seconds
const TRAIL = 0.14; // of a route, behind a dot
const TIPS = { arrow: "M-8 -5.5L0 0L-8 5.5", bar: "M0 -11V11", cross: crossPath(5) };

const getFade = ({ a, b }: Leg) => Math.min(FADE, (b.u - a.u) / 2);

/** Return how visible a message is at time u, from 0 to 1. It shows when it leaves its sender. */
export function getOpacity(leg: Leg, m: Message, trip: Trip, u: number) {
  const [{ a, b, from, to }, fade] = [leg, getFade(leg)];
  const entry = Math.max(trip.start, a.u);
  const exit = Math.min(endsIn(leg, m) ? trip.end : a.u, b.u - fade);
  const shown = from.has(m) ? 1 : ramp(u, entry, Math.min(entry + fade / (trip.f0 ? 1 : 4), b.u));
  return to.has(m) ? shown : shown * (1 - ramp(u, exit, exit + fade));
}

/**
 * Return the pose whose pill to show at time u, and how much of it. A pill never moves, and the old
 * ones make way before the new ones appear, so no two ever overlap.
 */
function getPill(leg: Leg, m: Message, trip: Trip, u: number) {
  const [{ a, b }, fade] = [leg, getFade(leg)];
  const [from, to] = [leg.from.get(m), leg.to.get(m)];
  if (from?.pill && from.pill.x === to?.pill?.x && from.pill.y === to.pill.y)
    return { pose: u < trip.end && to.note ? from : to, share: 1 };
  if (to?.pill && u >= a.u + fade) {
    // It grows as its dot comes to rest there, or else in the dot's wake, so as not to hide it.
    const time = trip.isWaiting ? trip.end - fade : getPassingTime(trip, to.pill.f);
    const entry = clamp(time, a.u + fade, b.u - fade);
    return { pose: to, share: ramp(u, entry, entry + fade) };
  }
  if (!from?.pill) return { share: 0 };
  const later = [...leg.to.values()].flatMap(({ pill, note }) => (pill ? addNote(pill, note) : []));
  const stays = !to && !coveredArea(addNote(from.pill, from.note), later);
  return { pose: from, share: stays ? 1 : 1 - ramp(u, a.u, a.u + fade) };
}

export type MessageShape = ReturnType<typeof createMessage>;

export function createMessage(context: Context, board: Board, m: Message, curve: Curve) {
  const { run } = context;
  const link = `${run.names[m.from]} to ${run.names[m.to]}`;
  const content = context.isFixed ? [...m.content, { word: `→ ${run.names[m.to]}` }] : m.content;
  const pill = drawPill(context, board.abbreviate?.(m) ?? { ...m, content }, board.maxPillWidth);
  const note = s("text.pill-note", attrs({ y: pill.height / 2 + 13 }));
  const label = s("g.as-pill", pill.el, note);
  const route = createRoute(curve, m);
  const el = g(
    attrs({ role: "button", "aria-label": `Message ${formatMessage(m)}, ${link}`, "data-m": m.id }),
    label,
    s(
      "g.as-dot",
      attrs({ "data-slot": m.slot }),
      circle("hit", 13),
      m.symbol && circle("coin", 9),
      m.symbol && s("text", attrs({ y: 4.5, "data-symbol": m.symbol }), m.symbol),
    ),
  );

  /** Draw the message during step k. */
  function draw(frame: Frame, k: number, leg: Leg, trip: Trip) {
    const { u } = frame;
    const f = getProgress(trip, u);
    const { pose, share } = getPill(leg, m, trip, u);
    const isPill = share > 0;
    const { x, y } = isPill ? pose!.pill! : pointAt(curve, f);
    const [from, to] = [leg.from.get(m), leg.to.get(m)];
    const isInFocus = (u < leg.a.u + getFade(leg) ? (from ?? to) : (to ?? from))?.isInFocus;
    const outcome = getOutcome(run, m, k);
    const style = classes(
      isInFocus && "focus",
      !isPill && "bare",
      isStopped(outcome) && "stopped",
      m.id === frame.hovered?.msg && "hovered",
    );
    const opacity = getOpacity(leg, m, trip, u).toFixed(2);
    move(el, x, y);
    updateAttributes(label, {
      opacity: share.toFixed(2),
      transform: `scale(${mix(0.6, 1, share).toFixed(2)})`,
    });
    updateAttributes(route.el, { class: `route ${style}`, opacity });
    updateAttributes(el, {
      class: `msg ${style}`,
      opacity,
      "aria-pressed": frame.selected?.msg === m.id,
      tabindex: frame.isPlaying ? -1 : 0,
    });
    setText(note, pose?.note && pose.note === getNote(run, m, k) ? pose.note : "");
    route.draw(f, outcome, isInFocus || isPill);
  }

  return { el, route: route.el, curve, pill, draw };
}

/** Create a message's arrow: solid where it has been, and dotted where it is going. */
function createRoute(curve: Curve, m: Message) {
  const [track, ahead, behind, end] = ["track", "ahead", "behind", "end"].map((name) => path(name));
  const dot = circle("dot");

  /** Show the message at the fraction f of the way. Unless `isWhole`, it has only a short trail. */
  function draw(f: number, outcome: Outcome | null, isWhole: boolean) {
    const tip = isWhole && !outcome ? 1 : f;
    const [here, there] = [f, tip].map((f) => pointAt(curve, f));
    const mark = outcome === "lost" ? TIPS.cross : isStopped(outcome) ? TIPS.bar : TIPS.arrow;
    const start = isWhole ? 0 : Math.max(0, f - TRAIL);
    updateAttributes(track, { d: isWhole ? "" : curveToPath(curve) });
    updateAttributes(behind, { d: curveToPath(sliceCurve(curve, start, f)) });
    updateAttributes(ahead, { d: tip > f ? curveToPath(sliceCurve(curve, f, tip)) : "" });
    updateAttributes(end, {
      d: isWhole || outcome ? mark : "",
      transform: `${translate(there.x, there.y)}rotate(${getDirection(curve, tip)})`,
    });
    updateAttributes(dot, {
      r: outcome || m.symbol ? 0 : isWhole ? 7.5 : 5,
      transform: translate(here.x, here.y),
    });
  }
  return { el: g(attrs({ "data-slot": m.slot }), track, ahead, behind, end, dot), draw };
}
