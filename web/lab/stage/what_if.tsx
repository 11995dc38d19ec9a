/* The "What if" tab: choose the next event, or let the simulator choose. */

import { useLayoutEffect, useState } from "preact/hooks";
import { canPropose } from "../panels/inspector.tsx";
import { MoveList } from "../panels/moves.tsx";
import { findBranch, matchesMove } from "../player/branches.ts";
import { getEnabledEvents } from "../scene/enabled_events.ts";
import type { Run } from "../scene/run.ts";
import type { EventRequest, Moves } from "../scene/types.ts";
import { getErrorMessage, isRetryable } from "../shared/values.ts";
import { Button } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { ProgressBar } from "../ui/notice.tsx";
import { useServices } from "../ui/services.ts";
import type { Status } from "../ui/tasks.ts";
import { Text } from "../ui/text.tsx";
import type { Explorer, ExplorerProps } from "./explorer.ts";

/**
 * Return the events that are enabled now, which are null until Python lists those of an unrecorded
 * run, and `loading`, the progress of Python if the request is waiting for it.
 */
function useEnabledEvents(explorer: Explorer) {
  const { request } = useServices();
  const { player, tasks } = explorer;
  const run = explorer.run.value;
  const k = explorer.target.value;
  const isPlaying = player.playing.value;
  const [fetched, setFetched] = useState<{ run: Run; k: number; moves: Moves } | null>(null);
  const [loading, setLoading] = useState<Status | null>(null);
  const [attempt, setAttempt] = useState(0);
  const fetchedMoves = fetched?.run === run && fetched.k === k ? fetched.moves : null;
  // A recorded scene has the events of all its steps in `next`. For any other run, Python is asked
  // about one step at a time, and gets the run in its serialized form, `run.run`.
  const moves = run.next ?? fetchedMoves;

  useLayoutEffect(() => {
    if (moves || isPlaying || !request) return;
    let isCurrent = true; // until the reader moves on
    function progress(text: string | null, fraction?: number) {
      if (isCurrent) setLoading(text ? { text, fraction } : null);
    }
    function retry() {
      tasks.dismiss();
      setAttempt(attempt + 1);
    }
    request({ type: "moves", run: run.run, at: k }, { progress }).then(
      (reply) => {
        if (!isCurrent) return;
        if (reply.next) setFetched({ run, k, moves: reply.next });
        else tasks.warn(reply.error);
      },
      (error) => {
        if (!isCurrent) return;
        setLoading(null);
        // The reader's own click may have failed too, and replacing its message would lose it.
        if (tasks.isPending() || tasks.status.value?.retry) return;
        tasks.warn(getErrorMessage(error), isRetryable(error) ? retry : undefined);
      },
    );
    return () => {
      isCurrent = false;
      setLoading(null);
    };
  }, [run, k, isPlaying, attempt]);
  return { events: moves ? getEnabledEvents(run, moves, k) : null, loading };
}

/** Say where to make a proposal after step k, since the list has only the planned ones. */
function offerProposal(run: Run, k: number) {
  const nodes = run.names.map((_, node) => node);
  const allowed = nodes.filter((node) => canPropose(run, node));
  if (allowed.every((node) => run.states[k][node].state === "crashed")) return "";
  if (allowed.length === nodes.length) return "To propose, click a node in the picture.";
  const isForClients = allowed.every((node) => run.clients?.includes(node));
  const names = allowed.map((node) => run.names[node]).join(" or ");
  return `To propose, click ${isForClients ? "a client" : names} in the picture.`;
}

export function WhatIf({ explorer }: ExplorerProps) {
  const ref = useKeptFocus();
  const { request } = useServices();
  const { player, tasks } = explorer;
  const run = explorer.run.value;
  const k = explorer.target.value;
  const { branches, location } = explorer.session.value;
  const { events, loading } = useEnabledEvents(explorer);

  function getPrompt() {
    const offer = request ? offerProposal(run, k) : "";
    if (events?.length) return `Choose what happens next. ${offer}`;
    if (events) return offer || "No more events are possible.";
    if (!request) return "This run is recorded.";
    return player.playing.value ? "Pause to see the events." : "Listing the events…";
  }
  /** Say which branch already makes a move, if any does. */
  function nameBranch(move: EventRequest) {
    if (matchesMove(run.steps[k], move)) return <Text class="ef">this branch</Text>;
    const branch = findBranch(branches.value, location.value.branch, move, k);
    return branch < 0 ? null : <Text class="ef">{`branch ${branch + 1}`}</Text>;
  }

  return (
    <div class="cl-what-if">
      <div ref={ref} class="cl-next" tabindex={-1}>
        <p>
          <Text>{getPrompt()}</Text>
        </p>
        {loading && (
          <div class="cl-note">
            <ProgressBar fraction={loading.fraction} />
            <Text>{loading.text}</Text>
          </div>
        )}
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
            title="Continue from here with random delays, on a new branch"
            isBusy={tasks.isPending("continue")}
            onClick={() => explorer.continue()}
          />
          <Text class="cl-caveat">Faults and commands scheduled for later aren't replayed.</Text>
        </div>
      )}
    </div>
  );
}
