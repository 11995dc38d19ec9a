/*
 * Plans the curves along which messages travel between cards.
 *
 * A link between two cards is like a road, with a lane for each direction. Each link is tried with
 * several bends, and gets the one that costs least: it is straight unless it must bend to avoid
 * other cards or to have room for a pill, which is a message's label. All lengths are in pixels.
 */

import { chipsText } from "../../scene/chips.ts";
import type { Message } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { cheapest, coveredArea, overlapArea, square, type Box, type Size } from "../boxes.ts";
import {
  getDistance,
  isHairpin,
  offsetCurve,
  pointAt,
  shiftCurve,
  sliceCurve,
  type Curve,
} from "../curves.ts";
import type { Router } from "../network/board.ts";

export const MAX_PILL_WIDTH = 420;
const PILL_ESTIMATE = { emptyWidth: 40, characterWidth: 8.5, height: 48 };
/** How far a link's control point is from the straight line: -330, -300, ..., 330. */
const BENDS = Array.from({ length: 23 }, (_, i) => 30 * (i - 11));
const FRACTIONS = Array.from({ length: 96 }, (_, i) => i / 96); // at which a lane is tested
const LANE_OFFSET = { min: 13, max: 21, hairpin: 9 }; // from the middle of a link
const ANCHOR_INSET = 34; // from the side of a card
const MIN_LENGTH = { level: 140, other: 60 };
const TAG_ROOM = 7; // over a card
/** How far a lane stays from each kind of card. */
const CLEARANCE = { sender: 4, receiver: 7, other: 10 };
/** What a lane costs. A pixel of bend costs 1. */
const COST = { blockedPoint: 40, pillOverlap: 0.06, missingLength: 3 };

/** The room for routes, and the cards in it. */
interface Area extends Size {
  boxes: Box[];
}

/** Plan a route for every link, with room for the pills of some messages. */
export function planRoutes(messages: Message[], area: Area): Router {
  const { boxes } = area;
  const pillWidths = estimatePillWidths(messages, area);
  const routes = boxes.map((): Curve[] => []);
  for (const i of boxes.keys())
    for (let j = i; j < boxes.length; j++) {
      const candidates = BENDS.map((bend) => {
        const there = tryLane(area, boxes[i], boxes[j], bend, pillWidths[i][j]);
        // A bend is to the left of the direction of travel, so the way back negates it to follow
        // the same link.
        const back = tryLane(area, boxes[j], boxes[i], -bend, pillWidths[j][i]);
        return { there, back, cost: there.cost + back.cost + Math.abs(bend) };
      });
      const { there, back } = cheapest(candidates);
      routes[i][j] = there.curve;
      routes[j][i] = back.curve;
    }
  return (from, to) => routes[from][to];
}

/** Return the width of the widest pill on each lane, by sender and then by receiver. */
function estimatePillWidths(messages: Message[], { boxes, width }: Area) {
  const { emptyWidth, characterWidth } = PILL_ESTIMATE;
  const widths = boxes.map(() => boxes.map(() => emptyWidth));
  for (const { from, to, label, content } of messages) {
    const estimate = emptyWidth + characterWidth * `${label} ${chipsText(content)}`.length;
    widths[from][to] = clamp(estimate, widths[from][to], Math.min(MAX_PILL_WIDTH, width));
  }
  return widths;
}

/**
 * Return the visible part of a lane with this bend, and its cost. A lane starts and ends inside its
 * two cards, so it is sampled at `FRACTIONS` to find the part between them.
 */
function tryLane(area: Area, sender: Box, receiver: Box, bend: number, pillWidth: number) {
  const { boxes, width, height } = area;
  const link = bendLink(sender, receiver, bend);
  const lane = getLane(link, Math.min(sender.height, receiver.height));

  // Cut off the ends, which are under the two cards.
  const target = { ...receiver, y: receiver.y - TAG_ROOM / 2, height: receiver.height + TAG_ROOM };
  const samples = FRACTIONS.map((fraction) => ({
    fraction,
    point: square(pointAt(lane, fraction)),
  }));
  const visible = samples.filter(
    ({ point }) =>
      !overlapArea(point, sender, CLEARANCE.sender) &&
      !overlapArea(point, target, CLEARANCE.receiver),
  );
  if (!visible.length) return { curve: lane, cost: Infinity };
  const curve = sliceCurve(lane, visible[0].fraction, visible.at(-1)!.fraction);

  // It shouldn't leave the picture or pass under another card.
  const bounds = { x: width / 2, y: height / 2, width: width - 32, height: height - 16 };
  const others = boxes.filter((box) => box !== sender && box !== receiver);
  const blocked = visible.filter(
    ({ point }) => !overlapArea(point, bounds) || coveredArea(point, others, CLEARANCE.other),
  );

  // It should be long enough to see, with room for a pill in the middle.
  const middle = pointAt(curve, 0.5);
  const length = getDistance(curve.start, middle) + getDistance(curve.end, middle);
  const isLevel = Math.abs(sender.y - receiver.y) < sender.height;
  const minLength = isLevel ? MIN_LENGTH.level : MIN_LENGTH.other;
  const pillX = clamp(middle.x, pillWidth / 2, width - pillWidth / 2);
  const pill = { x: pillX, y: middle.y, width: pillWidth, height: PILL_ESTIMATE.height };

  const cost =
    COST.blockedPoint * blocked.length +
    COST.pillOverlap * coveredArea(pill, boxes) +
    COST.missingLength * Math.max(0, minLength - length);
  return { curve, cost };
}

/** Return the center line of a link, bent to its left by `bend`. */
function bendLink(sender: Box, receiver: Box, bend: number): Curve {
  const start = getAnchor(sender, receiver);
  const end = getAnchor(receiver, sender);
  const ratio = bend / (getDistance(start, end) || 1);
  const control = {
    x: (start.x + end.x) / 2 + (end.y - start.y) * ratio,
    y: (start.y + end.y) / 2 - (end.x - start.x) * ratio,
  };
  return { start, control, end };
}

/** Return where a link starts on a card: the middle if it leads down, or else the nearer side. */
function getAnchor({ x, y, width, height }: Box, other: Box) {
  const leadsDown = other.y > y + height;
  const reach = leadsDown ? 0 : Math.max(width / 2 - ANCHOR_INSET, 0);
  return { x: clamp(other.x, x - reach, x + reach), y };
}

/** Return the lane for one direction of a link, between cards of at least some height. */
function getLane(link: Curve, cardHeight: number) {
  const { start, end } = link;
  // The lanes of a hairpin are side by side, since an inner one would be too short.
  if (isHairpin(link)) return shiftCurve(link, LANE_OFFSET.hairpin * Math.sign(start.x - end.x), 0);
  // Level lanes are far enough apart for a pill on each.
  const isLevel = Math.abs(end.y - start.y) < cardHeight;
  const room = isLevel ? cardHeight / 2 - 8 : 0;
  return offsetCurve(link, clamp(room, LANE_OFFSET.min, LANE_OFFSET.max));
}
