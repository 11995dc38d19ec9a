/*
 * The "ballots" variant of the space-time diagram, for Paxos runs with too many arrows to read.
 * Each ballot that a node leads is a bar on its lifeline, which takes the color of the proposed
 * value in phase 2. It is read from the node's `ballot` and `proposal` fields.
 *
 * In Raft, a candidacy is drawn like a ballot, and takes its term's color once it has won.
 */

import { chipsText, isBlank } from "../../scene/chips.ts";
import type { Run } from "../../scene/run.ts";
import type { NodeState, Span } from "../../scene/types.ts";
import { nodeGlyph } from "../glyphs.ts";
import { attrs, g, path, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { createMark, type Item } from "./item.ts";
import type { Layout } from "./coordinates.ts";

// In pixels.
const BAR_HEIGHT = 14;
const BAR_GAP = 2;
const FONT_SIZE = 12;
const KEY_Y = 20;
const KEY_SPACING = { paxos: 80, raft: 96 };

/**
 * A ballot that a node starts in step `first` and leaves in step `last`, which may be past the end.
 */
interface Ballot extends Span {
  name: string;
  /** The step at which phase 2 begins, and the value that it proposes. */
  proposal?: { step: number; value: string };
}

/**
 * Return a field as text, or "" if it is None or empty. It is also "" while the node is down, so a
 * crash ends a ballot.
 */
function readField({ state, fields }: NodeState, name: string) {
  const value = new Map(fields).get(name) ?? [];
  return state === "crashed" || isBlank(value) ? "" : chipsText(value);
}

/** Return whether a run's bars are Raft's candidacies. */
export const hasElections = (run: Run) =>
  run.nodes[0].fields.some(([name]) => name === "current_term");

/** Return the name of the ballot that a node is running, and its value in phase 2. Either may be "". */
function readBallot(run: Run, state: NodeState) {
  if (!hasElections(run))
    return { name: readField(state, "ballot"), value: readField(state, "proposal") };
  const role = readField(state, "role");
  const name =
    role === "candidate" || role === "leader" ? `T${readField(state, "current_term")}` : "";
  return { name, value: role === "leader" ? name : "" };
}

function findBallots(run: Run, node: number) {
  const ballots: Ballot[] = [];
  let current: Ballot | undefined;
  for (const [k, states] of run.states.entries()) {
    const { name, value } = readBallot(run, states[node]);
    if (current && current.name !== name) {
      current.last = k;
      current = undefined;
    }
    if (!name) continue;
    if (!current) {
      current = { name, first: k, last: run.stepCount + 1 };
      ballots.push(current);
    }
    if (value) current.proposal ??= { step: k, value };
  }
  return ballots;
}

const drawBar = (left: number, right: number, y: number) =>
  svg(
    "rect.bar",
    attrs({ x: left, y: y - BAR_HEIGHT / 2, rx: 3 }),
    attrs({ width: Math.max(right - left, 1), height: BAR_HEIGHT }),
  );

/** Draw the mark for giving up. It isn't a cross, which means a crash in every view. */
const drawSlash = (x: number, y: number) =>
  path("gave-up", "M-3 4L3 -4", { transform: translate(x, y) });

/** List the bar and the name of each ballot of a node. */
export function listBallots({ run, ruler }: Context, { toX, toY }: Layout, node: number) {
  const items: Item[] = [];
  const y = toY(node);
  let freeFrom = 0; // the x from which there is room for a name
  for (const { first, last, name, proposal } of findBallots(run, node)) {
    const start = toX(run.displayTimes[first]);
    const end = toX(run.displayTimes[last] ?? run.displayEnd) - BAR_GAP;
    const hasEnded = last <= run.stepCount;
    const hasWon = hasElections(run) ? !!proposal : run.states[last]?.[node].state === "decided";
    const hasGivenUp = hasEnded && !hasWon && run.states[last][node].state !== "crashed";
    const draw = () =>
      svg(
        "g.ballot",
        drawBar(start, end, y),
        proposal &&
          g(
            attrs({ "data-slot": run.slot(proposal.value) }),
            drawBar(toX(run.displayTimes[proposal.step]), end, y),
          ),
        hasGivenUp && drawSlash(end - BAR_HEIGHT / 2, y),
      );
    items.push({ first, last: first, layer: "arrows", draw });

    const nameWidth = ruler.width(name, FONT_SIZE, 400) + BAR_GAP;
    const x = Math.min(start, toX(run.displayEnd) - nameWidth);
    if (x < freeFrom) continue;
    freeFrom = x + nameWidth;
    const drawName = () => svg("text.ballot-name", attrs({ x, y: y - BAR_HEIGHT + 1 }), name);
    items.push(createMark(first, drawName));
  }
  return items;
}

/** Return the majorities to mark: each election that is won, or else the first choice of a value. */
export function listWins(run: Run) {
  const { majorities = [] } = run;
  if (!hasElections(run)) return majorities.slice(0, 1);
  return majorities.filter(({ index }) => index === undefined); // The others commit an entry.
}

/** Return the latest win as of step k, unless it is an election whose winner no longer leads. */
export function findCurrentWin(run: Run, k: number) {
  const win = listWins(run).findLast(({ step }) => step <= k);
  if (!win || !hasElections(run)) return win;
  const winner = run.steps[win.step - 1].node;
  return readField(run.states[k][winner], "role") === "leader" ? win : undefined;
}

/** List a word beside the cross of each crash. */
export function listCrashLabels({ run, ruler }: Context, { toX, toY }: Layout) {
  const maxX = toX(run.displayEnd) - ruler.width("crashes", FONT_SIZE, 400);
  return run.steps.flatMap(({ kind, node }, index) => {
    if (kind !== "crash") return [];
    const x = Math.min(toX(run.displayTimes[index + 1]), maxX);
    const position = attrs({ x, y: toY(node) + BAR_HEIGHT + 6 });
    return createMark(index + 1, () => svg("text.ballot-name", position, "crashes"));
  });
}

/** Return the colors of a run's bars, or two examples if all of its bars are gray. */
function listBarSlots(run: Run) {
  const ballots = run.names.flatMap((_, node) => findBallots(run, node));
  const slots = ballots.flatMap(({ proposal }) => (proposal ? [run.slot(proposal.value)] : []));
  return slots.length ? [...new Set(slots)] : [0, 1];
}

/** Draw the key to the bars, above the diagram. */
export function drawKey(run: Run, { edge }: Layout) {
  const slots = listBarSlots(run);
  const width = 20 / slots.length;
  const colors = slots.map((slot, i) =>
    g(attrs({ "data-slot": slot }), drawBar(width * i, width * (i + 1), 0)),
  );
  const plain = drawBar(0, 20, 0);
  const slashed = [drawBar(0, 20, 0), drawSlash(13, 0)];
  const decides = g(attrs({ transform: translate(12, 0) }), nodeGlyph("decided", 0, 6));
  const isRaft = hasElections(run);
  const entries = isRaft
    ? { candidate: plain, leader: colors, "gives up": slashed }
    : { "phase 1": plain, "phase 2": colors, "gives up": slashed, decides };
  const spacing = isRaft ? KEY_SPACING.raft : KEY_SPACING.paxos;
  return Object.entries(entries).map(([text, sample], i) =>
    g(
      attrs({ transform: translate(edge + spacing * i, KEY_Y) }),
      sample,
      svg("text.ballot-name", attrs({ x: 25, y: 4 }), text),
    ),
  );
}
