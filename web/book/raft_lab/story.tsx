/* The narration, which says what the run has come to. */

import { joinWords } from "#lab/shared/text.ts";
import { Notice } from "#lab/ui/notice.tsx";
import type { LiveRun } from "./live_run.ts";
import { describeMoves } from "./moves.ts";
import type { Progress } from "./progress.ts";
import type { Note } from "./types.ts";

const VISIBLE_NOTES = 2;

/** What Python is doing, any failure, the faults in the network, and the latest notes. */
export function Story({ live, progress }: { live: LiveRun; progress: Progress }) {
  const run = live.run.value;
  const k = live.k.value;
  const violation = run.violations.find(({ violated }) => violated <= k);
  const isOnMission = progress.attempt.value || progress.outcome.value; // which explains it instead
  const failure = violation && !isOnMission && `${violation.name} is violated: ${violation.why}.`;
  const notes = listLatest(live.notes.value, progress.keyNote.value);
  const instruction = getInstruction(live, progress);
  const showsPrefetch = live.isStalled.value && !live.tasks.status.value;
  return (
    <div class="cl-story">
      <Notice
        tasks={showsPrefetch ? live.background : live.tasks}
        canCancel={!showsPrefetch}
        retryLabel={progress.attempt.value ? "Load Python" : "Try again"}
      />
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
      {instruction && <p class="cl-instruction">{instruction}</p>}
    </div>
  );
}

/** Return the notes to show, latest first. They end with `keyNote`, if there is one. */
function listLatest(notes: Note[], keyNote?: Note) {
  const latest = keyNote ? [keyNote] : [];
  for (const note of [...notes].reverse()) {
    if (latest.length === VISIBLE_NOTES) break;
    if (keyNote && note.time >= keyNote.time) continue;
    const isReplaced = note.topic && latest.some(({ topic }) => topic === note.topic);
    if (!isReplaced) latest.push(note);
  }
  return latest;
}

function getInstruction(live: LiveRun, progress: Progress) {
  const { names } = live.run.value;
  const attempt = progress.attempt.value;
  const queued = live.queued.value;
  const isLoading = live.tasks.status.value?.isBusy && !live.isPythonReady();
  if (isLoading && queued.length) return `Waiting to ${describeMoves(queued, names)}.`;
  if (attempt?.isShown && progress.outcome.value)
    return `Solution: ${describeMoves(attempt.mission.solution, names)}.`;
  if (attempt?.isShown || attempt?.replay) return null;
  if (attempt) return live.isAtOrigin.value ? `Pick a server. ${attempt.mission.tip}` : null;
  return live.hasActedOnServer.value ? null : "Click a server to crash it or cut it off.";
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
