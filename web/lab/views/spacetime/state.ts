/*
 * Chooses the fields that an annotated diagram shows, and draws their current values in a column at
 * the end of the lifelines. All lengths are in pixels.
 */

import type { NodeState, Violation } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import { getField, listDistinctStates } from "../nodes.ts";
import { attrs, g, svg } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Viewport } from "./layout.ts";
import {
  drawLines,
  isWhole,
  joinChips,
  measureLine,
  TEXT_HEIGHT,
  wrapPair,
  type Line,
} from "./lines.ts";

const COLUMN = { share: 0.22, minLimit: 80, maxLimit: 190 }; // The share is of the picture's width.
const COLUMN_GAP = 10; // after the lifelines
const ROW_GAP = 11; // between two nodes' fields
const MAX_LINES = 8;
const MAX_LINES_PER_FIELD = 4;

/** Return the fields whose changes are written on a lifeline: the author's, or those of a violation. */
export function listTracedFields({ fields }: Context, node: number, violation?: Violation) {
  const reads = violation?.reads?.filter(([owner]) => owner === node) ?? [];
  return fields?.[node] ?? reads.map(([_owner, name]) => name);
}

/** Return the name and value of each field in the column. A crashed node has only those on disk. */
function listValues(context: Context, node: number, state: NodeState, violation?: Violation) {
  const { run, fields } = context;
  const names = new Set([
    ...listTracedFields(context, node, violation),
    ...(fields?.[node] ?? run.shown[node]),
  ]);
  return [...names]
    .filter((name) => state.state !== "crashed" || run.durable[node].includes(name))
    .map((name) => [name, joinChips(getField(state, name))])
    .filter(([_name, value]) => value);
}

/** Return the room that the column needs in every state, or 0 if it is always empty. */
export function measureColumn(context: Context, violation?: Violation) {
  const { run, ruler, width } = context;
  const limit = clamp(COLUMN.share * width, COLUMN.minLimit, COLUMN.maxLimit);
  let widest = 0;
  for (const node of run.names.keys())
    for (const state of listDistinctStates(run, node))
      for (const [name, value] of listValues(context, node, state, violation)) {
        const line: Line = [
          ["muted", name],
          ["strong", value],
        ];
        widest = Math.max(widest, Math.ceil(measureLine(ruler, line)) + 1);
        if (widest >= limit) return limit + COLUMN_GAP;
      }
  return widest && widest + COLUMN_GAP;
}

/** Draw a node's fields, centered on its lifeline. They share the height of a row. */
export function drawState(viewport: Viewport, node: number, state: NodeState) {
  const { ruler, layout } = viewport;
  const { violation, columnWidth, right, toY } = layout;
  const height = Math.min(toY(1) - toY(0) - ROW_GAP, 2 * toY(0) - 4);
  let room = clamp(Math.floor(height / TEXT_HEIGHT), 1, MAX_LINES);
  const wrap = ([name, value]: string[], maxLines: number) =>
    wrapPair(ruler, ["muted", name], ["strong", value], columnWidth - COLUMN_GAP, maxLines);

  // A default field that would be cut comes after those that can be read.
  const traced = listTracedFields(viewport, node, violation);
  const rank = (value: string[]) =>
    Number(
      !traced.includes(value[0]) && !isWhole(wrap(value, clamp(room - 1, 1, MAX_LINES_PER_FIELD))),
    );
  const values = listValues(viewport, node, state, violation).sort((a, b) => rank(a) - rank(b));

  // It is better to leave out a field than to cut every one, so each may take two lines.
  const needs = values.map((value) => wrap(value, 2).length);
  const getNeed = (count: number) =>
    needs.slice(0, count).reduce((sum, need) => sum + need, count < values.length ? 1 : 0);
  let count = values.length;
  while (count > 1 && getNeed(count) > room) count--;
  room -= getNeed(count);
  const fields = values.slice(0, count).map((value, i) => {
    const lines = wrap(value, clamp(needs[i] + room, 1, MAX_LINES_PER_FIELD));
    room -= lines.length - needs[i];
    return lines;
  });
  if (count < values.length && room >= 0)
    fields.push([[["muted", `+${values.length - count} more`]]]);

  let top = toY(node) - (TEXT_HEIGHT * fields.flat().length) / 2;
  const elements = fields.map((lines) => {
    const el = svg("g.field", drawLines(lines, right + COLUMN_GAP, top));
    top += TEXT_HEIGHT * lines.length;
    return el;
  });
  return g(attrs({ "data-at": node }), elements);
}
