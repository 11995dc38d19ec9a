/* Draws each node's ballots as bars on its lifeline. They replace the arrows, which are too many. */

import { chipsText } from "../../scene/chips.ts";
import type { Run } from "../../scene/run.ts";
import type { NodeState, Span } from "../../scene/types.ts";
import { crossPath, nodeGlyph } from "../glyphs.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Item } from "./items.ts";
import type { Layout } from "./layout.ts";

// In pixels.
const BAR_HEIGHT = 14;
const BAR_GAP = 2;
const FONT_SIZE = 12;
const KEY_Y = 20;
const KEY_SPACING = 80;

/** A ballot that a node starts in step `a` and leaves in step `b`, which may be past the end. */
interface Ballot extends Span {
  name: string;
  /** The step at which phase 2 begins, and the value that it proposes. */
  proposal?: { step: number; value: string };
}

function readField({ state, fields }: NodeState, name: string) {
  const text = chipsText(new Map(fields).get(name) ?? []);
  return state === "crashed" || text === "none" ? "" : text;
}

function findBallots({ states, N }: Run, node: number) {
  const ballots: Ballot[] = [];
  let current: Ballot | undefined;
  for (const [k, { [node]: state }] of states.entries()) {
    const name = readField(state, "ballot");
    if (current && current.name !== name) {
      current.b = k;
      current = undefined;
    }
    if (!name) continue;
    if (!current) {
      current = { name, a: k, b: N + 1 };
      ballots.push(current);
    }
    const value = readField(state, "proposal");
    if (value) current.proposal ??= { step: k, value };
  }
  return ballots;
}

const drawBar = (x0: number, x1: number, y: number) =>
  s(
    "rect.bar",
    attrs({ x: x0, y: y - BAR_HEIGHT / 2, rx: 3 }),
    attrs({ width: Math.max(x1 - x0, 1), height: BAR_HEIGHT }),
  );

const drawCross = (x: number, y: number) =>
  path("gave-up", crossPath(3.5), { transform: translate(x, y) });

/** List the bar and the name of each ballot of a node. */
export function listBallots({ run, ruler }: Context, { toX, toY }: Layout, node: number) {
  const items: Item[] = [];
  const y = toY(node);
  let free = 0; // the x from which there is room for a name
  for (const { a, b, name, proposal } of findBallots(run, node)) {
    const start = toX(run.U[a]);
    const end = toX(run.U[b] ?? run.uEnd) - BAR_GAP;
    const hasFailed = b <= run.N && run.states[b][node].state !== "decided";
    const draw = () =>
      s(
        "g.ballot",
        drawBar(start, end, y),
        proposal &&
          g(
            attrs({ "data-slot": run.slot(proposal.value) }),
            drawBar(toX(run.U[proposal.step]), end, y),
          ),
        hasFailed && drawCross(end - BAR_HEIGHT / 2, y),
      );
    items.push({ a, b: a, layer: "arrows", draw });

    const nameEnd = start + ruler.width(name, FONT_SIZE, 400) + BAR_GAP;
    if (start < free || nameEnd > toX(run.uEnd)) continue;
    free = nameEnd;
    const drawName = () => s("text.ballot-name", attrs({ x: start, y: y - BAR_HEIGHT + 1 }), name);
    items.push({ a, b: a, step: a, layer: "marks", draw: drawName });
  }
  return items;
}

/** Draw the key to the bars, above the diagram. */
export function drawKey({ edge }: Layout) {
  const colors = [0, 1].map((slot) =>
    g(attrs({ "data-slot": slot }), drawBar(10 * slot, 10 * slot + 10, 0)),
  );
  const entries = {
    "phase 1": drawBar(0, 20, 0),
    "phase 2": colors,
    "gives up": [drawBar(0, 20, 0), drawCross(13, 0)],
    decides: g(attrs({ transform: translate(12, 0) }), nodeGlyph("decided", 0, 6)),
  };
  return Object.entries(entries).map(([text, sample], i) =>
    g(
      attrs({ transform: translate(edge + KEY_SPACING * i, KEY_Y) }),
      sample,
      s("text.ballot-name", attrs({ x: 25, y: 4 }), text),
    ),
  );
}
