/* What the run has come to: the missions and the narration. */

import { useRef, useState } from "preact/hooks";
import { joinWords } from "#lab/shared/text.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Notice } from "#lab/ui/notice.tsx";
import { Popup } from "#lab/ui/popup.tsx";
import type { LiveRun } from "./live_run.ts";
import type { Mission } from "./types.ts";

const VISIBLE_NOTES = 2;

/** A button for each mission, which shows a hint until it is done. */
export function Missions({ live }: { live: LiveRun }) {
  const { missions } = live.excerpt.value;
  const [open, setOpen] = useState<{ mission: Mission; button: Element } | null>(null);
  // By mission, the note that first completed it. Missions stay done in later runs.
  const done = useRef<Record<string, string>>({}).current;
  for (const { mission, text } of live.notes.value) {
    if (mission) done[mission] ??= text;
  }
  const praise = ({ id }: Mission) => (done[id] ? `Done! ${done[id]}` : undefined);
  return (
    <div class="cl-missions" role="group" aria-label="Missions" aria-live="polite">
      {missions.map((mission, i) => (
        <button
          data-mission={mission.id}
          data-done={praise(mission)}
          title={done[mission.id] ?? "Show a hint"}
          onClick={({ currentTarget }) => setOpen({ mission, button: currentTarget })}
        >
          <i>
            {done[mission.id] ? [<Icon name="check" />, <span class="vh">Done: </span>] : i + 1}
          </i>
          {mission.title}
        </button>
      ))}
      {open && (
        <Popup
          key={open.mission.id}
          label="Hint"
          anchor={() => open.button}
          onClose={() => setOpen(null)}
        >
          <p>{praise(open.mission) ?? open.mission.hint}</p>
        </Popup>
      )}
    </div>
  );
}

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
