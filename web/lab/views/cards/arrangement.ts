/*
 * Decides where the cards of up to five nodes go.
 *
 * Each number of nodes has a fixed pattern of rows. Cards are as large as their contents need, and
 * the height that is left goes between the rows, where messages travel. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import { clamp } from "../../shared/values.ts";
import type { Box, Size } from "../boxes.ts";
import { getNote } from "../network/keyframes.ts";
import { LABEL_ROW_HEIGHT, measureLabelRow } from "../network/outlines.ts";
import { NOTE_HEIGHT } from "../network/pills.ts";
import type { Context } from "../view.ts";
import { measureCard, measureNaturalWidth, type CardSize } from "./contents.ts";

/** Narrower pictures are laid out for a phone. */
export const WIDE_WIDTH = 560;
const MARGIN = { x: 14, wideX: 24 };
/** Above and below the cards. A phone has the tight ones if the picture wouldn't fit otherwise. */
const EDGES = { normal: { top: 22, bottom: 22 }, tight: { top: 13, bottom: 9 } };
const SHORT_HEIGHT = 280; // Two pictures that share a phone's screen have less than this.
const LABEL_OFFSET = 24; // from the cards to the middle of an outline's label
const COMMON_WIDTH = { min: 168, max: 200 };
const MAX_SHARE = { wide: 0.38, narrow: 0.66 }; // of the picture's width, for one card
const MIN_COLUMN_GAP = 14;
const PILL_GAP = 52; // between rows, for a pill and the tag of the card under it

/** A picture that is displayed at `scale` times its size, and the box of each node's card. */
export interface Arrangement extends Size {
  scale: number;
  labelY: number;
  boxes: (CardSize & Box)[];
}

/** `across` runs from 0 at the left margin to 1 at the right margin. */
interface Place {
  across: number;
  row: number;
}

const left = (row: number): Place => ({ across: 0, row });
const center = (row: number): Place => ({ across: 0.5, row });
const right = (row: number): Place => ({ across: 1, row });

/** Return the place of each node, by ID. The last four patterns are for five nodes. */
function listPlaces(run: Run, isWide: boolean): Place[] {
  if (run.nodeCount === 1) return [center(0)];
  if (run.nodeCount === 2) return [left(0), right(isWide ? 0 : 1)];
  if (run.nodeCount === 3) return [left(0), right(0), center(1)];
  if (run.nodeCount === 4) return [left(0), right(0), left(1), right(1)];
  const hasClients = run.clients?.length === 2; // They go next to the first two servers.
  if (!isWide && hasClients) return [left(1), right(1), right(2), left(0), right(0)];
  if (!isWide) return [left(0), right(0), left(1), left(2), right(2)];
  if (hasClients) return [left(0), right(0), center(0), left(1), right(1)];
  return [left(0), right(0), left(1), center(1), right(1)];
}

/** Arrange the cards for a picture that will be displayed at `scale` times its size. */
export function arrangeCards(context: Context, scale: number, isTight = false): Arrangement {
  const { run, maxHeight, isGame } = context;
  const width = context.width / scale;
  const isWide = context.width >= WIDE_WIDTH;
  const margin = isWide ? MARGIN.wideX : MARGIN.x;
  const edges = isTight ? EDGES.tight : EDGES.normal;
  const innerWidth = width - 2 * margin;
  const places = listPlaces(run, isWide);
  const sizes = measureCards(context, places, innerWidth);
  const getSizesInRow = (row: number) => sizes.filter((_, node) => places[node].row === row);

  const rowCount = Math.max(...places.map(({ row }) => row)) + 1;
  const rowHeights = Array.from({ length: rowCount }, (_, row) => getTallest(getSizesInRow(row)));
  const margins = edges.top + edges.bottom + measureLabelRow(context);
  const takenHeight = rowHeights.reduce((sum, height) => sum + height, margins);
  const gapCount = Math.max(rowCount - 1, 1); // A single row has half a gap on each side.
  const { least, ideal } = getGapLimits(context, rowCount, isTight);
  const gap = clamp((maxHeight / scale - takenHeight) / gapCount, least, isGame ? Infinity : ideal);

  const boxes = sizes.map((size, node) => {
    const { across, row } = places[node];
    // Neighbors with the same number of fields are equally tall.
    const height = getTallest(
      getSizesInRow(row).filter(({ rows }) => rows.length === size.rows.length),
    );
    const rowTop = rowHeights.slice(0, row).reduce((sum, above) => sum + above + gap, edges.top);
    // A card that is shorter than its row is at the top of the first row, and at the bottom of the
    // last, which leaves the most room between the rows. `slack` is the room above it.
    const slack = rowCount === 1 ? gap / 2 : (rowHeights[row] - height) * (row / gapCount);
    const x = margin + size.width / 2 + across * (innerWidth - size.width);
    return { ...size, height, x, y: rowTop + slack + height / 2 };
  });
  const height = Math.floor(takenHeight + gap * gapCount);
  const labelY = height - LABEL_ROW_HEIGHT - edges.bottom + LABEL_OFFSET;
  return { width, height, scale, boxes, labelY };
}

const getTallest = (sizes: Size[]) => Math.max(...sizes.map(({ height }) => height));

/** Return the size of each card. They are equally wide, unless one needs much more room. */
function measureCards(context: Context, places: Place[], innerWidth: number) {
  const { run, isGame } = context;
  const isWide = context.width >= WIDE_WIDTH;
  let commonWidth = COMMON_WIDTH.max;
  if (isWide && !isGame) {
    const widest = Math.max(...places.map((_, node) => measureNaturalWidth(context, node)));
    commonWidth = clamp(widest, COMMON_WIDTH.min, COMMON_WIDTH.max);
  }

  function countColumns(row: number) {
    if (run.nodeCount === 5) return isWide ? 3 : 2;
    return places.filter((place) => place.row === row).length;
  }
  return places.map(({ row }, node) => {
    const columns = countColumns(row);
    const columnWidth = (innerWidth - MIN_COLUMN_GAP * (columns - 1)) / columns;
    const share = isWide ? MAX_SHARE.wide : MAX_SHARE.narrow;
    let maxWidth = Math.min(share * innerWidth, columnWidth);
    if (isGame) maxWidth = Math.min(commonWidth, maxWidth);
    return measureCard(context, node, commonWidth, Math.floor(maxWidth));
  });
}

/** Return the gap that holds one pill, with its note if a caption is about a message that has one. */
function measurePillGap({ run, timing }: Context) {
  const hasNote = timing.stops.some(({ k, focus }) =>
    focus?.messages.some((id) => getNote(run, run.messages[id], k)),
  );
  return hasNote ? PILL_GAP + NOTE_HEIGHT : PILL_GAP;
}

/** Return the least and the ideal gap between rows. Less will do if messages have other room. */
function getGapLimits(context: Context, rowCount: number, isTight: boolean) {
  const { run, width, maxHeight } = context;
  const isWide = width >= WIDE_WIDTH;
  if (isWide && run.nodeCount === 3) return { least: 48, ideal: 110 }; // The bottom corners are free.
  if (rowCount > 2) return { least: isTight ? 60 : 72, ideal: 90 }; // The sides are free.
  if (isTight && maxHeight < SHORT_HEIGHT) return { least: measurePillGap(context), ideal: 140 };
  return { least: 76, ideal: 140 };
}
