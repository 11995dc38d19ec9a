/* Decodes the events enabled at a step from the step ranges stored in a scene. */

import { isInFlight, type Run } from "./run.ts";
import type { Message, Move, MoveRow, Moves } from "./types.ts";

export interface EnabledEvent {
  move: Move;
  /** Only uncommon events have a group. */
  group?: string;
}

function toMove(kind: string, [id, , , text]: MoveRow): Move {
  if (kind === "drop") return { kind, msg: id };
  if (kind === "propose") return { kind, node: id, value: text };
  return kind === "timeout" ? { kind, node: id, name: text } : { kind, node: id };
}

/** Return the events enabled after k steps. */
export function getEnabledEvents(run: Run, next: Moves, k: number): EnabledEvent[] {
  const isEnabled = ([, first, last]: MoveRow) => first <= k && k <= (last ?? run.N);
  const isPending = (m: Message) => isInFlight(m, k);
  const decode = (kind: string, group?: string) =>
    (next[kind] ?? []).filter(isEnabled).map((row) => ({ move: toMove(kind, row), group }));
  const offer = (kind: string, messages: Message[], group?: string) =>
    messages.map(({ id }) => ({ move: { kind, msg: id }, group }));

  // A message that has no rows of its own can be delivered whenever it is in flight.
  const listed = new Set(next.deliver?.map(([id]) => id));
  const enabled = new Set(next.deliver?.filter(isEnabled).map(([id]) => id));
  const deliverable = run.messages.filter((m) =>
    listed.has(m.id) ? enabled.has(m.id) : isPending(m),
  );
  const repeatable = deliverable.filter((m) => !isPending(m));
  const droppable = run.network === "lossy" ? run.messages.filter(isPending) : [];
  return [
    ...decode("propose"),
    ...offer("deliver", deliverable.filter(isPending)),
    ...decode("timeout"),
    ...offer("deliver", repeatable, "again"),
    ...["drop", "duplicate"].flatMap((kind) => offer(kind, droppable, kind)),
    ...["drop", "crash", "restart"].flatMap((kind) => decode(kind, kind)),
  ];
}
