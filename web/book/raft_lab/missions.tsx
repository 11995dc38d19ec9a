/* The row of missions. Below it is the *brief*: the current one's situation, hint or outcome. */

import { useLayoutEffect, useState } from "preact/hooks";
import { findFocused, NO_SCROLL, useKeptFocus } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { useServices } from "#lab/ui/services.ts";
import type { LiveRun } from "./live_run.ts";
import { describeMoves } from "./moves.ts";
import type { Outcome, Progress } from "./progress.ts";
import type { Mission } from "./types.ts";

const NEXT_PAGE = { title: "Why Raft needs each rule", url: "raft_rules.html" };

interface Props {
  live: LiveRun;
  progress: Progress;
}

export function Missions({ live, progress }: Props) {
  const ref = useKeptFocus();
  const { missions, spec } = live.excerpt.value;
  const done = progress.done.value;
  const attempt = progress.attempt.value;
  const outcome = progress.outcome.value;
  const open = (outcome ?? attempt)?.mission;
  const current = open ?? progress.firstUnfinished.value;
  const verb = spec.own ? "Hint" : "Start";

  useLayoutEffect(() => {
    if (!outcome) return;
    const row = ref.current!;
    row.scrollIntoView({ block: "nearest" });
    // The button that started playback is gone, so put the keyboard on the way forward.
    if (findFocused(row)) row.querySelector<HTMLElement>(".cl-next")?.focus(NO_SCROLL);
  }, [outcome]);

  function renderButton(mission: Mission, index: number) {
    const { id, title } = mission;
    const isCurrent = id === current?.id;
    return (
      <button
        data-mission={id}
        data-done={done[id] ? "" : undefined}
        aria-label={`Mission ${index + 1}: ${title}${done[id] ? ", done" : ""}. ${verb}`}
        aria-current={isCurrent ? "step" : undefined}
        onClick={() => progress.start(mission)}
      >
        <i>{done[id] ? <Icon name="check" /> : index + 1}</i>
        <span class="cl-mission-title">
          <small>
            Mission {index + 1} of {missions.length}
            {done[id] && ": done!"}
          </small>
          {title}
        </span>
        {isCurrent && !open && <span class="cl-start-label">{verb}</span>}
      </button>
    );
  }
  return (
    <div ref={ref} class="cl-missions" role="group" aria-label="Missions" aria-live="polite">
      <div class="cl-mission-list">
        {missions.map(renderButton)}
        {attempt && (
          <button class="cl-leave" onClick={() => progress.leave()}>
            {spec.own ? "Hide hint" : "Sandbox"}
          </button>
        )}
      </div>
      {progress.hasBrief.value && <Brief live={live} progress={progress} />}
    </div>
  );
}

function Brief({ live, progress }: Props) {
  const ref = useKeptFocus();
  const { isNotebook } = useServices(); // There, the cell below has the link to the next page.
  const { missions, spec } = live.excerpt.value;
  const attempt = progress.attempt.value;
  const outcome = progress.outcome.value;
  const hasMissed = progress.hasMissed.value;
  // The mission whose hint the reader has opened, and whether they had already missed by then.
  const [hint, setHint] = useState<{ id: string; isAfterMiss: boolean } | null>(null);
  const hasHint = !!attempt && hint?.id === attempt.mission.id;
  const isUntouched = live.isAtOrigin.value && !live.tasks.status.value;

  function getText() {
    if (outcome) return outcome.text;
    if (!attempt) return "You broke Raft, but only with a rule off.";
    const { mission, isShown, replay } = attempt;
    if (progress.intactReplay.value) return "The same moves, with the rule on…";
    if (replay) return "You've changed the moves. Every rule is still on.";
    if (hasMissed && !(hasHint && hint.isAfterMiss))
      return "No win yet. Make another move, or try again from the start.";
    if (isShown) return `Watch: ${describeMoves(mission.solution, live.run.value.names)}.`;
    return hasHint || spec.own ? mission.hint : mission.situation;
  }
  function renderNextPage() {
    const { title, url } = NEXT_PAGE;
    if (isNotebook) return <span>Next: “{title},” linked below.</span>;
    return (
      <a class="cl-next" href={url}>
        {title}
      </a>
    );
  }
  function renderAfterWin(win: Outcome) {
    if (win.mission.id === "lost")
      return (
        <button class="cl-next" onClick={() => progress.replay(win)}>
          Replay my attack with the rule on
        </button>
      );
    const later = missions.slice(missions.findIndex(({ id }) => id === win.mission.id) + 1);
    const unfinished = later.find(({ id }) => !progress.done.value[id]);
    const next = unfinished && !attempt?.isShown ? unfinished : later[0];
    return (
      <button class="cl-next" onClick={() => progress.start(next)}>
        Next mission
      </button>
    );
  }
  function renderHelp(mission: Mission) {
    if (hasHint) return <button onClick={() => progress.show(mission)}>Show me</button>;
    return (
      <button onClick={() => setHint({ id: mission.id, isAfterMiss: hasMissed })}>Hint</button>
    );
  }
  function renderFirstOffer() {
    if (attempt?.replay) return !outcome && progress.intactReplay.value ? null : renderNextPage();
    if (outcome) return renderAfterWin(outcome);
    if (!attempt) return renderNextPage();
    return attempt.isShown ? null : renderHelp(attempt.mission);
  }
  function tryAgain() {
    setHint(hint && { ...hint, isAfterMiss: false });
    progress.start((outcome ?? attempt)!.mission);
  }
  return (
    <div ref={ref} class="cl-brief" data-win={outcome ? "" : undefined} tabindex={-1}>
      <p>{getText()}</p>
      {!spec.own && (
        <div class="cl-offers">
          {renderFirstOffer()}
          {attempt && !isUntouched && <button onClick={tryAgain}>Try again</button>}
          {outcome && !attempt && <button onClick={() => live.player.play()}>Play on</button>}
        </div>
      )}
    </div>
  );
}
