/* The header of Explore: which run this is, how to choose another, and its properties. */

import { useState } from "preact/hooks";
import { getStatus, PropertyChip } from "../panels/verdicts.tsx";
import { describeBranch } from "../player/branches.ts";
import type { Location } from "../player/session.ts";
import { pluralize, splitCamelCase } from "../shared/text.ts";
import { isPresent } from "../shared/values.ts";
import { Button, Select } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { Icon, SignIcon } from "../ui/icons.tsx";
import type { Props } from "./explore.tsx";

const MAX_CHIPS = 3; // If more properties hold, they share a chip.

export function Header({ explorer, address }: Props) {
  const ref = useKeptFocus();
  const { sessions, tasks } = explorer;
  const [session, run] = [explorer.session.value, explorer.run.value];
  const seed = isPresent(run.seed) ? `, seed ${run.seed}` : "";
  // The author's description may be false of a fork.
  const about = session.isRecorded && !session.location.value.branch && session.entry.about;
  return (
    <div ref={ref} class="cl-box-head">
      <div class="cl-head">
        {sessions.length < 2 ? (
          <span class="cl-title">{session.entry.title}</span>
        ) : (
          <Select
            class="cl-title"
            label="Run"
            choices={sessions}
            format={({ entry }) => entry.title}
            value={session}
            onChange={(chosen) => explorer.openSession(sessions.indexOf(chosen))}
          />
        )}
        <span class="cl-meta">
          {run.protocol}, {pluralize(run.n, "node")}, {run.network} network{seed}
        </span>
        <div class="cl-tools">
          {session.seeds.value.flat().length > 1 && <BranchPicker explorer={explorer} />}
          {session.canUndo.value && (
            <Button
              icon="undo"
              text="Undo"
              title="Undo your last change (Ctrl+Z)"
              isBusy={tasks.isPending("undo")}
              onClick={() => explorer.undo()}
            />
          )}
          {address && (
            <Button
              icon="link"
              text="Copy link"
              title="Copy a link to this step"
              onClick={() => explorer.copyLink(address)}
            />
          )}
        </div>
      </div>
      {about && <p class="cl-about">{about}</p>}
    </div>
  );
}

function BranchPicker({ explorer }: Props) {
  const session = explorer.session.value;
  const [seeds, current] = [session.seeds.value, session.location.value];
  const locations = seeds.flatMap((runs, seed) => runs.map((_, branch) => ({ seed, branch })));
  function describe({ seed, branch }: Location) {
    const runs = seeds[seed];
    const name = isPresent(runs[0].seed) ? `Seed ${runs[0].seed}` : `Run ${seed + 1}`;
    if (runs.length < 2) return name;
    return (seeds.length > 1 ? `${name}. ` : "") + describeBranch(runs[branch], branch);
  }
  return (
    <Select
      class="cl-branches"
      label="Branch"
      choices={locations}
      format={describe}
      value={locations.find(
        ({ seed, branch }) => seed === current.seed && branch === current.branch,
      )!}
      onChange={(location) => explorer.openRun(location)}
    />
  );
}

export function Properties({ explorer }: Props) {
  const ref = useKeptFocus();
  const [isExpanded, setExpanded] = useState(false);
  const [run, k] = [explorer.run.value, explorer.k.value];
  const statuses = run.properties.map((property) => getStatus(property, k, run));
  const holding = statuses.filter((status) => status.startsWith("holds"));
  const isFolded = !isExpanded && holding.length > MAX_CHIPS;
  return (
    <div ref={ref} class="cl-props" role="group" aria-label="Properties">
      {run.properties.map((property, i) => {
        const { name, sign, violated, why } = property;
        if (isFolded && holding.includes(statuses[i])) return null;
        if (statuses[i] !== "violated")
          return <PropertyChip property={property} status={statuses[i]} />;
        return (
          <button
            class="cl-chip violated"
            title={`${why ? `${why}. ` : ""}Go to step ${violated}`}
            onClick={() => explorer.player.goTo(violated!)}
          >
            <SignIcon sign={sign} />
            <b>{splitCamelCase(name)}</b> <span>violated at step {violated}</span>
          </button>
        );
      })}
      {isFolded && (
        <button class="cl-chip" title="Show all properties" onClick={() => setExpanded(true)}>
          <Icon name="check" />
          <b>{holding.length} properties</b>{" "}
          <span>{holding.includes("holds so far") ? "hold so far" : "hold"}</span>
        </button>
      )}
    </div>
  );
}
