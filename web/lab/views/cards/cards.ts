/* The board on which each node is a card of its variables. */

import type { Run } from "../../scene/run.ts";
import { clamp } from "../../shared/values.ts";
import type { Box, Size } from "../boxes.ts";
import type { Board } from "../network/board.ts";
import { LABEL_ROW_HEIGHT, measureLabelRow } from "../network/outlines.ts";
import { attrs, g, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { Card } from "./card.ts";
import { measureCard, measureRow, type CardSize } from "./contents.ts";
import { drawDiskKey } from "./disk.ts";
import { MAX_PILL_WIDTH, planRoutes } from "./routes.ts";

const MARGIN = { x: 14, wideX: 24, y: 22 };
const WIDE_WIDTH = 560;
const MIN_SCALE = 0.92; // keeps the smallest text at 11 pixels
const MAX_COMMON_WIDTH = 200;
const MIN_CARD_WIDTH = 168;

/** A picture that is displayed at `scale` times its size. */
export interface Arrangement extends Size {
  scale: number;
  boxes: (CardSize & Box)[];
}

/** Return each card's horizontal position, from 0 to 1, and its row. */
// prettier-ignore
function listPlaces({ n, clients }: Run, isWide: boolean) {
  const hasClients = clients?.length === 2; // they go next to the first two servers
  if (n === 1) return [[0.5, 0]];
  if (n === 2) return [[0, 0], [1, isWide ? 0 : 1]];
  if (n === 3) return [[0, 0], [1, 0], [0.5, 1]];
  if (n === 4) return [[0, 0], [1, 0], [0, 1], [1, 1]];
  if (!isWide && hasClients) return [[0, 1], [1, 1], [1, 2], [0, 0], [1, 0]];
  if (!isWide) return [[0, 0], [1, 0], [0, 1], [0, 2], [1, 2]];
  if (hasClients) return [[0, 0], [1, 0], [0.5, 0], [0, 1], [1, 1]];
  return [[0, 0], [1, 0], [0, 1], [0.5, 1], [1, 1]];
}

export function createCards(context: Context): Board {
  const { run, width, maxHeight } = context;
  const full = arrangeCards(context, 1);
  const fits = width >= WIDE_WIDTH && full.height <= maxHeight;
  const arrangement = fits ? full : arrangeCards(context, MIN_SCALE);
  const { boxes, height } = arrangement;
  const cards = boxes.map((box, node) => new Card(context, node, box));
  const hasKey = run.hasCrashes && boxes.some(({ rows }) => rows.some((row) => row.isOnDisk));
  const key = { x: 46, y: height - measureLabelRow(context) - 30, width: 76, height: 16 };
  // A tag on a card's top edge names its last event.
  const obstacles = boxes.map((box) => ({ ...box, y: box.y - 5, height: box.height + 12 }));
  return {
    ...arrangement,
    name: "cl-cards",
    el: g(
      cards.map((card) => card.el),
      hasKey && s("g.key", attrs({ transform: translate(key.x - 24, key.y) }), drawDiskKey()),
    ),
    radius: 10,
    fields: boxes.map(({ rows }) => rows.map(({ name }) => name)),
    obstacles: hasKey ? [...obstacles, key] : obstacles,
    labelY: height - LABEL_ROW_HEIGHT + 2,
    getRoute: planRoutes(context.isFixed ? { ...run, messages: [] } : run, {
      ...arrangement,
      height: height - measureLabelRow(context),
    }),
    maxCopies: 2,
    maxPillWidth: Math.min(MAX_PILL_WIDTH, arrangement.width - 20),
    showStep: (k, focus) => cards.forEach((card) => card.showStep(k, focus)),
    draw: (frame) => cards.forEach((card) => card.draw(frame)),
  };
}

/** Arrange up to five cards in rows, with room for pills between the rows. */
function arrangeCards(context: Context, scale: number): Arrangement {
  const { run, maxHeight, isFixed } = context;
  const width = context.width / scale;
  const isWide = context.width >= WIDE_WIDTH;
  const margin = isWide ? MARGIN.wideX : MARGIN.x;
  const inner = width - 2 * margin;
  const places = listPlaces(run, isWide);
  // Cards are equally wide, unless one needs much more room than the others.
  const widths = places.map((_, i) =>
    isFixed || !isWide ? MAX_COMMON_WIDTH : measureRow(context, i),
  );
  const common = clamp(Math.max(...widths), MIN_CARD_WIDTH, MAX_COMMON_WIDTH);
  const sizes = places.map(([, row], i) => {
    const count = places.filter((place) => place[1] === row).length;
    const columns = run.n === 5 ? (isWide ? 3 : 2) : count;
    const share = isWide ? 0.38 : 0.66;
    const maxWidth = Math.min(share * inner, (inner - 14 * (columns - 1)) / columns);
    return measureCard(
      context,
      i,
      common,
      Math.floor(isFixed ? Math.min(common, maxWidth) : maxWidth),
    );
  });

  const rowCount = Math.max(...places.map(([, row]) => row)) + 1;
  const rowHeights = Array.from({ length: rowCount }, (_, row) =>
    Math.max(...sizes.map(({ height }, i) => (places[i][1] === row ? height : 0))),
  );
  const margins = 2 * MARGIN.y + measureLabelRow(context);
  const taken = rowHeights.reduce((sum, height) => sum + height, margins);
  // Three wide cards leave their bottom corners free, and three rows leave the sides free.
  const [least, ideal] = isWide && run.n === 3 ? [48, 110] : rowCount > 2 ? [72, 90] : [76, 140];
  const gapCount = Math.max(rowCount - 1, 1);
  const gap = clamp((maxHeight / scale - taken) / gapCount, least, isFixed ? Infinity : ideal);
  const height = Math.floor(taken + gap * gapCount);

  const boxes = sizes.map((own, i) => {
    const [across, row] = places[i];
    const peers = sizes.filter(
      ({ rows }, j) => places[j][1] === row && rows.length === own.rows.length,
    );
    const size = { ...own, height: Math.max(...peers.map(({ height }) => height)) };
    const top = rowHeights.slice(0, row).reduce((sum, above) => sum + above + gap, MARGIN.y);
    const slack = rowCount === 1 ? gap / 2 : (rowHeights[row] - size.height) * (row / gapCount);
    const x = margin + size.width / 2 + across * (inner - size.width);
    return { ...size, x, y: top + slack + size.height / 2 };
  });
  return { width, height, scale, boxes };
}
