/* Scoreboard of the duel. */

import { attrs, h } from "#widgets/shared/dom.js";
import { signIcon, swatch } from "#widgets/shared/glyphs.js";
import { createStore } from "#widgets/shared/store.js";
import { pluralize } from "#widgets/shared/text.js";

const MAX_AGE = 12; // Age, in events, at which the indicator is full.

/* High score for each mode, stored for the lifetime of the tab. */
export const highScores = createStore("sessionStorage", "duel", (best) =>
  Object.fromEntries(
    Object.entries(best).filter(([, outbidCount]) => Number.isFinite(outbidCount)),
  ),
);

/**
 * Draw the scoreboard after `k` steps.
 * @param {ReturnType<typeof import("./template.js").createTemplate>} page
 * @param {Run & { duel: DuelPart }} run
 * @param {number} k
 * @param {{ clock: boolean, ended: boolean }} options
 */
export function drawScore(page, { duel, T }, k, { clock, ended }) {
  const { outbid, delivered, time, oldest, statusIcon, statusText } = page;
  const [, outbidCount, deliveryCount, age] = duel.standings[k];
  outbid.value.textContent = outbidCount;
  outbid.label.textContent = `${outbidCount === 1 ? "ballot" : "ballots"} outbid`;
  delivered.value.textContent = deliveryCount;
  delivered.label.textContent = `${deliveryCount === 1 ? "delivery" : "deliveries"}`;
  time.el.hidden = !clock;
  time.value.textContent = T[k].toFixed(1);
  time.label.textContent = "time units";
  oldest.hidden = clock || !age || ended;
  oldest.style.setProperty("--urgency", (Math.min(age, MAX_AGE) / MAX_AGE).toFixed(2));
  oldest.replaceChildren(
    h("span.cl-bar", attrs({ "aria-hidden": true }), h("i")),
    h("span", "Oldest message: ", h("b", pluralize(age, "event")), " old"),
  );
  page.box.dataset.state = ended ? "decided" : "open";
  statusIcon.replaceChildren(ended ? signIcon("cross") : swatch(0), ...(ended ? [] : [swatch(1)]));
  statusText.textContent = ended
    ? `${duel.chosen?.caption} The duel is over.`
    : "Nothing is chosen yet.";
}

/**
 * @param {Element} highScore
 * @param {number} [best]
 */
export function drawHighScore(highScore, best = 0) {
  highScore.toggleAttribute("hidden", !best);
  highScore.replaceChildren(h("b", "Your best"), h("span", `${pluralize(best, "ballot")} outbid`));
}
