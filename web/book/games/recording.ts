/*
 * Finds a position among those that came with the page, so that playing on from it needs no Python.
 *
 * The recording is a tree: a level's first position has the `next` ones, and so on. A position of a
 * demonstration or of a saved attack isn't a node of that tree, so it is looked up by its events.
 */

import { getMoveKey } from "#lab/player/branches.ts";
import type { Demo, Place, Position } from "./payload.ts";

/** Return the fields with which a request names a position. */
export const locate = ({ scene, status }: Position): Place => ({ run: scene.run, at: status.at });

const printEvents = ({ run, at }: Place) => JSON.stringify(run.events!.slice(0, at));

/** Return whether the same events lead to two places. */
export const isSamePlace = (a: Place, b: Place) => printEvents(a) === printEvents(b);

/** Return the recorded positions from `start` to a place, or null if it wasn't recorded. */
export function findPath(start: Position, place: Place): Position[] | null {
  const { at } = start.status;
  if (at > place.at || !isSamePlace(locate(start), { ...place, at })) return null;
  if (at === place.at) return [start];
  for (const next of start.next ?? []) {
    const rest = findPath(next, place);
    if (rest) return [start, ...rest];
  }
  return null;
}

/** Return the recorded game that leads to a place and then follows the hints to a win, if any. */
export function findWin(start: Position, place: Place): Demo | null {
  const path = findPath(start, place);
  if (!path) return null;
  let last = path.at(-1)!;
  while (last.next && last.status.hint?.move) {
    const { moves, hint } = last.status;
    last = last.next[moves.map(getMoveKey).indexOf(getMoveKey(hint.move!))];
    path.push(last);
  }
  if (!last.status.ending?.isWin) return null;
  return { scene: last.scene, statuses: path.map(({ status }) => status) };
}
