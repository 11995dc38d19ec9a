/*
 * The tally under the ring: a row for each value, with as many places as it takes to win.
 * Each vote that has been cast fills a place with its voter's name. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import { shortenNames } from "../../shared/fitting.ts";
import { attrs, g, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";

const PLACE_SIZE = 22;
const PITCH = 26; // from one place to the next, across or down
const BASELINE = 15.5;
const COLUMN_GAP = 16;
const MAX_ROWS = 4;

/** Return the step at which each node first votes for a value, by value and then by node. */
function findVotes(run: Run) {
  const votes = new Map<string, Map<number, number>>();
  for (const [k, states] of run.states.entries())
    for (const [node, { vote }] of states.entries()) {
      if (!vote) continue;
      if (!votes.has(vote)) votes.set(vote, new Map());
      const voters = votes.get(vote)!;
      if (!voters.has(node)) voters.set(node, k);
    }
  return votes;
}

/** Return the tally's size, and a function that draws it after step k, around the origin. */
export function layOutTally({ run, ruler, width: maxWidth }: Context) {
  const votes = findVotes(run);
  const values = run.values
    .map(([value]) => value)
    .filter((value) => votes.has(value))
    .slice(0, MAX_ROWS);
  const labels = shortenNames(values, ruler.within(maxWidth / 3, 13, 650));
  const indent = Math.max(0, ...labels.map((label) => ruler.width(label, 13, 650))) + 8;
  const dropEllipsis = (text: string) => text.replace(/…#?/, "");
  const allInitials = shortenNames(run.names, (text) => [...dropEllipsis(text)].length <= 2).map(
    dropEllipsis,
  );
  const majority = Math.floor(run.nodeCount / 2) + 1;
  const maxPlaces = Math.max(majority, ...values.map((value) => votes.get(value)!.size));
  const rowWidth = indent + PITCH * maxPlaces + COLUMN_GAP;

  // The rows are side by side if they fit. A run without votes has no tally.
  const isStacked = values.length * rowWidth > maxWidth;
  const width = isStacked ? rowWidth : values.length * rowWidth;
  const lineCount = isStacked ? values.length : 1;
  const height = values.length ? lineCount * PITCH + 10 : 0;

  function drawPlace(place: number, initials?: string) {
    return svg(
      initials ? "g.cast" : "g.open",
      attrs({ transform: translate(indent + PITCH * place, 0) }),
      svg("rect", attrs({ width: PLACE_SIZE, height: PLACE_SIZE, rx: 5 })),
      initials && svg("text", attrs({ x: PLACE_SIZE / 2, y: BASELINE }), initials),
    );
  }

  function drawRow(value: string, row: number, k: number) {
    const voters: string[] = [];
    for (const [node, step] of votes.get(value)!) if (step <= k) voters.push(allInitials[node]);
    const placeCount = Math.max(majority, voters.length);
    const x = isStacked ? 0 : row * rowWidth;
    const y = isStacked ? row * PITCH : 0;
    return g(
      attrs({
        "data-slot": run.slot(value),
        transform: translate(x + 10, y + 7),
        role: "img",
        "aria-label": `${value} has ${voters.length} of the ${majority} votes it needs`,
      }),
      svg("text.value", attrs({ x: indent - 7, y: BASELINE }), labels[row]),
      Array.from({ length: placeCount }, (_, place) => drawPlace(place, voters[place])),
    );
  }

  const draw = (k: number) =>
    g(
      attrs({ transform: translate(-width / 2, -height / 2) }),
      values.map((value, row) => drawRow(value, row, k)),
    );
  return { width, height, draw };
}
