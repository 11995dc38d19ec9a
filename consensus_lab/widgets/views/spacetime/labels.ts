/* Labels what is in focus in the space-time diagram: the latest event at each node, and the messages. */

import { formatMessage, getOutcome, isStopped } from "../../scene/run.ts";
import type { Chips, Focus, Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { cheapest, coveredArea, square, type Box, type Size } from "../boxes.ts";
import { drawChips, drawPill } from "../chips.ts";
import type { Point } from "../curves.ts";
import { attrs, g, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { drawArrow, traceArrow } from "./arrows.ts";
import type { Layout } from "./layout.ts";

const EVENT_OFFSET = 23; // from a lifeline to the middle of a label, in pixels
const FRACTIONS = Array.from({ length: 21 }, (_, i) => i / 20).sort(
  (a, b) => Math.abs(a - 0.5) - Math.abs(b - 0.5),
); // of an arrow, starting from its middle
const VERBS: Record<string, string> = {
  propose: "proposes",
  timeout: "times out",
  crash: "crashes",
  restart: "restarts",
};

/** The diagram at step k, of which the part from `left` to `right` is visible. */
export interface Sheet extends Context {
  layout: Layout;
  k: number;
  focus: Focus;
  left: number;
  right: number;
}

/** `el` is centered on the origin, and may go to any of `places`, best first. */
interface Label extends Size {
  el: SVGElement;
  places: Point[];
}

/** Return the arrows in focus and their labels. A label is left out if there is no room for it. */
export function drawLabels(sheet: Sheet) {
  const { run, layout, k, focus, left, right } = sheet;
  const messages = focus.messages.map((id) => run.messages[id]);
  const broadcasts = new Map(messages.map((m) => [`${m.sent} ${formatMessage(m)}`, m]));
  const labels = [
    ...run.names.flatMap((_, node) => labelEvent(sheet, node)),
    ...[...broadcasts.values()].map((m) => labelMessage(sheet, m)),
  ];

  const taken = run.names.map((_, i): Box => ({ x: 0, y: layout.toY(i), width: 1e9, height: 18 }));
  // A label covers as little of the arrows as it can, and never a tip.
  const samples = messages.map((m) => sampleArrow(sheet, m));
  const lines = samples.flat().map((point) => square(point, 4));
  taken.push(...samples.map((points) => square(points.at(-1)!, 2)));
  const placed = labels.flatMap(({ el, width, height, places }) => {
    const free = places
      .map(({ x, y }) => ({ x: clamp(x, left + width / 2, right - width / 2), y, width, height }))
      .filter((box) => !coveredArea(box, taken, 3))
      .map((box, i) => ({ box, cost: coveredArea(box, lines, 3) + i }));
    if (!free.length) return [];
    const { box } = cheapest(free);
    taken.push(box);
    return g(attrs({ class: "note", transform: translate(box.x, box.y) }), el);
  });
  const arrows = messages.map((m) => {
    const isAhead = !getOutcome(run, m, k);
    return s(isAhead ? "g.focused.ahead" : "g.focused", drawArrow(run, layout, m, isAhead));
  });
  return [...arrows, ...placed];
}

function sampleArrow({ run, layout }: Sheet, m: Message) {
  const { x0, y0, x1, y1 } = traceArrow(run, layout, m);
  return FRACTIONS.map((f) => ({ x: x0 + (x1 - x0) * f, y: y0 + (y1 - y0) * f }));
}

/** Return the words for step j, if it is in focus and isn't just a delivery. */
function describeStep({ run, focus }: Sheet, j: number): Chips {
  const { kind, node, value, printed = value, mark, stopped, msg = -1 } = run.steps[j - 1];
  if (stopped) return focus.messages.includes(msg) ? [{ word: stopped }] : [];
  if (!focus.nodes.includes(node)) return [];
  const decided = mark === "decide" && run.states[j][node].value; // a log server shows no decision
  if (decided) return [{ word: "decides" }, decided];
  return VERBS[kind] ? [{ word: VERBS[kind] }, ...(printed ? [printed] : [])] : [];
}

function labelEvent(sheet: Sheet, node: number): Label[] {
  const { run, layout, k, focus, left, right } = sheet;
  for (let j = k; j > focus.since && layout.toX(run.U[j]) >= left; j--) {
    const chips = run.steps[j - 1].node === node ? describeStep(sheet, j) : [];
    if (!chips.length) continue;
    const { el, width, height } = drawChips(sheet, chips, right - left);
    const [x, y] = [layout.toX(run.U[j]), layout.toY(node)];
    const places = [0, 1, -1].flatMap((side) =>
      [-EVENT_OFFSET, EVENT_OFFSET].map((dy) => ({ x: x + side * (width / 2 + 6), y: y + dy })),
    );
    const corner = attrs({ class: "event", transform: translate(-width / 2, -height / 2) });
    return [{ el: g(corner, el), width, height, places }];
  }
  return [];
}

function labelMessage(sheet: Sheet, m: Message): Label {
  const pill = drawPill(sheet, m, sheet.right - sheet.left);
  const style = classes(isStopped(getOutcome(sheet.run, m, sheet.k)) && "stopped");
  // A pill may hang off either side of its arrow.
  const places = sampleArrow(sheet, m).flatMap(({ x, y }) =>
    [0, 1, -1].map((side) => ({ x: x + side * (pill.width / 2 - 2), y })),
  );
  return { ...pill, el: g(attrs({ class: style, "data-m": m.id }), pill.el), places };
}
