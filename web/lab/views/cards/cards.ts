/*
 * The board (see network/board.ts) on which each node is a card of its variables.
 *
 * arrangement.ts places the cards, card.ts draws one, and routes.ts plans the curves between them.
 */

import { clamp } from "../../shared/values.ts";
import { coveredArea, type Box } from "../boxes.ts";
import { getCandidates } from "../fields.ts";
import type { Board } from "../network/board.ts";
import { measureLabelRow } from "../network/outlines.ts";
import { attrs, g, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { arrangeCards, WIDE_WIDTH, type Arrangement } from "./arrangement.ts";
import { Card, CORNER_RADIUS } from "./card.ts";
import { FIELD_LINES, isOnDisk } from "./contents.ts";
import { drawDiskKey } from "./disk.ts";
import { MAX_PILL_WIDTH, planRoutes } from "./routes.ts";

const MIN_SCALE = 0.92; // keeps the smallest text at 11 pixels
const KEY = { x: 46, width: 76, height: 16 };
const KEY_ROW_HEIGHT = 24;

export function createCards(context: Context): Board {
  const { width, height, scale, boxes, labelY, key } = fitCardsAndKey(context);
  const cards = boxes.map((box, node) => new Card(context, node, box));
  const el = g(cards.map((card) => card.el));
  const obstacles = boxes.map(addRoomForTag);
  const bottom = height - measureLabelRow(context);

  if (key) {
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
    fields: boxes.map(({ fields }) => fields.occupants.flat()),
    obstacles,
    labelY,
    getRoute: planRoutes(messages, { boxes, width, height: bottom }),
    maxCopies: 2,
    maxPillWidth: Math.min(MAX_PILL_WIDTH, width - 20),
    showStep: (k, focus) => cards.forEach((card) => card.showStep(k, focus)),
    draw: (frame) => cards.forEach((card) => card.draw(frame)),
  };
}

/** If a field is on disk, add the key: in the bottom left corner, or under a card that is there. */
function fitCardsAndKey(context: Context): Arrangement & { key?: Box } {
  const cards = fitFields(context);
  const hasDiskSigns = cards.boxes.some(({ fields }, node) =>
    fields.occupants.flat().some((name) => isOnDisk(context, node, name)),
  );
  if (!hasDiskSigns) return cards;
  const key = { ...KEY, y: cards.height - measureLabelRow(context) - 30 };
  if (!coveredArea(key, cards.boxes)) return { ...cards, key };

  const above = fitFields({ ...context, maxHeight: context.maxHeight - KEY_ROW_HEIGHT });
  const bottom = Math.max(...above.boxes.map(({ y, height }) => y + height / 2));
  return {
    ...above,
    height: above.height + KEY_ROW_HEIGHT,
    labelY: above.labelY + KEY_ROW_HEIGHT,
    key: { ...KEY, y: bottom + KEY_ROW_HEIGHT - 3 },
  };
}

/** Arrange the cards with as many of their fields as there is room for. */
function fitFields(context: Context) {
  const counts = context.run.names.map((_, node) => getCandidates(context, node)?.length ?? 0);
  let maxFieldLines = clamp(Math.max(...counts), FIELD_LINES.least, FIELD_LINES.most);
  for (; ; maxFieldLines--) {
    const cards = fitCards({ ...context, maxFieldLines });
    const fits = cards.height * cards.scale <= context.maxHeight;
    if (fits || maxFieldLines === FIELD_LINES.least) return cards;
  }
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
