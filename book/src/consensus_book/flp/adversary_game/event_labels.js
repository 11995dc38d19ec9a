/* Labels and icons that show an event's outcome and how long it has been pending. */

import { attrs, h } from "#widgets/shared/dom.js";
import { nodeIcon, signIcon, swatch } from "#widgets/shared/glyphs.js";

const MAX_AGE = 12; // Age, in events, at which urgency reaches 1.
/** @type {Record<string, string>} */
const OUTCOME_LABELS = { bivalent: "open", stuck: "stuck", unknown: "unknown" };

/** @param {Move} event */
export const getMoveKey = ({ kind, msg, node, name, value }) =>
  [kind, msg ?? node, name ?? value ?? ""].join(" ");

/** @param {Pick<PendingEvent, "waits">} event */
export const getUrgency = ({ waits }) => (Math.min(waits, MAX_AGE) / MAX_AGE).toFixed(2);
/**
 * Render an age badge if `event` is the oldest pending event, or return null.
 * @param {PendingEvent | null | undefined} oldest
 * @param {Move} event
 */
export const renderAge = (oldest, event) =>
  oldest?.waits && getMoveKey(oldest.event) === getMoveKey(event)
    ? h("b.cl-age", attrs({ style: `--urgency: ${getUrgency(oldest)}` }), `age ${oldest.waits}`)
    : null;
/**
 * Return a short label for an outcome.
 * @param {EventOutcome} outcome
 */
export const describeOutcome = ([kind, value]) =>
  kind === "univalent"
    ? `${value} only`
    : kind === "decided"
      ? `decides ${value}`
      : OUTCOME_LABELS[kind];
/**
 * @param {Run} run
 * @param {EventOutcome} outcome
 */
export function renderOutcomeIcon(run, [kind, value]) {
  if (kind === "univalent") return swatch(run.slot(value));
  if (kind === "decided") return nodeIcon("decided", run.slot(value), 14);
  if (kind === "stuck") return signIcon("none");
  return kind === "bivalent" ? nodeIcon("undecided", "none", 14) : h("i", "?");
}

/**
 * Describe an event as the subject of a sentence.
 * @param {Run} run
 * @param {Move} event
 */
export function describeEvent(run, { kind, msg, node, name, value }) {
  if (kind === "deliver") {
    const message = run.messages[msg ?? 0];
    return `${run.names[message.from]} → ${run.names[message.to]} ${message.label}${message.value === null ? "" : ` ${message.value}`}`;
  }
  return kind === "propose"
    ? `${run.names[node ?? 0]}’s proposal of ${value}`
    : `${run.names[node ?? 0]}’s “${name}” timer`;
}

/**
 * Return the decided value after `k` steps, or the only value still possible.
 * @param {Run} run
 * @param {number} k
 */
export const getSettledValue = (run, k) =>
  run.states[k].find(({ state }) => state === "decided")?.value ?? run.valency[k]?.[0] ?? null;
