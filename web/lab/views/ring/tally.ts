/* The votes that have been cast: a row for each value, with as many places as it takes to win. */

import { attrs, g, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";

const SIZE = 22; // of one place
const PITCH = 26;
const MAX_ROWS = 4;

/** Return the tally's size, and a function that draws it around the origin. Its rows are side by side if they fit. */
export function layOutTally({ run, ruler, width: maxWidth }: Context) {
  // The step at which each node first votes for each value.
  const votes = new Map<string, Map<number, number>>();
  for (const [k, states] of run.states.entries())
    for (const [node, { vote }] of states.entries())
      if (vote && !votes.get(vote)?.has(node))
        votes.set(vote, (votes.get(vote) ?? new Map()).set(node, k));
  const values = run.values
    .flatMap(([value]) => (votes.has(value) ? [value] : []))
    .slice(0, MAX_ROWS);

  const names = values.map((value) => ruler.truncate(value, 64, 13, 650));
  const indent = Math.max(0, ...names.map((name) => ruler.width(name, 13, 650))) + 8;
  const majority = Math.floor(run.n / 2) + 1;
  const rowWidth = indent + PITCH * Math.max(majority, ...values.map((v) => votes.get(v)!.size));
  const columns = values.length * (rowWidth + 16) > maxWidth ? 1 : values.length;
  const width = values.length && columns * (rowWidth + 16);
  const height = values.length && (values.length / columns) * PITCH + 10;

  function drawRow(value: string, row: number, k: number) {
    const voters = [...votes.get(value)!].flatMap(([node, step]) => (step <= k ? [node] : []));
    const places = Array.from({ length: Math.max(majority, voters.length) }, (_, i) => {
      const name = [...(run.names[voters[i]] ?? "")].slice(0, 2).join("");
      return s(
        name ? "g.cast" : "g.open",
        attrs({ transform: translate(indent + PITCH * i, 0) }),
        s("rect", attrs({ width: SIZE, height: SIZE, rx: 5 })),
        name && s("text", attrs({ x: SIZE / 2, y: 15.5 }), name),
      );
    });
    const [x, y] = columns > 1 ? [row * (rowWidth + 16), 0] : [0, row * PITCH];
    return g(
      attrs({ "data-slot": run.slot(value), transform: translate(x + 10, y + 7), role: "img" }),
      attrs({ "aria-label": `${value} has ${voters.length} of the ${majority} votes it needs` }),
      s("text.value", attrs({ x: indent - 7, y: 15.5 }), names[row]),
      places,
    );
  }
  const draw = (k: number) =>
    g(
      attrs({ transform: translate(-width / 2, -height / 2) }),
      values.map((value, row) => drawRow(value, row, k)),
    );
  return { width, height, draw };
}
