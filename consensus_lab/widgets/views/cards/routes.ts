/* Plans the curves between cards. */

import { chipsText } from "../../scene/chips.ts";
import type { Run } from "../../scene/run.ts";
import { clamp } from "../../shared/values.ts";
import { cheapest, coveredArea, overlapArea, square } from "../boxes.ts";
import { pointAt, sliceCurve, type Curve } from "../curves.ts";
import type { Router } from "../network/board.ts";
import { NARROW_WIDTH } from "../view.ts";
import type { Arrangement } from "./cards.ts";

export const MAX_PILL_WIDTH = 420;
const BENDS = Array.from({ length: 23 }, (_, i) => 30 * (i - 11)); // pixels
const SAMPLES = Array.from({ length: 48 }, (_, i) => i / 48); // fractions of a curve
const IDEAL_LENGTH = 190;

interface Link {
  from: number;
  to: number;
  /** The estimated width of its widest pill. */
  pillWidth: number;
}

/**
 * Plan a route for every link. A route bends as much as it must to avoid other cards and to have
 * room for a pill, and differs from the way back.
 */
export function planRoutes(run: Run, arrangement: Arrangement): Router {
  const separation = arrangement.width < NARROW_WIDTH ? 45 : 90; // between the bends of the two ways
  const routes = new Map<string, { curve: Curve; bend: number }>();
  for (const link of listLinks(run, Math.min(MAX_PILL_WIDTH, arrangement.width))) {
    const back = routes.get(`${link.to} ${link.from}`);
    const candidates = BENDS.map((bend) => {
      const { curve, cost } = tryBend(arrangement, link, bend);
      const closeness = back ? Math.max(0, separation - Math.abs(back.bend + bend)) : 0;
      return { curve, bend, cost: cost + 3 * closeness };
    });
    routes.set(`${link.from} ${link.to}`, cheapest(candidates));
  }
  return (from, to) => routes.get(`${from} ${to}`)!.curve;
}

/** Return every link, starting with those that carry messages, in order of first use. */
function listLinks({ messages, names }: Run, maxPillWidth: number) {
  const links = new Map<string, Link>();
  function add(from: number, to: number, text: string) {
    const widest = links.get(`${from} ${to}`)?.pillWidth ?? 0;
    const pillWidth = clamp(40 + 8.5 * text.length, widest, maxPillWidth);
    links.set(`${from} ${to}`, { from, to, pillWidth });
  }
  for (const m of messages) add(m.from, m.to, `${m.label} ${chipsText(m.content)}`);
  for (const from of names.keys()) for (const to of names.keys()) add(from, to, "");
  return links.values();
}

function tryBend({ boxes, width, height }: Arrangement, link: Link, bend: number) {
  const [a, b] = [boxes[link.from], boxes[link.to]];
  const ratio = bend / (Math.hypot(b.x - a.x, b.y - a.y) || 1);
  const [x, y] = [(a.x + b.x) / 2 + (b.y - a.y) * ratio, (a.y + b.y) / 2 - (b.x - a.x) * ratio];
  const whole = [a.x, a.y, x, y, b.x, b.y];
  const outside = SAMPLES.map((f) => ({ f, point: square(pointAt(whole, f)) })).filter(
    ({ point }) => !overlapArea(point, a, 2) && !overlapArea(point, b, 5),
  );
  if (!outside.length) return { curve: whole, cost: Infinity };

  const curve = sliceCurve(whole, outside[0].f, outside.at(-1)!.f);
  const bounds = { x: width / 2, y: height / 2, width: width - 16, height: height - 16 };
  const others = boxes.filter((box) => box !== a && box !== b);
  const blocked = outside.filter(
    ({ point }) => !overlapArea(point, bounds) || coveredArea(point, others, 10),
  );
  const middle = pointAt(curve, 0.5);
  const length =
    Math.hypot(middle.x - curve[0], middle.y - curve[1]) +
    Math.hypot(middle.x - curve[4], middle.y - curve[5]);
  const pillX = clamp(middle.x, link.pillWidth / 2, width - link.pillWidth / 2);
  const pill = { x: pillX, y: middle.y, width: link.pillWidth, height: 48 };
  const cost =
    60 * blocked.length +
    0.06 * coveredArea(pill, boxes) +
    Math.max(0, IDEAL_LENGTH - length) +
    0.2 * Math.abs(bend) -
    0.3 * Math.abs(middle.x - bounds.x); // leave the middle for other routes
  return { curve, cost };
}
