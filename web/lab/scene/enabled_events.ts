/*
 * Lists the events that the reader can choose after a step, without asking Python.
 *
 * A recorded scene's `next` says, for each kind of event, in what range of steps each one is
 * enabled. To keep that small, it leaves out what follows from the messages in flight.
 *
 * A row is `[id, first, last, text]`. For example, `timeout: [[2, 5, 8, "election"]]` says that
 * node 2's election timer can fire after any of steps 5 to 8. The table is built by
 * consensus_lab/viz/scene/enabled_events.py.
 */

import { isInFlight, type Run } from "./run.ts";
import type { Message, EventRequest, MoveRow, Moves } from "./types.ts";

export interface EnabledEvent {
  move: EventRequest;
  /** The heading under which panels/moves.tsx lists it. Only uncommon events have one. */
  group?: string;
}

function toMove(kind: string, [id, _first, _last, text]: MoveRow): EventRequest {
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
  // These are no longer in flight, but their rows say that they can be delivered again.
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
