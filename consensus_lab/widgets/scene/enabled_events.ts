/* Decodes the events enabled at a step from the step ranges stored in a scene. */

import { isInFlight, type Run } from "./run.ts";
import type { MoveRow, Moves } from "./types.ts";

export interface EnabledEvent {
  kind: string;
  /** A message or node ID. */
  id: number;
  /** A value or timer name. */
  text?: string;
  /** Only uncommon events have a group. */
  group?: string;
}

/** Return the events enabled after k steps. */
export function getEnabledEvents(run: Run & { next: Moves }, k: number): EnabledEvent[] {
  const isEnabled = ([, first, last]: MoveRow) => first <= k && k <= (last ?? run.N);
  const isPending = ({ id }: { id: number }) => isInFlight(run.messages[id], k);
  const decode = (kind: string, group?: string) =>
    (run.next[kind] ?? []).filter(isEnabled).map(([id, , , text]) => ({ kind, id, text, group }));

  // A message that has no rows of its own can be delivered whenever it is in flight.
  const listed = new Set(run.next.deliver?.map(([id]) => id));
  const enabled = new Set(decode("deliver").map(({ id }) => id));
  const deliveries = run.messages
    .filter((m) => (listed.has(m.id) ? enabled.has(m.id) : isPending(m)))
    .map(({ id }) => ({ kind: "deliver", id }));
  const droppable = run.network === "lossy" ? run.messages.filter(isPending) : [];
  return [
    ...decode("propose"),
    ...deliveries.filter(isPending),
    ...decode("timeout"),
    ...deliveries.flatMap((event) => (isPending(event) ? [] : [{ ...event, group: "again" }])),
    ...["drop", "duplicate"].flatMap((kind) =>
      droppable.map(({ id }) => ({ kind, id, group: kind })),
    ),
    ...decode("drop", "drop"),
    ...decode("crash", "crash"),
    ...decode("restart", "restart"),
  ];
}
