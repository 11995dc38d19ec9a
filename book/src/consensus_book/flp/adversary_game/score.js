/* Scoreboard and status line of the adversary game. */

import { attrs, h } from "#widgets/shared/dom.js";
import { swatch } from "#widgets/shared/glyphs.js";
import { pluralize } from "#widgets/shared/text.js";
import { formatScore } from "./high_scores.js";
import { renderOutcomeIcon, getUrgency, getSettledValue, describeEvent } from "./event_labels.js";

const MAX_ROUND_MARKS = 24; // More would not fit.

/** @typedef {ReturnType<typeof import("./template.js").createTemplate>} Page */

/**
 * Return whether the outcome can no longer change.
 * @type {(state: EventOutcome[0]) => boolean}
 */
export const isOver = (state) => state === "univalent" || state === "decided" || state === "stuck";

/**
 * @param {Page} page
 * @param {GameStatus} status
 */
export function drawCounters({ events, rounds }, status) {
  events.value.textContent = status.kept;
  events.label.textContent = `${status.kept === 1 ? "event" : "events"} survived`;
  rounds.value.textContent = status.rounds;
  rounds.label.textContent = `fair ${status.rounds === 1 ? "round" : "rounds"}`;
}

/**
 * @param {Page} page
 * @param {Run} run
 * @param {number} k
 * @param {GameStatus} status
 */
export function drawStatus(
  { box, rounds, roundProgress, statusIcon, statusText, oldest },
  run,
  k,
  status,
) {
  const { state, caption: text } = status;
  const [done, total] = status.round;
  const hasEnded = isOver(state);
  rounds.el.title = hasEnded
    ? ""
    : `A round ends once every event pending at its start has happened (${done} of ${total} so far)`;
  roundProgress.replaceChildren(
    ...Array.from({ length: Math.min(total, MAX_ROUND_MARKS) }, (_, i) =>
      h(i < done ? "i.on" : "i"),
    ),
  );
  roundProgress.hidden = hasEnded;
  box.dataset.state = state;
  statusIcon.replaceChildren(
    ...(state === "bivalent"
      ? run.values.slice(0, 4).map(([, slot]) => swatch(slot))
      : [renderOutcomeIcon(run, [state, getSettledValue(run, k)])]),
  );
  statusText.textContent = text;
  drawOldest(oldest, run, hasEnded ? null : status.oldest);
}

/**
 * @param {HTMLElement} element
 * @param {Run} run
 * @param {PendingEvent | null} waiting
 */
function drawOldest(element, run, waiting) {
  element.hidden = !waiting?.waits;
  if (!waiting?.waits) return;
  element.style.setProperty("--urgency", getUrgency(waiting));
  element.replaceChildren(
    h("span.cl-bar", attrs({ "aria-hidden": true }), h("i")),
    h(
      "span",
      `${describeEvent(run, waiting.event)} has waited for `,
      h("b", pluralize(waiting.waits, "event")),
    ),
  );
}

/**
 * @param {HTMLElement} highScore
 * @param {import("./high_scores.js").GameScore} [score]
 */
export function drawHighScore(highScore, score) {
  highScore.hidden = !score;
  if (score) highScore.replaceChildren(h("b", "Your best"), h("span", formatScore(score)));
}
