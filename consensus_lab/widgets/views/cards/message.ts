/* A message between two cards, which moves from its pose in one keyframe to that in the next. */

import { getOutcome, isStopped } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { coveredArea, type Box } from "../boxes.ts";
import { drawPill } from "../chips.ts";
import { mix, pointAt, type Curve } from "../curves.ts";
import { createRoute, drawNote, messageButton, updateMessageButton } from "../messages.ts";
import { attrs, circle, g, move, s, setText, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { DOT_SIZE, type Pose } from "./keyframes.ts";
import { MAX_PILL_WIDTH } from "./routes.ts";

const HANDOVER = 0.25; // the part of a step after which old pills are gone and new ones appear
const MAX_COVERED_SHARE = 0.15; // of a moving pill; with more, it passes as a dot
const ROUTE_ENDS = { arrow: "M-8 -5.5L0 0L-8 5.5", bar: "M0 -12V12" };

/** A fraction `t` of the way from step k to the next. Without a pose `to`, the message leaves. */
interface Transition {
  k: number;
  t: number;
  from: Pose;
  to?: Pose;
}

export type CardMessage = ReturnType<typeof createMessage>;

export function createMessage(context: Context, m: Message, curve: Curve, pictureWidth: number) {
  const pill = drawPill(context, m, Math.min(MAX_PILL_WIDTH, pictureWidth - 16));
  const note = drawNote(pill);
  const route = createRoute(curve, ROUTE_ENDS);
  const el = g(
    messageButton(context.run, m),
    attrs({ "data-m": m.id, "data-slot": m.slot }),
    s("g.as-pill", pill.el, note),
    s("g.as-dot", circle("hit", 14), circle("speck", DOT_SIZE / 2 - 1)),
  );

  /** Draw the message, and add it to the obstacles if it is a pill. */
  function draw(frame: Frame, { k, t, from, to: next }: Transition, obstacles: Box[]) {
    // A message that the next step delivers out of focus travels to its receiver as a dot.
    const isDue = m.end === k + 1 && m.fate === "deliver";
    const arrival = { ...from, f: 1, shift: { x: 0, y: 0 }, isPill: false, note: "" };
    const to = next ?? (isDue ? arrival : from);
    const isFading = to === from;
    const look = t > HANDOVER ? to : from;

    const f = mix(from.f, to.f, t);
    const { x, y } = pointAt(curve, f);
    const { width, height } = pill;
    const margin = width / 2 + 4;
    const box = {
      x: clamp(x + mix(from.shift.x, to.shift.x, t), margin, pictureWidth - margin),
      y: y + mix(from.shift.y, to.shift.y, t),
      width,
      height,
    };
    const isHovered = m.id === frame.hovered?.msg;
    const isPointedAt = isHovered || m.id === frame.selected?.msg;
    const isSqueezed =
      t > 0.05 && t < 0.95 && coveredArea(box, obstacles) > MAX_COVERED_SHARE * width * height;
    const isPill = isPointedAt || (look.isPill && !isSqueezed && !(isFading && t > HANDOVER));
    if (isPill) obstacles.push(box);
    if (!look.isPill) move(el, x + look.shift.x, y + look.shift.y);
    else move(el, isPill ? box.x : x, isPill ? box.y : y);

    const outcome = getOutcome(context.run, m, k);
    const style = classes(
      look.isInFocus || isPointedAt ? "focus" : "recedes",
      !isPill && "small",
      isStopped(outcome) && "stopped",
      isHovered && "hovered",
    );
    const opacity = isFading ? Math.max(0, 1 - t / HANDOVER).toFixed(2) : 1;
    updateAttributes(el, { class: `msg ${style}`, opacity });
    updateAttributes(route.el, { class: `card-route ${style}`, opacity });
    updateMessageButton(el, m, frame);
    setText(note, from.isInFocus && (t < 0.05 || to.note === from.note) ? from.note : "");
    route.draw(f, outcome);
  }

  return { el, route: route.el, curve, pill, draw };
}
