/* The reader's actions in words. */

import type { Action } from "./types.ts";

/** Return a phrase such as "send A a command, then reconnect A". */
export const describeMoves = (actions: Action[], names: string[]) =>
  actions.map((action) => describeMove(action, names)).join(", then ");

function describeMove({ kind, node, to }: Action, names: string[]) {
  if (node === undefined) return "send a command";
  const name = names[node];
  if (to !== undefined) return `${kind} ${name} → ${names[to]}`;
  if (kind === "command") return `send ${name} a command`;
  if (kind === "isolate") return `cut off ${name}`;
  if (kind === "timeout") return `time out ${name}`;
  return `${kind} ${name}`;
}
