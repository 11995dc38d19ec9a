/*
 * Decides which of a node's fields are in view at each step, if there is room for only some.
 *
 * The fields that a violated property reads are always in view. Any other comes into view when a
 * step changes it. It takes the row of the field that has gone longest without a change, and keeps
 * that row until it is replaced in turn, so the rest never move.
 */

import type { Run } from "../scene/run.ts";
import { addMachineState } from "./nodes.ts";
import type { Context } from "./view.ts";

export interface FieldRows {
  /** For each row, the fields that are ever in it. */
  occupants: string[][];
  /** Return the field in each row after step k. */
  getNames(k: number): string[];
  /** Such as "+2 more", or "" if all are in view. */
  note: string;
}

/** Return the fields that a node may show, or null if its figure or its class has chosen them. */
export const getCandidates = ({ run, fields }: Context, node: number) =>
  fields?.[node] ? null : (run.telling?.[node] ?? null);

/** Return the candidates that a violated property reads, of this node or of another. */
export function listReadFields(context: Context, node: number) {
  const reads = context.run.properties.flatMap(({ reads = [], quiet }) => (quiet ? [] : reads));
  const isRead = (name: string) => reads.some(([, field]) => field === name);
  return (getCandidates(context, node) ?? []).filter(isRead);
}

/** Give each field a row of its own. */
export const fixRows = (names: string[]): FieldRows => ({
  occupants: names.map((name) => [name]),
  getNames: () => names,
  note: "",
});

/** Share some lines among a node's candidates. If they are too few, the last is for the note. */
export function shareRows(context: Context, node: number, lineCount: number): FieldRows {
  const names = addMachineState(context, node, getCandidates(context, node)!);
  if (names.length <= lineCount) return fixRows(names);
  const rowCount = lineCount - 1;
  const pinned = addMachineState(context, node, listReadFields(context, node));
  const first = [...new Set([...pinned, ...names])].slice(0, rowCount);
  const initial = names.filter((name) => first.includes(name));
  const byStep = replayRows(context.run, node, { names, pinned, initial });
  const distinct = [...new Set(byStep)];
  return {
    occupants: initial.map((_, row) => [...new Set(distinct.map((rows) => rows[row]))]),
    getNames: (k) => byStep[k],
    note: `+${names.length - rowCount} more`,
  };
}

/** Return the field in each row, by step. */
function replayRows(
  { steps }: Run,
  node: number,
  { names, pinned, initial }: Record<"names" | "pinned" | "initial", string[]>,
) {
  const changedAt = new Map<string, number>();
  const getAge = (name: string) => -(changedAt.get(name) ?? -1);
  let rows = initial;
  const byStep = [rows];
  for (const [i, { set }] of steps.entries()) {
    const changed = (set?.[node]?.fields ?? []).map(([name]) => name);
    for (const name of changed) changedAt.set(name, i);
    for (const name of changed) {
      if (rows.includes(name) || !names.includes(name)) continue;
      const idle = rows.filter((other) => !pinned.includes(other) && !changed.includes(other));
      const oldest = idle.sort((a, b) => getAge(a) - getAge(b)).at(-1);
      rows = rows.map((other) => (other === oldest ? name : other));
    }
    byStep.push(rows);
  }
  return byStep;
}
