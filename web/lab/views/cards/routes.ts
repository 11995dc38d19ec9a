/* Plans the curves between cards. */

import { chipsText } from "../../scene/chips.ts";
import type { Run } from "../../scene/run.ts";
import { clamp } from "../../shared/values.ts";
import { cheapest, coveredArea, overlapArea, square, type Box } from "../boxes.ts";
import { isHairpin, offsetCurve, pointAt, sliceCurve, type Curve } from "../curves.ts";
import type { Router } from "../network/board.ts";
import type { Arrangement } from "./cards.ts";

export const MAX_PILL_WIDTH = 420;
const BENDS = Array.from({ length: 23 }, (_, i) => 30 * (i - 11)); // pixels
const SAMPLES = Array.from({ length: 96 }, (_, i) => i / 96); // fractions of a curve
const LANE_OFFSET = { min: 13, max: 21 }; // from the middle of a link, in pixels
const ANCHOR_INSET = 34; // from the side of a card
const MIN_LENGTH = { level: 140, other: 60 };
const TAG_ROOM = 7; // over a card

/**
 * Plan a route for every link. Like a road, it has a lane for each direction, and it is straight
 * unless it must bend to avoid other cards or to have room for a pill.
 */
export function planRoutes(run: Run, arrangement: Arrangement): Router {
  const { boxes, width } = arrangement;
  const pillWidths = boxes.map(() => boxes.map(() => 40)); // estimates, by sender and receiver
  for (const { from, to, label, content } of run.messages) {
    const estimate = 40 + 8.5 * `${label} ${chipsText(content)}`.length;
    pillWidths[from][to] = clamp(estimate, pillWidths[from][to], Math.min(MAX_PILL_WIDTH, width));
  }
  const routes = boxes.map((): Curve[] => []);
  for (const i of boxes.keys())
    for (let j = i; j < boxes.length; j++) {
      const candidates = BENDS.map((bend) => {
        const there = tryLane(arrangement, boxes[i], boxes[j], bend, pillWidths[i][j]);
        const back = tryLane(arrangement, boxes[j], boxes[i], -bend, pillWidths[j][i]);
        return { there, back, cost: there.cost + back.cost + Math.abs(bend) };
      });
      const { there, back } = cheapest(candidates);
      [routes[i][j], routes[j][i]] = [there.curve, back.curve];
    }
  return (from, to) => routes[from][to];
}

/** Return where on a card a link starts: the middle if it leads down, and else the side that it leads to. */
function getAnchor({ x, y, width, height }: Box, other: Box) {
  const reach = other.y > y + height ? 0 : Math.max(width / 2 - ANCHOR_INSET, 0);
  return { x: clamp(other.x, x - reach, x + reach), y };
}

/** Return the lane for one direction of a link, between cards of at least some height. */
function getLane(link: Curve, height: number) {
  // The lanes of a hairpin are side by side, since an inner one would be too short.
  const side = Math.sign(link[0] - link[4]);
  if (isHairpin(link)) return link.map((value, i) => (i % 2 ? value : value + 9 * side));
  // Level lanes are far enough apart for a pill on each.
  const room = Math.abs(link[5] - link[1]) < height ? height / 2 - 8 : 0;
  return offsetCurve(link, clamp(room, LANE_OFFSET.min, LANE_OFFSET.max));
}

function tryLane(arrangement: Arrangement, a: Box, b: Box, bend: number, pillWidth: number) {
  const { boxes, width, height } = arrangement;
  const [p, q] = [getAnchor(a, b), getAnchor(b, a)];
  const ratio = bend / (Math.hypot(q.x - p.x, q.y - p.y) || 1);
  const [x, y] = [(p.x + q.x) / 2 + (q.y - p.y) * ratio, (p.y + q.y) / 2 - (q.x - p.x) * ratio];
  const whole = getLane([p.x, p.y, x, y, q.x, q.y], Math.min(a.height, b.height));
  const target = { ...b, y: b.y - TAG_ROOM / 2, height: b.height + TAG_ROOM };
  const outside = SAMPLES.map((f) => ({ f, point: square(pointAt(whole, f)) })).filter(
    ({ point }) => !overlapArea(point, a, 4) && !overlapArea(point, target, 7),
  );
  if (!outside.length) return { curve: whole, cost: Infinity };

  const curve = sliceCurve(whole, outside[0].f, outside.at(-1)!.f);
  const bounds = { x: width / 2, y: height / 2, width: width - 32, height: height - 16 };
  const others = boxes.filter((box) => box !== a && box !== b);
  const blocked = outside.filter(
    ({ point }) => !overlapArea(point, bounds) || coveredArea(point, others, 10),
  );
  const middle = pointAt(curve, 0.5);
  const length =
    Math.hypot(middle.x - curve[0], middle.y - curve[1]) +
    Math.hypot(middle.x - curve[4], middle.y - curve[5]);
  const pillX = clamp(middle.x, pillWidth / 2, width - pillWidth / 2);
  const pill = { x: pillX, y: middle.y, width: pillWidth, height: 48 };
  const minLength = Math.abs(a.y - b.y) < a.height ? MIN_LENGTH.level : MIN_LENGTH.other;
  const cost =
    40 * blocked.length + 0.06 * coveredArea(pill, boxes) + 3 * Math.max(0, minLength - length);
  return { curve, cost };
}
