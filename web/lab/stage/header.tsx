/* The header of Explore: which run this is, how to choose another, and its properties. */

import { useState } from "preact/hooks";
import { getStatus, PropertyChip } from "../panels/verdicts.tsx";
import { describeBranch } from "../player/branches.ts";
import type { Location } from "../player/session.ts";
import type { PropertyStatus } from "../scene/types.ts";
import { pluralize, splitCamelCase } from "../shared/text.ts";
import { isPresent } from "../shared/values.ts";
import { Button, Select } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { Icon, SignIcon } from "../ui/icons.tsx";
import type { Address } from "../ui/mount.tsx";
import { Text } from "../ui/text.tsx";
import type { ExplorerProps } from "./explorer.ts";

const MAX_CHIPS = 3; // If more properties hold, they share a chip.

export function Header({ explorer, address }: ExplorerProps & { address?: Address }) {
  const ref = useKeptFocus();
  const { sessions, tasks } = explorer;
  const session = explorer.session.value;
  const run = explorer.run.value;
  const seed = isPresent(run.seed) ? `, seed ${run.seed}` : "";
  // The author's description may be false of a fork.
  const isAuthorsRun = session.isRecorded && session.location.value.branch === 0;
  const about = isAuthorsRun ? session.entry.about : undefined;
  return (
    <div ref={ref} class="cl-box-head">
      <div class="cl-head">
        {sessions.length < 2 ? (
          <Text class="cl-title">{session.entry.title}</Text>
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
          {run.protocol}, {pluralize(run.nodeCount, "node")}, {run.network} network{seed}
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
              title="Copy a link to this event"
              onClick={() => explorer.copyLink(address)}
            />
          )}
        </div>
      </div>
      {about && (
        <p class="cl-about">
          <Text>{about}</Text>
        </p>
      )}
    </div>
  );
}

/** A menu of every branch of every seed. */
function BranchPicker({ explorer }: ExplorerProps) {
  const session = explorer.session.value;
  const seeds = session.seeds.value;
  const current = session.location.value;
  const locations = seeds.flatMap((runs, seed) => runs.map((_, branch) => ({ seed, branch })));
  function describe({ seed, branch }: Location) {
    const runs = seeds[seed];
    const [original] = runs;
    const name = isPresent(original.seed) ? `Seed ${original.seed}` : `Run ${seed + 1}`;
    if (runs.length < 2) return name;
    const description = describeBranch(runs[branch], branch);
    return seeds.length > 1 ? `${name}. ${description}` : description;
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

/** A chip for each property, with its status at the current step. */
export function Properties({ explorer }: ExplorerProps) {
  const ref = useKeptFocus();
  const [isExpanded, setExpanded] = useState(false);
  const run = explorer.run.value;
  const k = explorer.k.value;
  const statuses = run.properties.map((property) => getStatus(property, k, run));
  const holding = statuses.filter((status) => status.startsWith("holds"));
  const isFolded = !isExpanded && holding.length > MAX_CHIPS;
  return (
    <div ref={ref} class="cl-props" role="group" aria-label="Properties">
      {run.properties.map((property, i) => {
        const status = statuses[i];
        if (isFolded && holding.includes(status)) return null;
        if (status === "violated") return <ViolationChip explorer={explorer} property={property} />;
        return <PropertyChip property={property} status={status} />;
      })}
      {isFolded && (
        <button class="cl-chip" title="Show all properties" onClick={() => setExpanded(true)}>
          <Icon name="check" />
          <b>
            <Text>{holding.length} properties</Text>
          </b>{" "}
          <Text>{holding.includes("holds so far") ? "hold so far" : "hold"}</Text>
        </button>
      )}
    </div>
  );
}

/** The chip of a violated property, which leads to the step of the violation. */
function ViolationChip({ explorer, property }: ExplorerProps & { property: PropertyStatus }) {
  const { name, sign, violated, why } = property;
  const action = `Go to event ${violated}`;
  return (
    <button
      class="cl-chip violated"
      title={why ? `${why}. ${action}` : action}
      onClick={() => explorer.player.goTo(violated!)}
    >
      <SignIcon sign={sign} />
      <b>
        <Text>{splitCamelCase(name)}</Text>
      </b>{" "}
      <Text>violated at event {violated}</Text>
    </button>
  );
}
