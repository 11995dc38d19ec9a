/* What the run has come to: the missions and the narration. */

import { useRef, useState } from "preact/hooks";
import { joinWords } from "#lab/shared/text.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Popup } from "#lab/ui/popup.tsx";
import type { LiveRun, Mission } from "./live_run.ts";

const VISIBLE_NOTES = 2;

export function Missions({ live }: { live: LiveRun }) {
  const { missions } = live.excerpt.value;
  const [open, setOpen] = useState<{ mission: Mission; button: Element } | null>(null);
  const done = useRef<Record<string, string>>({}).current; // They stay done in later runs.
  for (const { mission, text } of live.notes.value) if (mission) done[mission] ??= text;
  const praise = ({ id }: Mission) => done[id] && `Done! ${done[id]}`;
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

export function Story({ live }: { live: LiveRun }) {
  const [run, k] = [live.run.value, live.k.value];
  const violation = run.violations.find(({ violated }) => violated <= k);
  const failure = violation && `${violation.name} is violated: ${violation.why}.`;
  const notes = live.notes.value.slice(-VISIBLE_NOTES).reverse();
  return (
    <div class="cl-story">
      <p class="cl-violation" role="status">
        {live.stop.value?.text ?? failure}
      </p>
      <p class="cl-outage" role="status">
        {describeNetwork(live)}
      </p>
      <div class="cl-notes">
        {notes.map(({ text }) => (
          <p>{text}</p>
        ))}
        {!notes.length && (
          <p>There's no leader yet. Whoever times out first will start an election.</p>
        )}
      </div>
    </div>
  );
}

function describeNetwork({ run, network }: LiveRun) {
  const [{ names }, { isolated, blocked }] = [run.value, network.value];
  const [inside, outside] = [true, false].map((side) =>
    joinWords(names.filter((_, i) => isolated.includes(i) === side)),
  );
  const links = joinWords(blocked.map(([a, b]) => `${names[a]} → ${names[b]}`));
  const sentences = [inside && `${inside} can't reach ${outside}.`, links && `Blocked: ${links}.`];
  return sentences.filter(Boolean).join(" ") || null;
}
