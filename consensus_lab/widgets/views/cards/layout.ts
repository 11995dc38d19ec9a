/* Decides where the cards go. */

import type { Run } from "../../scene/run.ts";
import { clamp } from "../../shared/values.ts";
import type { Box, Size } from "../boxes.ts";
import type { Context } from "../view.ts";
import { measureCard, type CardSize } from "./contents.ts";

const MARGIN = { x: 12, y: 20 };
const WIDE_WIDTH = 560;
const SCALES = [1, 0.92, 0.86, 0.8, 0.75, 0.7]; // tried in order until the picture fits

/** A picture that is displayed at `scale` times its size. */
export interface Arrangement extends Size {
  scale: number;
  boxes: (CardSize & Box)[];
}

/** Return each card's horizontal position, from 0 to 1, and its row. */
// prettier-ignore
function listPlaces({ n, shown }: Run, isWide: boolean) {
  const hasClients = `${shown[0]}` !== `${shown[n - 1]}`; // the last two go next to the first two
  if (n === 1) return [[0.5, 0]];
  if (n === 2) return [[0, 0], [1, isWide ? 0 : 1]];
  if (n === 3) return [[0, 0], [1, 0], [0.5, 1]];
  if (n === 4) return [[0, 0], [1, 0], [0, 1], [1, 1]];
  if (!isWide && hasClients) return [[0, 1], [1, 1], [1, 2], [0, 0], [1, 0]];
  if (!isWide) return [[0, 0], [1, 0], [0.5, 1], [0, 2], [1, 2]];
  if (hasClients) return [[0, 0], [1, 0], [0.5, 1], [0, 1], [1, 1]];
  return [[0, 0], [1, 0], [0, 1], [0.5, 1], [1, 1]];
}

/** Arrange up to five cards in rows, with room for pills between the rows, and scale them to fit. */
export function arrangeCards(context: Context) {
  let arrangement!: Arrangement;
  for (const scale of SCALES.slice(context.width < WIDE_WIDTH ? 1 : 0)) {
    arrangement = arrangeAtScale(context, scale);
    if (arrangement.scale > scale - 0.005) break;
  }
  return arrangement;
}

function arrangeAtScale(context: Context, scale: number) {
  const { run, maxHeight } = context;
  const width = context.width / scale;
  const inner = width - 2 * MARGIN.x;
  const isWide = context.width >= WIDE_WIDTH;
  const places = listPlaces(run, isWide);
  const sizes = places.map(([, row], i) => {
    const count = places.filter((place) => place[1] === row).length;
    const columns = run.n === 5 ? Math.max(count, 2) : count;
    const share = isWide ? 0.38 : 0.66;
    const maxWidth = Math.min(share * inner, (inner - 14 * (columns - 1)) / columns);
    return measureCard(context, i, Math.floor(maxWidth));
  });

  const rowCount = Math.max(...places.map(([, row]) => row)) + 1;
  const rowHeights = Array.from({ length: rowCount }, (_, row) =>
    Math.max(...sizes.map(({ height }, i) => (places[i][1] === row ? height : 0))),
  );
  const taken = rowHeights.reduce((sum, height) => sum + height, 2 * MARGIN.y);
  // Three wide cards leave their bottom corners free, and three rows leave the sides free.
  const [least, ideal] = isWide && run.n === 3 ? [24, 124] : rowCount > 2 ? [64, 84] : [80, 124];
  const gapCount = Math.max(rowCount - 1, 1);
  const gap = clamp((maxHeight / scale - taken) / gapCount, least, ideal);
  const height = Math.floor(taken + gap * gapCount);

  const boxes = sizes.map((size, i) => {
    const [across, row] = places[i];
    const top = rowHeights.slice(0, row).reduce((sum, above) => sum + above + gap, MARGIN.y);
    const slack = rowCount === 1 ? gap / 2 : (rowHeights[row] - size.height) * (row / gapCount);
    const x = MARGIN.x + size.width / 2 + across * (inner - size.width);
    return { ...size, x, y: top + slack + size.height / 2 };
  });
  return { width, height, scale: Math.min(scale, maxHeight / height), boxes };
}
