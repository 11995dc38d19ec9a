/*
 * Lists the events that the reader can choose after a step, without asking Python.
 *
 * A recorded scene's `next` says, for each kind of event, in what range of steps each one is
 * enabled. To keep that small, it leaves out what follows from the messages in flight.
 */

import { isInFlight, type Run } from "./run.ts";
import type { Message, Move, MoveRow, Moves } from "./types.ts";

export interface EnabledEvent {
  move: Move;
  /** Only uncommon events have a group. */
  group?: string;
}

function toMove(kind: string, [id, _first, _last, text]: MoveRow): Move {
  if (kind === "drop") return { kind, msg: id };
  if (kind === "propose") return { kind, node: id, value: text };
  if (kind === "timeout") return { kind, node: id, name: text };
  return { kind, node: id };
}

/** Return the events enabled after k steps. */
export function getEnabledEvents(run: Run, next: Moves, k: number): EnabledEvent[] {
  const isEnabled = ([_id, first, last]: MoveRow) => first <= k && k <= (last ?? run.stepCount);
  const isPending = (message: Message) => isInFlight(message, k);
  const fromRows = (kind: string, group?: string) =>
    (next[kind] ?? []).filter(isEnabled).map((row) => ({ move: toMove(kind, row), group }));
  const fromMessages = (kind: string, messages: Message[], group?: string) =>
    messages.map(({ id }) => ({ move: { kind, msg: id }, group }));

  // A message that has no rows of its own can be delivered whenever it is in flight.
  const listed = new Set(next.deliver?.map(([id]) => id));
  const enabled = new Set(next.deliver?.filter(isEnabled).map(([id]) => id));
  const deliverable = run.messages.filter((message) =>
    listed.has(message.id) ? enabled.has(message.id) : isPending(message),
  );
  const repeatable = deliverable.filter((message) => !isPending(message));
  const unreliable = run.network === "lossy" ? run.messages.filter(isPending) : [];
  return [
    ...fromRows("propose"),
    ...fromMessages("deliver", deliverable.filter(isPending)),
    ...fromRows("timeout"),
    ...fromMessages("deliver", repeatable, "again"),
    ...fromMessages("drop", unreliable, "drop"),
    ...fromMessages("duplicate", unreliable, "duplicate"),
    ...fromRows("drop", "drop"),
    ...fromRows("crash", "crash"),
    ...fromRows("restart", "restart"),
  ];
}
