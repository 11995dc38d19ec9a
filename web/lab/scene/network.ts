/*
 * Finds the links that are down, so that a view can draw them.
 *
 * A link is missing if the system never has it, and blocked during an outage, such as a partition.
 * Either is a "cut". Both are read from the serialized run that a scene carries.
 *
 * `run.run` is that serialized run: the field `run` of a scene, whose type is `RunJson`.
 */

import type { Run } from "./run.ts";
import type { Link, Message, RunJson } from "./types.ts";

/** The periods of simulated time in which a link is blocked. */
interface Outages {
  link: Link;
  periods: { start: number; end: number }[];
}

const toKey = (from: number, to: number) => `${from},${to}`;

const indexes = new WeakMap<RunJson, Map<string, Outages>>();

/** Return the outages of each link that has any, by its key. */
function indexOutages(json: RunJson | undefined): Map<string, Outages> {
  if (!json?.outages) return new Map();
  const known = indexes.get(json);
  if (known) return known;

  const index = new Map<string, Outages>();
  for (const [start, end, links] of json.outages)
    for (const link of links) {
      const key = toKey(...link);
      if (!index.has(key)) index.set(key, { link, periods: [] });
      index.get(key)!.periods.push({ start, end: end ?? Infinity });
    }
  indexes.set(json, index);
  return index;
}

const isDuring = (time: number, { periods }: Outages) =>
  periods.some(({ start, end }) => start <= time && time < end);

/** Return the links that are blocked at a simulated time. */
export function findBlockedLinks(json: RunJson | undefined, time: number) {
  const blocked = [...indexOutages(json).values()].filter((outages) => isDuring(time, outages));
  return blocked.map(({ link }) => link);
}

/** Return the links that the system never has. */
function findMissingLinks(json: RunJson | undefined) {
  if (!json?.system?.links) return [];
  const { n: nodeCount, links } = json.system;
  const present = new Set(links.map((link) => toKey(...link)));
  const missing: Link[] = [];
  for (let from = 0; from < nodeCount; from++)
    for (let to = 0; to < nodeCount; to++)
      if (from !== to && !present.has(toKey(from, to))) missing.push([from, to]);
  return missing;
}

/** Return the links that are missing or blocked after k steps. */
export const findCuts = (run: Run, k: number) => [
  ...findMissingLinks(run.run),
  ...findBlockedLinks(run.run, run.simulatedTimes[k]),
];

/** Return whether a message's link is blocked after k steps. */
export function isBlocked(run: Run, { from, to }: Message, k: number) {
  const outages = indexOutages(run.run).get(toKey(from, to));
  return outages !== undefined && isDuring(run.simulatedTimes[k], outages);
}

/**
 * If a message is lost on a blocked link, return a step at which the link is blocked: the step that
 * sends it, or else the one that drops it. That may be 0, so compare the result with undefined.
 */
export function findCutStep(run: Run, message: Message) {
  if (message.fate !== "drop") return;
  return [message.sent, message.end!].find((k) => isBlocked(run, message, k));
}

/** Return whether a message is lost although its link is up. */
export const isLostAtRandom = (run: Run, message: Message) =>
  message.fate === "drop" && findCutStep(run, message) === undefined;
