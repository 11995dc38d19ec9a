/* Decides where a figure lists its steps, and how tall its parts are. Lengths are in pixels. */

import { clamp } from "../shared/values.ts";
import { isSpacedByLabels } from "../views/view.ts";
import type { FigurePayload } from "./payload.ts";

const NARROW_WIDTH = 560; // as in pane.css; two runs are stacked below this
/** The least width at which the steps are listed beside the pictures. */
const BESIDE_WIDTH = { oneRun: 820, twoRuns: 930 };
/** The least room in which they are listed below. */
const BELOW: Room = { width: 620, windowHeight: 700 };
/** Only this much height has room for a diagram above its list of steps, or above another diagram. */
const TALL_WINDOW = 1000;
const LIST_HEIGHT = 267; // below the pictures, as in figure.css
const MIN_PROJECTED_HEIGHT = 220; // of the pictures
const MAX_HEIGHT = {
  wide: 556,
  aboveList: 480,
  diagramAboveList: 540,
  projected: 760,
  narrow: 680,
  stacked: 790,
};
/** A narrow figure shrinks to fit the window, but no further than this. */
const MIN_NARROW_HEIGHT = 610;
/** The most that a caption takes from the pictures. A longer one makes the figure taller. */
const MAX_CAPTION_SHARE = 117;
const BORDERS = 3; // of the figure, and between its panes
const CAPTION_PADDING = 7; // as in figure.css, plus its border
const LINK_LABEL_HEIGHT = 29; // as in hosts/links.css, plus the figure's borders
const EXPERIMENT_HEIGHT = { wide: 80, narrow: 135 }; // left for the sliders and the outcome

interface Room {
  /** The figure's own width. */
  width: number;
  windowHeight: number;
  /** The height that a projected figure is to fill. */
  fullHeight?: number;
}
/** Null if the figure shows one caption at a time. */
type ListPlace = "beside" | "below" | null;

export function placeList(payload: FigurePayload, room: Room): ListPlace {
  const { entries, outcome } = payload;
  const isDiagram = isSpacedByLabels(payload);
  const besideWidth = entries.length > 1 ? BESIDE_WIDTH.twoRuns : BESIDE_WIDTH.oneRun;
  if (room.width >= besideWidth && !isDiagram) return "beside";
  if (outcome) return null; // An experiment is too tall to have the list below.
  const height = room.fullHeight ?? room.windowHeight;
  const isTall = height >= (isDiagram ? TALL_WINDOW : BELOW.windowHeight);
  return room.width >= BELOW.width && isTall ? "below" : null;
}

/** Return whether two diagrams each get the whole width. Any two pictures do in a narrow figure. */
export const stacksDiagrams = (payload: FigurePayload, room: Room) =>
  isSpacedByLabels(payload) && (room.fullHeight ?? room.windowHeight) >= TALL_WINDOW;

/** Return the height of a projected figure, which leaves the rest of an upright window empty. */
export const getFullHeight = ({ fullHeight = 0 }: Room) =>
  Math.min(fullHeight, MAX_HEIGHT.projected);

/** Return the height that each pane may take up, beside the other parts, which have these heights. */
export function getPaneHeight(
  payload: FigurePayload,
  room: Room,
  listPlace: ListPlace,
  footer: { caption: number; controls: number; about: number },
) {
  const isNarrow = room.width + 2 < NARROW_WIDTH; // The border is a pixel wide.
  const isDiagram = isSpacedByLabels(payload);
  const rows = isNarrow || stacksDiagrams(payload, room) ? payload.entries.length : 1;
  if (room.fullHeight && !isNarrow) {
    const fullHeight = room.fullHeight - (listPlace === "below" ? LIST_HEIGHT : 0);
    const others = footer.caption + footer.controls + footer.about + BORDERS;
    const free = getFullHeight({ ...room, fullHeight }) - others;
    return Math.floor(Math.max(free, MIN_PROJECTED_HEIGHT) / rows);
  }
  let maxHeight = MAX_HEIGHT.wide;
  if (listPlace === "below")
    maxHeight = isDiagram ? MAX_HEIGHT.diagramAboveList : MAX_HEIGHT.aboveList;
  if (isNarrow) maxHeight = getNarrowHeight(payload, room);
  let reserved = Math.min(footer.caption, MAX_CAPTION_SHARE) + footer.controls;
  if (payload.outcome) reserved += isNarrow ? EXPERIMENT_HEIGHT.narrow : EXPERIMENT_HEIGHT.wide;
  return Math.floor(((payload.height ?? maxHeight) - reserved) / rows);
}

/**
 * Return the height beyond which a narrow figure's caption scrolls. In a short window, it gets only
 * what the figure's other parts leave, so that the picture and Next stay in view together.
 */
export function getCaptionRoom({ windowHeight }: Room, otherHeight: number) {
  if (windowHeight >= BELOW.windowHeight) return windowHeight;
  return windowHeight - LINK_LABEL_HEIGHT - CAPTION_PADDING - otherHeight;
}

function getNarrowHeight(payload: FigurePayload, { windowHeight }: Room) {
  const maxHeight = payload.entries.length > 1 ? MAX_HEIGHT.stacked : MAX_HEIGHT.narrow;
  return clamp(windowHeight - LINK_LABEL_HEIGHT, MIN_NARROW_HEIGHT, maxHeight);
}
