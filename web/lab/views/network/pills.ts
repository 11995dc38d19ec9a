/*
 * Finds room for the pills that label messages, one at a time, so that none overlap.
 *
 * A pill goes on its message's route. On a board that has no room there, pills are listed in a
 * "dock" under the nodes. keyframes.ts decides which messages get one, and in what order.
 */

import {
  CLEARANCE,
  coveredArea,
  findRoom,
  findSpot,
  overlapArea,
  square,
  type Box,
  type Size,
} from "../boxes.ts";
import { isHairpin, pointAt, shiftCurve, type Curve } from "../curves.ts";
import type { Board } from "./board.ts";

// In pixels.
export const NOTE_HEIGHT = 17;
const DOCK_GAP = 4;
const TIP_SIZE = 8;
const FRACTIONS = Array.from({ length: 25 }, (_, i) => i / 24); // at which a route is tested

/** The box of a pill, which is at or near a fraction of its route. */
export interface Pill extends Box {
  fraction: number;
}

export interface PillSize extends Size {
  /** For a pill of several lines, its size with an ellipsis in place of its contents. */
  brief?: Size;
}

export interface PillRequest {
  route: Curve;
  size: PillSize;
  /** A word to go under the pill, such as "lost", or "". */
  note: string;
  /** The fraction of the route at which the pill would be best. */
  ideal: number;
  /** The routes of the other messages in view, and whether one that has ended had this route. */
  rivals: Curve[];
  isRouteTaken: boolean;
  /** Whether it may go anywhere in the picture, if there is no room near its route. */
  mayStray: boolean;
}

/** Return a pill's box, with room for a note under it. */
export function addNote(pill: Box, note: string): Box {
  if (!note) return pill;
  return { ...pill, y: pill.y + NOTE_HEIGHT / 2, height: pill.height + NOTE_HEIGHT };
}

const isOn = (box: Box, route: Curve) =>
  FRACTIONS.some((fraction) => overlapArea(box, square(pointAt(route, fraction))));

/** Return whether a pill would be on another message's arrow, and not on one that is its own. */
function isMisleading(box: Box, { route, rivals, isRouteTaken }: PillRequest) {
  if (isOn(box, route)) return isRouteTaken;
  return rivals.some((rival) => isOn(box, rival));
}

export class PillPlacer {
  readonly #board: Board;
  /** What a new pill must not cover, including the pills so far. */
  readonly #obstacles: Box[];
  /** The routes of which pills should cover as little as possible. */
  readonly #routes: Curve[];
  /** The top of the free part of the dock, if there is a dock. */
  #dockY?: number;

  constructor(board: Board, obstacles: Box[], routes: Curve[]) {
    this.#board = board;
    this.#obstacles = [...obstacles];
    this.#routes = routes;
    if (board.table?.dockTop) {
      const bottoms = obstacles.map(({ y, height }) => y + height / 2 + 5);
      this.#dockY = Math.max(board.table.dockTop, ...bottoms);
    }
  }

  /**
   * Claim the place that a pill had before, and return whether it was still free. With a dock this
   * always fails, because the dock is filled from the top at every stop.
   */
  keep(pill: Pill, request: PillRequest) {
    const box = addNote(pill, request.note);
    if (this.#dockY !== undefined || coveredArea(box, this.#obstacles)) return false;
    if (isMisleading(pill, request)) return false;
    this.#obstacles.push(box);
    return true;
  }

  /** Claim a free place for a pill, if there is one. As a last resort, the pill is brief. */
  place(request: PillRequest): Pill | undefined {
    const { size, mayStray } = request;
    const pill =
      this.#dockY === undefined
        ? this.#placeOnRoute(request)
        : this.#placeInDock(request, this.#dockY);
    if (pill || !mayStray || !size.brief) return pill;
    return this.place({ ...request, size: size.brief });
  }

  #placeInDock({ size: { width, height }, note, ideal }: PillRequest, top: number) {
    const noteHeight = note ? NOTE_HEIGHT : 0;
    if (top + height + noteHeight > this.#board.height) return;
    this.#dockY = top + (height + noteHeight + DOCK_GAP);
    return { x: this.#board.width / 2, y: top + height / 2, width, height, fraction: ideal };
  }

  #placeOnRoute(request: PillRequest) {
    const { route, note, ideal, mayStray } = request;
    const { width, height } = request.size;
    const obstacles = this.#obstacles;
    const noteHeight = note ? NOTE_HEIGHT : 0;
    const misleads = ({ x, y }: Box) =>
      isMisleading({ x, y: y - noteHeight / 2, width, height }, request);
    // The search is for one box around the pill and its note, whose center is below the route.
    const spot = findSpot(
      shiftCurve(route, 0, noteHeight / 2),
      { width, height: height + noteHeight },
      isHairpin(route) ? 0.5 : ideal, // There, the pill hides the sharp turn.
      {
        picture: this.#board,
        obstacles,
        otherCurves: this.#routes.filter((other) => other !== route),
        isMisleading: misleads,
      },
    );
    const box =
      spot.isBlocked && mayStray ? findRoom(spot.box, obstacles, this.#board, misleads) : spot.box;
    if (coveredArea(box, obstacles, CLEARANCE) || misleads(box)) return;
    obstacles.push(box, square(pointAt(route, 1), TIP_SIZE));
    return { x: box.x, y: box.y - noteHeight / 2, width, height, fraction: spot.fraction };
  }
}
