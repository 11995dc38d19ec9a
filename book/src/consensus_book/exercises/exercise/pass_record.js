/* Persistent record of passed exercises and their best scores. */

import { createStore, isRecord } from "#widgets/shared/store.js";

/**
 * The unit label for each score.
 * @type {Record<string, (cost: number) => string>}
 */
export const UNITS = {
  messages: (cost) => (cost === 1 ? "message" : "messages"),
  delays: (cost) => (cost === 1 ? "delay" : "delays"),
  disk: () => "on disk",
};

/** @param {string} name */
const openStore = (name) =>
  createStore("localStorage", `passed ${name}`, ({ passed, least }) => ({
    passed: passed === true,
    least: /** @type {Record<string, number>} */ (
      Object.fromEntries(
        Object.entries(isRecord(least) ? least : {}).filter(([, cost]) => Number.isFinite(cost)),
      )
    ),
  }));

/**
 * Record that an exercise was passed, keeping the lowest cost for each score.
 * @param {string} name
 * @param {Score[]} [scores]
 */
export function recordPass(name, scores = []) {
  const { least } = readPassRecord(name);
  for (const { name: measure, yours } of scores)
    least[measure] = Math.min(yours, least[measure] ?? yours);
  openStore(name).write({ passed: true, least });
}
/** @param {string} name */
export const readPassRecord = (name) => openStore(name).read();
