/* Finds the links that are down. A link is a [sender, receiver] pair. */

import type { Run } from "./run.ts";
import type { Message, RunJson } from "./types.ts";

type Period = [start: number, end: number];

const indexes = new WeakMap<RunJson, Map<string, Period[]>>();

/** Return the periods in which a partition blocks each link, by "sender,receiver". */
function indexOutages(run: RunJson | undefined): Map<string, Period[]> {
  if (!run?.outages) return new Map();
  if (!indexes.has(run)) {
    const index = new Map<string, Period[]>();
    for (const [start, end, links] of run.outages)
      for (const link of links.map(String)) {
        if (!index.has(link)) index.set(link, []);
        index.get(link)!.push([start, end ?? Infinity]);
      }
    indexes.set(run, index);
  }
  return indexes.get(run)!;
}

const isDuring = (time: number, periods: Period[] = []) =>
  periods.some(([start, end]) => start <= time && time < end);

/** Return the links that a partition blocks at a simulated time. */
export const findBlockedLinks = (run: RunJson | undefined, time: number) =>
  [...indexOutages(run)].flatMap(([link, periods]) =>
    isDuring(time, periods) ? [link.split(",").map(Number)] : [],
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
  isDuring(T[k], indexOutages(run).get(`${m.from},${m.to}`));

/** If a message is lost on a link that is down, return a step at which it is down. */
export function findCutStep(run: Run, m: Message) {
  if (m.fate !== "drop") return;
  return [m.sent, m.end!].find((k) => isBlocked(run, m, k));
}
