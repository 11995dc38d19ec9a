/* The row of missions. Below it is the hint that the reader has opened or, at the end, the conclusion. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Icon } from "#lab/ui/icons.tsx";
import { useServices } from "#lab/ui/services.ts";
import type { LiveRun } from "./live_run.ts";
import type { Progress } from "./progress.ts";
import type { Mission } from "./types.ts";

const NEXT_PAGE = { title: "Why Raft needs each rule", url: "raft_rules.html" };

export function Missions({ live, done }: { live: LiveRun; done: Progress["done"] }) {
  const { missions, spec } = live.excerpt.value;
  const ref = useRef<HTMLDivElement>(null);
  const [openId, setOpenId] = useState<string | null>(null);
  const open = missions.find(({ id }) => id === openId);
  const next = missions.find(({ id }) => !done[id]);
  const isFinished = !next && !spec.own; // The reader's own Raft lacks the last mission.
  const isAtStart = missions.every(({ id }) => !done[id]);

  // The last mission and a reset both use the settings, from where this row may be out of view.
  const shown = useRef(done);
  useLayoutEffect(() => {
    if (done === shown.current) return;
    shown.current = done;
    if (!isFinished && !isAtStart) return;
    setOpenId(null);
    requestAnimationFrame(() => ref.current?.scrollIntoView({ block: "nearest" }));
  }, [done]);

  function renderButton(mission: Mission, index: number) {
    const { id, title } = mission;
    const isOpen = mission === open;
    return (
      <button
        data-mission={id}
        data-done={done[id] ? "" : undefined}
        aria-label={`Mission ${index + 1}: ${title}${done[id] ? ", done" : ". Hint"}`}
        aria-current={mission === next ? "step" : undefined}
        aria-expanded={isOpen}
        onClick={() => setOpenId(isOpen ? null : id)}
      >
        <i>{done[id] ? <Icon name="check" /> : index + 1}</i>
        <span class="cl-mission-title">
          <small>
            Mission {index + 1} of {missions.length}
          </small>
          {title}
        </span>
        {mission === next && <span class="cl-hint-label">{isOpen ? "Hide" : "Hint"}</span>}
      </button>
    );
  }
  function renderDetails(mission: Mission) {
    const { id, title, hint } = mission;
    if (mission === next) return <p>{hint}</p>;
    return (
      <p>
        <b>{done[id] ? `${title}: done!` : `${title}.`}</b> {done[id] ?? hint}
      </p>
    );
  }
  return (
    <div ref={ref} class="cl-missions" role="group" aria-label="Missions" aria-live="polite">
      <div class="cl-mission-list">{missions.map(renderButton)}</div>
      {open && renderDetails(open)}
      {isFinished && <Conclusion />}
    </div>
  );
}

function Conclusion() {
  const { isNotebook } = useServices(); // There, the cell below has the link.
  const { title, url } = NEXT_PAGE;
  return (
    <p>
      <b>You broke Raft!</b> It survives split votes, two leaders and overwritten entries, because
      none of them undoes a commit. To lose a committed entry, you had to turn off a rule. Next:{" "}
      {isNotebook ? `“${title},” linked below` : <a href={url}>{title}</a>}.
    </p>
  );
}
