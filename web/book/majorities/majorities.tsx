/* The reader picks two groups of nodes, and sees which nodes are in both. */

import { useState } from "preact/hooks";
import type { Slot } from "#lab/scene/types.ts";
import { joinWords, pluralize } from "#lab/shared/text.ts";
import type { WidgetProps } from "#lab/ui/mount.tsx";
import { Puzzle } from "../games/puzzle.tsx";

interface Cluster {
  names: string[];
  majority: number;
}

/** The words for one group. `Side` in majorities.py describes them. */
interface Side {
  score: string;
  action: string;
  unit: string;
  toggles: [word: string, slot: Slot][];
}

interface Payload {
  clusters: Cluster[];
  open: number;
  goal: string;
  sides: Side[];
  /** A node's color if it is in neither group, the first, the second or both. */
  fills: string[];
  /** By whether each group is a majority (0 or 1), and then by how the groups lie. */
  verdicts: Record<"shared" | "full" | "open", string>[][];
}

/** Return the members of each group at first. The first group starts out as a majority. */
const createGroups = ({ names, majority }: Cluster): string[][] => [names.slice(0, majority), []];

export function Majorities({ payload }: WidgetProps<Payload>) {
  const { clusters, sides, fills, verdicts } = payload;
  const [cluster, setCluster] = useState(clusters[payload.open]);
  const [groups, setGroups] = useState(createGroups(cluster));
  const { names, majority } = cluster;
  const has = (side: number, name: string) => Number(groups[side].includes(name));
  const shared = names.filter((name) => has(0, name) && has(1, name));

  function open(next: Cluster) {
    setCluster(next);
    setGroups(createGroups(next));
  }
  function toggle(side: number, name: string) {
    const group = names.filter((other) => groups[side].includes(other) !== (other === name));
    setGroups(groups.with(side, group));
  }

  const [first, second] = groups.map(({ length }) => Number(length >= majority));
  const isFull = names.every((name) => has(0, name) || has(1, name));
  const verdict = verdicts[first][second][shared.length ? "shared" : isFull ? "full" : "open"]
    .replace("{shared}", joinWords(shared))
    .replace(/{(\d)}/g, (_, i) => pluralize(majority - groups[i].length, `more ${sides[i].unit}`));
  const scores = sides.map(({ toggles, score }, i) => (
    <div class="cl-score" data-slot={toggles[0][1]}>
      <b>{`${groups[i].length} ${score}`}</b>
      {groups[i].length < majority ? `(needs ${majority})` : "(a majority)"}
    </div>
  ));
  const rows = sides.map(({ action, toggles }, i) =>
    names.map((name) => {
      const [word, slot] = toggles[shared.includes(name) ? 2 : has(i, name)];
      return (
        <button
          data-slot={slot}
          aria-label={`${name} ${action}`}
          aria-pressed={!!has(i, name)}
          onClick={() => toggle(i, name)}
        >
          <span>{word}</span>
        </button>
      );
    }),
  );
  const sizes = (
    <div role="group" aria-label="Cluster size">
      <span>Nodes</span>
      {clusters.map((other) => (
        <button
          aria-label={`${other.names.length} nodes`}
          aria-pressed={other === cluster}
          onClick={() => open(other)}
        >
          {other.names.length}
        </button>
      ))}
    </div>
  );
  return (
    <Puzzle goal={payload.goal} variants={sizes} status={verdict}>
      {scores[0]}
      <div class="cl-voters">
        <div>{rows[0]}</div>
        <div>
          {names.map((name) => (
            <span data-slot={fills[has(0, name) + 2 * has(1, name)]}>{name}</span>
          ))}
        </div>
        <div>{rows[1]}</div>
      </div>
      {scores[1]}
    </Puzzle>
  );
}
