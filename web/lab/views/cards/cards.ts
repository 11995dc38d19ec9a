/*
 * The board (see network/board.ts) on which each node is a card of its variables.
 *
 * arrangement.ts places the cards, card.ts draws one, and routes.ts plans the curves between them.
 */

import type { Box } from "../boxes.ts";
import type { Board } from "../network/board.ts";
import { measureLabelRow } from "../network/outlines.ts";
import { attrs, g, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { arrangeCards, WIDE_WIDTH } from "./arrangement.ts";
import { Card, CORNER_RADIUS } from "./card.ts";
import { drawDiskKey } from "./disk.ts";
import { MAX_PILL_WIDTH, planRoutes } from "./routes.ts";

const MIN_SCALE = 0.92; // keeps the smallest text at 11 pixels

export function createCards(context: Context): Board {
  const { width, height, scale, boxes, labelY } = fitCards(context);
  const cards = boxes.map((box, node) => new Card(context, node, box));
  const el = g(cards.map((card) => card.el));
  const obstacles = boxes.map(addRoomForTag);
  const bottom = height - measureLabelRow(context);

  const hasDiskSigns = boxes.some(({ rows }) => rows.some((row) => row.isOnDisk));
  if (hasDiskSigns) {
    const key = { x: 46, y: bottom - 30, width: 76, height: 16 };
    el.append(svg("g.key", attrs({ transform: translate(key.x - 24, key.y) }), drawDiskKey()));
    obstacles.push(key);
  }

  // In a game, the routes must not change as the run gets more messages.
  const messages = context.isGame ? [] : context.run.messages;
  return {
    name: "cl-cards",
    el,
    width,
    height,
    scale,
    boxes,
    radius: CORNER_RADIUS,
    fields: boxes.map(({ rows }) => rows.map(({ name }) => name)),
    obstacles,
    labelY,
    getRoute: planRoutes(messages, { boxes, width, height: bottom }),
    maxCopies: 2,
    maxPillWidth: Math.min(MAX_PILL_WIDTH, width - 20),
    showStep: (k, focus) => cards.forEach((card) => card.showStep(k, focus)),
    draw: (frame) => cards.forEach((card) => card.draw(frame)),
  };
}

/** Arrange the cards at full size if they fit, and otherwise a little smaller or closer together. */
function fitCards(context: Context) {
  const isNarrow = context.width < WIDE_WIDTH;
  const roomy = arrangeCards(context, isNarrow ? MIN_SCALE : 1);
  if (roomy.height * roomy.scale <= context.maxHeight) return roomy;
  return arrangeCards(context, MIN_SCALE, isNarrow);
}

/** Grow a card's box over the tag on its top edge, which names its last event. */
const addRoomForTag = (box: Box): Box => ({ ...box, y: box.y - 5, height: box.height + 12 });
