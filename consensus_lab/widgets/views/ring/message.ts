/* The two shapes of a message on the ring: a dot, and a pill with its contents. */

import { getOutcome, isStopped } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { findSpot, type Box, type Size } from "../boxes.ts";
import { drawPill } from "../chips.ts";
import { getDirection, lowerCurve, mix, pointAt, type Curve } from "../curves.ts";
import { getDotsClass, hatchPath } from "../glyphs.ts";
import { createRoute, drawNote, messageButton, NOTE_HEIGHT } from "../messages.ts";
import { attrs, circle, g, path, s, setText, updateAttribute, updateAttributes } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Flight } from "./flights.ts";
import { messageCurve, type Ring } from "./layout.ts";

/** A pill travels between two free spots, near these fractions of its route. */
export const PILL_PROGRESS = [0.4, 0.7];
const START_OFFSET = 22; // pixels from the sender, so that a new message is clickable
const LIFTS = [0, 12, -12, 24, -24, 34, -34]; // pixels off its route, for a pill with no room on it
const MAX_COVERED_AREA = 100; // square pixels
const MAX_PILL_WIDTH = 240;
const ROUTE_ENDS = { arrow: "M-7-5 0 0-7 5", bar: "M0-10V10" };

/** Changing an SVGTransform is ten times faster than setting the attribute. */
const getTransform = (el: SVGElement) => (el as SVGGraphicsElement).transform.baseVal[0];

const messageAttributes = (m: Message) =>
  attrs({ "data-m": m.id, "data-slot": m.slot, transform: "translate(0 0)" });

export type Dot = ReturnType<typeof createDot>;

export function createDot({ run }: Context, ring: Ring, m: Message) {
  const { slot, symbol } = m;
  const curve = messageCurve(m, ring);
  const length = Math.hypot(curve[4] - curve[0], curve[5] - curve[1]) || 1;
  const start = Math.min(0.4, START_OFFSET / length);
  const tail = path("tail", "M-5 0H-15", { transform: "rotate(0)" });
  const el = g(
    messageAttributes(m),
    messageButton(run, m),
    circle("halo", 12),
    tail,
    circle("coin", symbol ? 9.5 : 5.5),
    symbol
      ? s("text", attrs({ y: 4.5, "data-symbol": symbol }), symbol)
      : path(`bars${getDotsClass(slot)}`, hatchPath(slot, 2.4, 3, 2)),
  );
  const [position, direction] = [el, tail].map(getTransform);

  function draw({ progress, isLost, opacity = 1 }: Flight, style: string, hasTail: boolean) {
    const f = mix(start, 1, progress);
    const { x, y } = pointAt(curve, f);
    updateAttributes(el, { class: classes("msg dot-message", isLost && "lost", style), opacity });
    position.setTranslate(x, y);
    if (hasTail) direction.setRotate(getDirection(curve, f), 0, 0);
  }
  return { el, draw };
}

export type Pill = ReturnType<typeof createPill>;

/** A brief pill has no name. A message that has ended can't be selected. */
export function createPill(
  context: Context,
  ring: Ring,
  m: Message,
  { isBrief, hasEnded }: { isBrief: boolean; hasEnded: boolean },
) {
  const curve = messageCurve(m, ring);
  const label = isBrief ? "" : m.label;
  const pill = drawPill(context, { ...m, label }, Math.min(MAX_PILL_WIDTH, ring.width));
  const [width, height] = [pill.width + 6, pill.height + 6];
  const halo = s("rect.halo", attrs({ x: -width / 2, y: -height / 2, width, height, rx: 18 }));
  const note = drawNote(pill);
  const route = createRoute(curve, ROUTE_ENDS);
  const button = !hasEnded && messageButton(context.run, m);
  const el = g(messageAttributes(m), button, halo, pill.el, note);
  const position = getTransform(el);

  /** Draw the pill, and add each of the two spots that it travels between to its obstacles. */
  function draw(flight: Flight | undefined, style: string, obstacles: Box[][]) {
    const outcome = hasEnded ? getOutcome(context.run, m) : flight?.isLost ? "lost" : null;
    const stopped = isStopped(outcome) && "stopped";
    const noteHeight = stopped ? NOTE_HEIGHT : 0;
    const [from, to] = obstacles.map((boxes, j) => {
      const ideal = PILL_PROGRESS[outcome === "lost" ? 0 : flight ? j : 1];
      const box = { width: pill.width, height: pill.height + noteHeight, ideal };
      const spot = findRoom(curve, box, boxes, ring);
      boxes.push(spot.box);
      return spot;
    });
    const t = flight?.progress ?? 1;
    const f = mix(from.f, to.f, t);
    const y = pointAt(curve, f).y + mix(from.lift, to.lift, t) - noteHeight / 2;
    position.setTranslate(mix(from.box.x, to.box.x, t), y);
    updateAttribute(el, "class", classes(hasEnded ? "arrived" : "msg", stopped, style));
    updateAttribute(route.el, "class", classes("card-route", stopped));
    setText(note, (stopped && outcome) || "");
    route.draw(f, outcome);
  }
  return { el, route: route.el, isBrief, hasEnded, draw };
}

/** Return a free spot on a curve, or else as little above or below it as possible. */
function findRoom(curve: Curve, box: Size & { ideal: number }, obstacles: Box[], picture: Size) {
  const spots = [];
  for (const lift of LIFTS) {
    const spot = findSpot(lowerCurve(curve, lift), box, obstacles, picture);
    spots.push({ ...spot, lift });
    if (spot.covered <= MAX_COVERED_AREA) break;
  }
  return spots.reduce((a, b) => (b.covered < a.covered ? b : a));
}
