/* The "What if" tab: choose the next event, or let the simulator choose. */

import { useLayoutEffect, useState } from "preact/hooks";
import { MoveList } from "../panels/moves.tsx";
import { findBranch, matchesMove } from "../player/branches.ts";
import { getEnabledEvents } from "../scene/enabled_events.ts";
import type { Run } from "../scene/run.ts";
import type { Move, Moves } from "../scene/types.ts";
import { getErrorMessage, isPresent } from "../shared/values.ts";
import { Button } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { useServices } from "../ui/services.ts";
import type { Props } from "./explore.tsx";

/** Return the events that are enabled now, or null until Python lists those of an unrecorded run. */
function useEnabledEvents(explorer: Props["explorer"]) {
  const { request } = useServices();
  const { player, tasks } = explorer;
  const [run, k, isPlaying] = [explorer.run.value, explorer.target.value, player.playing.value];
  const [fetched, setFetched] = useState<{ run: Run; k: number; next: Moves } | null>(null);
  const next = run.next ?? (fetched?.run === run && fetched.k === k ? fetched.next : null);
  useLayoutEffect(() => {
    if (next || isPlaying || !request) return;
    let isCurrent = true;
    request({ type: "moves", run: run.run, at: k }).then(
      ({ next, error }) => isCurrent && (next ? setFetched({ run, k, next }) : tasks.warn(error)),
      (error) => isCurrent && tasks.warn(getErrorMessage(error)),
    );
    return () => void (isCurrent = false);
  }, [run, k, isPlaying]);
  return next && getEnabledEvents(run, next, k);
}

export function WhatIf({ explorer }: Props) {
  const ref = useKeptFocus();
  const { request } = useServices();
  const { player, tasks } = explorer;
  const [run, k] = [explorer.run.value, explorer.target.value];
  const { branches, location } = explorer.session.value;
  const events = useEnabledEvents(explorer);
  // A scripted run can be simulated afresh if its system says what the nodes propose.
  const canSimulate =
    isPresent(branches.value[0].seed) || (!run.annotation && !!run.run.system?.proposals?.length);
  const wait = player.playing.value ? "Pause to see the events." : "Listing the events…";

  function nameBranch(move: Move) {
    const other = findBranch(branches.value, location.value.branch, move, k);
    const name = matchesMove(run.steps[k], move)
      ? "this branch"
      : other >= 0 && `branch ${other + 1}`;
    return name && <span class="ef">{name}</span>;
  }

  return (
    <div class="cl-what-if">
      <div ref={ref} class="cl-next" tabindex={-1}>
        <p>{events ? "Choose what happens next." : request ? wait : "This run is recorded."}</p>
        {events && (
          <MoveList
            run={run}
            k={k}
            events={events}
            annotate={nameBranch}
            tasks={tasks}
            onMove={(move) => explorer.move(move)}
            onHover={(target) => (explorer.hovered.value = target)}
          />
        )}
      </div>
      {request && (
        <div class="cl-tools">
          <Button
            icon="run"
            text="Simulate from here"
            title="Continue from here with a new seed, on a new branch"
            isBusy={tasks.isPending("continue")}
            onClick={() => explorer.continue()}
          />
          {canSimulate && (
            <Button
              icon="seed"
              text="New seed"
              title="Simulate this system from the start"
              isBusy={tasks.isPending("seed")}
              onClick={() => explorer.simulateNewSeed()}
            />
          )}
        </div>
      )}
    </div>
  );
}
