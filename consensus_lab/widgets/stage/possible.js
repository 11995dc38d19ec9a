/* What can happen at a step of a run, from the spans of steps that its scene has for each move. */

import { inFlight } from "./model.js";

/** What can happen: to a message or a node, with a value or a timer; of a group, if it is rarely used. */
/** @typedef {{ kind: string, id: number, text?: string, group?: string }} Line */

/**
 * What can happen after k steps, as { kind, id, text, group }: the id of a message or a node, and for the rarely used a group.
 *
 * @param {Run & { next: Moves }} run
 * @param {number} k
 * @returns {Line[]}
 */
export function possible(run, k) {
  /** @param {MoveRow} given */
  const now = ([, first, last]) => first <= k && k <= (last ?? run.N);
  const { deliver = [] } = run.next;
  /**
   * @param {string} kind
   * @param {string} [group]
   * @returns {Line[]}
   */
  const rows = (kind, group) =>
    (run.next[kind] ?? []).filter(now).map(([id, , , text]) => ({ kind, id, text, group }));
  /** @param {{ id: number }} given */
  const flying = ({ id }) => inFlight(run.messages[id], k);
  const told = new Set(deliver.map(([id]) => id));
  /** @type {Line[]} */
  const deliveries = run.messages
    .filter((m) =>
      told.has(m.id) ? deliver.some((row) => row[0] === m.id && now(row)) : flying(m),
    )
    .map(({ id }) => ({ kind: "deliver", id }));
  const open = run.network === "lossy" ? run.messages.filter(flying) : [];
  return [
    ...rows("propose"),
    ...deliveries.filter(flying),
    ...rows("timeout"),
    ...deliveries.filter((one) => !flying(one)).map((one) => ({ ...one, group: "again" })),
    ...["drop", "duplicate"].flatMap((kind) => open.map(({ id }) => ({ kind, id, group: kind }))),
    ...rows("drop", "drop"),
    ...rows("crash", "crash"),
    ...rows("restart", "restart"),
  ];
}
