/*
 * Finds room for the notes of an annotated diagram, among its marks and arrows.
 *
 * A note has several forms, such as a message's name with and without its contents. It never covers
 * an obstacle or another note, and covers as few lines as it can. All lengths are in pixels.
 */

import { clamp } from "../../shared/values.ts";
import { enclose, type Box, type Size } from "../boxes.ts";
import { getDistance, mixPoints, type Point } from "../curves.ts";

const CLEARANCE = 2;
/** A line that comes this near a note counts as covered. */
const NEAR = 3;
/** A note with another line this near its center would seem to be on that line. */
const CENTER: Size = { width: 12, height: 8 };
const COST = { crossing: 40, ambiguity: 120 };

export interface Stroke {
  start: Point;
  end: Point;
  /** What it stands for. A note on a stroke may cover the others that stand for the same. */
  group?: string;
}

/** The center of a note. At a place that `needsRoom`, the note may cover no other group's line. */
export interface Place extends Point {
  cost: number;
  needsRoom?: boolean;
}

export interface Shape extends Size {
  /** How many of other groups' lines it is worth covering. */
  maxCrossings: number;
}

export interface Request<Form extends Shape> {
  /** The most informative comes first. */
  forms: Form[];
  listPlaces(size: Size): Place[];
  /** Return a further cost of a box, which is infinite if the note would mislead there. */
  getCost?(box: Box): number;
  group?: string;
}

interface Surroundings {
  left: number;
  right: number;
  obstacles: Box[];
  strokes: Stroke[];
}

export const overlaps = (a: Box, b: Box) =>
  Math.abs(a.x - b.x) < (a.width + b.width) / 2 + CLEARANCE &&
  Math.abs(a.y - b.y) < (a.height + b.height) / 2 + CLEARANCE;

/** Return whether a stroke passes through a box, by looking for an axis that separates them. */
export function crosses({ start, end }: Stroke, { x, y }: Point, { width, height }: Size) {
  const dx = end.x - start.x;
  const dy = end.y - start.y;
  const offsetX = start.x + dx / 2 - x;
  const offsetY = start.y + dy / 2 - y;
  return (
    2 * Math.abs(offsetX) < width + Math.abs(dx) &&
    2 * Math.abs(offsetY) < height + Math.abs(dy) &&
    2 * Math.abs(offsetX * dy - offsetY * dx) <= width * Math.abs(dy) + height * Math.abs(dx)
  );
}

/** Return the points at which a stroke crosses the edge of a box whose corners have a radius. */
export function findEdgePoints({ start, end }: Stroke, box: Box, radius: number) {
  function isInside(fraction: number) {
    const { x, y } = mixPoints(start, end, fraction);
    const dx = Math.max(Math.abs(x - box.x) - box.width / 2 + radius, 0);
    const dy = Math.max(Math.abs(y - box.y) - box.height / 2 + radius, 0);
    return Math.hypot(dx, dy) <= radius;
  }
  const count = Math.ceil(getDistance(start, end));
  const inside = Array.from({ length: count }, (_, i) => i / count).filter(isInside);
  return inside.length ? [inside[0], inside.at(-1)!].map((at) => mixPoints(start, end, at)) : [];
}

function getCrossingCost(box: Box, strokes: Stroke[], limit: number) {
  const near = { width: box.width + 2 * NEAR, height: box.height + 2 * NEAR };
  let count = 0;
  let cost = 0;
  for (const stroke of strokes) {
    if (!crosses(stroke, box, near)) continue;
    if (++count > limit) return Infinity;
    cost += crosses(stroke, box, CENTER) ? COST.ambiguity : COST.crossing;
  }
  return cost;
}

/**
 * Place notes, and return the form and the box of each that has room.
 *
 * `tiers` are in order of importance. The notes of a tier first take room for their briefest forms,
 * so that as many as possible have some, and then they take turns to grow by one form.
 */
export function placeNotes<Form extends Shape, Note extends Request<Form>>(
  tiers: (Note & Request<Form>)[][],
  { left, right, obstacles, strokes }: Surroundings,
) {
  const placed = new Map<Note, { form: Form; box: Box }>();

  function findBox(note: Note, { width, height, maxCrossings }: Shape) {
    const places = note.listPlaces({ width, height }).filter(({ x }) => left <= x && x <= right);
    if (width > right - left || !places.length) return;
    const toBox = ({ x, y }: Point) => ({
      x: clamp(x, left + width / 2, right - width / 2),
      y,
      width,
      height,
    });
    // Most of the diagram is out of the note's reach.
    const reach = enclose(places.map(toBox), NEAR);
    const taken = obstacles.filter((box) => overlaps(box, reach));
    for (const [other, { box }] of placed)
      if (other !== note && overlaps(box, reach)) taken.push(box);
    const lines = strokes.filter(
      (stroke) => crosses(stroke, reach, reach) && !(note.group && stroke.group === note.group),
    );

    let best: Box | undefined;
    let bestCost = Infinity;
    for (const place of places) {
      if (place.cost >= bestCost) continue;
      const box = toBox(place);
      const cost =
        place.cost +
        Math.abs(box.x - place.x) +
        getCrossingCost(box, lines, place.needsRoom ? 0 : maxCrossings) +
        (note.getCost?.(box) ?? 0);
      if (cost < bestCost && !taken.some((other) => overlaps(box, other)))
        [best, bestCost] = [box, cost];
    }
    return best;
  }

  function move(note: Note, form?: Form) {
    const box = form && findBox(note, form);
    if (box) placed.set(note, { form, box });
    return box;
  }

  for (const tier of tiers) {
    const rounds = Math.max(0, ...tier.map(({ forms }) => forms.length));
    for (const note of tier) move(note, note.forms.at(-1));
    const growing = tier.filter((note) => placed.has(note));
    for (let round = 2; round <= rounds; round++)
      for (const note of growing) move(note, note.forms.at(-round));
    // One note's move may have made room for an earlier one.
    for (const note of growing) note.forms.some((form) => move(note, form));
  }
  return placed;
}
