/* The narration, which says what the run has come to. */

import { joinWords } from "#lab/shared/text.ts";
import { Notice } from "#lab/ui/notice.tsx";
import type { LiveRun } from "./live_run.ts";

const VISIBLE_NOTES = 2;

/** What Python is doing, any failure, the faults in the network, and the latest notes. */
export function Story({ live }: { live: LiveRun }) {
  const run = live.run.value;
  const k = live.k.value;
  const violation = run.violations.find(({ violated }) => violated <= k);
  const failure = violation && `${violation.name} is violated: ${violation.why}.`;
  const notes = live.notes.value.slice(-VISIBLE_NOTES).reverse();
  const showsPrefetch = live.isStalled.value && !live.tasks.status.value;
  return (
    <div class="cl-story">
      <Notice tasks={showsPrefetch ? live.background : live.tasks} canCancel={!showsPrefetch} />
      <p class="cl-violation" role="status">
        {live.stop.value?.text ?? failure}
      </p>
      <p class="cl-outage" role="status">
        {describeNetwork(live)}
      </p>
      <div class="cl-notes">
        {notes.map(({ text }, i) => (
          <p>
            {text}
            {i === 0 && live.isFastForwarding.value && (
              <span> Fast-forwarding to the first timeout…</span>
            )}
          </p>
        ))}
        {!notes.length && (
          <p>There's no leader yet. Whoever times out first will start an election.</p>
        )}
      </div>
      {!live.hasActedOnServer.value && (
        <p class="cl-instruction">Click a server to crash it or cut it off.</p>
      )}
    </div>
  );
}

function describeNetwork({ run, network }: LiveRun) {
  const { names } = run.value;
  const { isolated, blocked } = network.value;
  const sentences = [];
  if (isolated.length > 0) {
    const inside = names.filter((_, node) => isolated.includes(node));
    const outside = names.filter((_, node) => !isolated.includes(node));
    sentences.push(`${joinWords(inside)} can't reach ${joinWords(outside)}.`);
  }
  if (blocked.length > 0) {
    const links = blocked.map(([sender, receiver]) => `${names[sender]} → ${names[receiver]}`);
    sentences.push(`Blocked: ${joinWords(links)}.`);
  }
  return sentences.length > 0 ? sentences.join(" ") : null;
}
