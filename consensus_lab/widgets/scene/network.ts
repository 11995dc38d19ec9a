/* Finds the links that are down. A link is a [sender, receiver] pair. */

import type { Run } from "./run.ts";
import type { Message, RunJson } from "./types.ts";

/** Return the links that a partition blocks at a simulated time. */
export const findBlockedLinks = (run: RunJson | undefined, time: number) =>
  (run?.outages ?? []).flatMap(([start, end, links]) =>
    start <= time && time < (end ?? Infinity) ? links : [],
  );

/** Return the links that the system never has. */
export function findMissingLinks(run: RunJson | undefined) {
  if (!run?.system?.links) return [];
  const present = new Set(run.system.links.map(String));
  const nodes = [...Array(run.system.n).keys()];
  return nodes.flatMap((i) =>
    nodes.filter((j) => i !== j && !present.has(`${i},${j}`)).map((j) => [i, j]),
  );
}

/** Return the links that are missing or blocked after k steps. */
export const findCuts = ({ run, T }: Run, k: number) => [
  ...findMissingLinks(run),
  ...findBlockedLinks(run, T[k]),
];

/** Return whether a partition blocks a message's link after k steps. */
export const isBlocked = ({ run, T }: Run, m: Message, k: number) =>
  findBlockedLinks(run, T[k]).some(([from, to]) => from === m.from && to === m.to);
