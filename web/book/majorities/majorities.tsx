/*
 * The reader picks two groups of nodes, and sees which nodes are in both. Each group has a row of
 * toggles, one above the nodes and one below. All the words come from majorities.py, which
 * describes the payload.
 */

import { useState } from "preact/hooks";
import type { Slot } from "#lab/scene/types.ts";
import { joinWords, pluralize } from "#lab/shared/text.ts";
import type { WidgetProps } from "#lab/ui/mount.tsx";
import { Text } from "#lab/ui/text.tsx";
import { Puzzle } from "../games/puzzle.tsx";

interface Cluster {
  names: string[];
  majority: number;
}

type Toggle = [word: string, slot: Slot];

/** The words for one group. */
interface Side {
  score: string;
  action: string;
  unit: string;
  toggles: [outside: Toggle, onlyHere: Toggle, inBoth: Toggle];
}

type Fill = Slot | "none" | "both";
type Fills = [neither: Fill, first: Fill, second: Fill, both: Fill];

interface Verdicts {
  shared: string;
  full: string;
  open: string;
}

interface MajoritiesPayload {
  clusters: Cluster[];
  open: number;
  goal: string;
  sides: Side[];
  fills: Fills;
  /** By whether the first group is a majority (0 or 1), and then the second. */
  verdicts: Verdicts[][];
  /** For a stored picture: the members that the second group starts out with. */
  second_group?: string[];
}

/** The names of the members of each side. */
type Groups = string[][];

/** The first group starts out as a majority. */
function createGroups({ names, majority }: Cluster, second: string[] = []): Groups {
  return [names.slice(0, majority), second];
}

function getToggle({ toggles }: Side, isMember: boolean, isShared: boolean) {
  const [outside, onlyHere, inBoth] = toggles;
  if (isShared) return inBoth;
  return isMember ? onlyHere : outside;
}

function getFill([neither, first, second, both]: Fills, groups: Groups, name: string) {
  const [isInFirst, isInSecond] = groups.map((group) => group.includes(name));
  if (isInFirst && isInSecond) return both;
  if (isInFirst) return first;
  if (isInSecond) return second;
  return neither;
}

function listShared({ names }: Cluster, groups: Groups) {
  return names.filter((name) => groups.every((group) => group.includes(name)));
}

/** Pick the sentence that fits the groups, and fill in its blanks. */
function describeGroups(payload: MajoritiesPayload, cluster: Cluster, groups: Groups) {
  const [first, second] = groups.map((group) => (group.length >= cluster.majority ? 1 : 0));
  const verdicts = payload.verdicts[first][second];
  const shared = listShared(cluster, groups);
  const isFull = cluster.names.every((name) => groups.some((group) => group.includes(name)));

  let sentence = verdicts.open;
  if (shared.length) sentence = verdicts.shared.replace("{shared}", joinWords(shared));
  else if (isFull) sentence = verdicts.full;
  // "{0}" and "{1}" stand for what each side lacks for a majority, such as "2 more votes".
  return sentence.replace(/{(\d)}/g, (_, side) => {
    const missing = cluster.majority - groups[side].length;
    return pluralize(missing, `more ${payload.sides[side].unit}`);
  });
}

export function Majorities({ payload }: WidgetProps<MajoritiesPayload>) {
  const { clusters, sides, fills } = payload;
  const [cluster, setCluster] = useState(clusters[payload.open]);
  const [groups, setGroups] = useState(createGroups(cluster, payload.second_group));
  const { names, majority } = cluster;
  const shared = listShared(cluster, groups);

  function open(next: Cluster) {
    setCluster(next);
    setGroups(createGroups(next));
  }
  function toggle(side: number, name: string) {
    const group = groups[side];
    const without = group.filter((other) => other !== name);
    setGroups(groups.with(side, group.includes(name) ? without : [...group, name]));
  }

  const [firstScore, secondScore] = sides.map((side, i) => {
    const [outside] = side.toggles;
    const [, slot] = outside;
    return (
      <div class="cl-score" data-slot={slot}>
        <b>
          <Text>{`${groups[i].length} ${side.score}`}</Text>
        </b>
        <Text>{groups[i].length < majority ? `(needs ${majority})` : "(a majority)"}</Text>
      </div>
    );
  });
  const [firstToggles, secondToggles] = sides.map((side, i) =>
    names.map((name) => {
      const isMember = groups[i].includes(name);
      const [word, slot] = getToggle(side, isMember, shared.includes(name));
      return (
        <button
          data-slot={slot}
          aria-label={`${name} ${side.action}`}
          aria-pressed={isMember}
          onClick={() => toggle(i, name)}
        >
          <Text>{word}</Text>
        </button>
      );
    }),
  );
  const sizes = (
    <div role="group" aria-label="Cluster size">
      <Text>Nodes</Text>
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
    <Puzzle goal={payload.goal} variants={sizes} status={describeGroups(payload, cluster, groups)}>
      {firstScore}
      <div class="cl-voters">
        <div>{firstToggles}</div>
        <div>
          {names.map((name) => (
            <span data-slot={getFill(fills, groups, name)}>{name}</span>
          ))}
        </div>
        <div>{secondToggles}</div>
      </div>
      {secondScore}
    </Puzzle>
  );
}
