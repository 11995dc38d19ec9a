/* Labels what is in focus in the space-time diagram: the messages, a new majority, and the latest events. */

import { findSlot } from "../../scene/chips.ts";
import { formatMessage, getOutcome, isStopped } from "../../scene/run.ts";
import type { Chips, Focus, Majority, Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { cheapest, coveredArea, square, type Box, type Size } from "../boxes.ts";
import { drawChips, drawPill } from "../chips.ts";
import type { Point } from "../curves.ts";
import { getTag } from "../nodes.ts";
import { attrs, g, s, translate } from "../svg.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";
import { drawArrow, traceArrow } from "./arrows.ts";
import type { Layout } from "./layout.ts";

const EVENT_OFFSET = 23; // from a lifeline to the middle of a label, in pixels
const FRACTIONS = Array.from({ length: 41 }, (_, i) => i / 40); // of an arrow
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
  /** The message that it names. */
  m?: Message;
}

/**
 * Return the arrows in focus and their labels. A label is left out if there is no room for it.
 * Room is kept for a message that is yet to be sent, so that the other pills don't move when it is.
 */
export function drawLabels(sheet: Sheet) {
  const { run, layout, k, focus, left, right } = sheet;
  const messages = focus.messages.map((id) => run.messages[id]);
  const broadcasts = new Map(messages.map((m) => [`${m.sent} ${formatMessage(m)}`, m]));
  const majority = run.majorities?.findLast(({ step }) => focus.since < step && step <= k);
  const labels = [
    ...[...broadcasts.values()].map((m) => labelMessage(sheet, m)),
    ...(majority ? [labelMajority(sheet, majority)] : []),
    ...run.names.flatMap((_, node) => labelEvent(sheet, node)),
  ];

  const taken = run.names.map((_, i): Box => ({ x: 0, y: layout.toY(i), width: 1e9, height: 8 }));
  // A label covers as little of the other arrows as it can, and never a tip.
  taken.push(...messages.map((m) => square(sampleArrow(sheet, m).at(-1)!, 2)));
  const placed = labels.flatMap(({ el, width, height, places, m }) => {
    const others = messages.filter((other) => other !== m);
    const lines = others.flatMap((other) => sampleArrow(sheet, other)).map((p) => square(p, 4));
    const free = places
      .map(({ x, y }) => ({ x: clamp(x, left + width / 2, right - width / 2), y, width, height }))
      .filter((box) => !coveredArea(box, taken, 3))
      .map((box, i) => ({ box, cost: coveredArea(box, lines, 3) + i }));
    if (!free.length) return [];
    const { box } = cheapest(free);
    taken.push(box);
    if (m && m.sent > k) return [];
    return g(attrs({ class: "note", transform: translate(box.x, box.y) }), el);
  });
  const arrows = messages
    .filter(({ sent }) => sent <= k)
    .map((m) => {
      const isAhead = !getOutcome(run, m, k);
      return s(isAhead ? "g.focused.ahead" : "g.focused", drawArrow(run, layout, m, isAhead));
    });
  return [...arrows, ...placed];
}

/** Label the step at which a value is first chosen, under the last lifeline. */
export function drawChoice(sheet: Sheet) {
  const { run, layout, k, left, right } = sheet;
  const majority = run.majorities?.[0];
  if (!majority || majority.step > k) return [];
  const { el, width } = labelMajority(sheet, majority);
  const x = clamp(layout.toX(run.U[majority.step]), left + width / 2, right - width / 2);
  const y = layout.toY(run.n - 1) + EVENT_OFFSET + 2;
  return [g(attrs({ class: "note", transform: translate(x, y) }), el)];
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

/** Label a node with the moment's tag for it, or else with its latest event. */
function labelEvent(sheet: Sheet, node: number): Label[] {
  const { run, layout, k, focus, left, right } = sheet;
  const tag = getTag(focus, node);
  const describe = (j: number) => (run.steps[j - 1].node === node ? describeStep(sheet, j) : []);
  for (let j = k; j > focus.since && layout.toX(run.U[j]) >= left; j--) {
    const chips = tag ? [{ word: tag }] : describe(j);
    if (!chips.length) continue;
    const { el, width, height } = drawChips(sheet, chips, right - left);
    const [x, y] = [layout.toX(run.U[j]), layout.toY(node)];
    const offset = node ? EVENT_OFFSET : -EVENT_OFFSET; // outward, away from most arrows
    const places = [0, 1, -1].flatMap((side) =>
      [offset, -offset].map((dy) => ({ x: x + side * (width / 2 + 6), y: y + dy })),
    );
    const corner = attrs({ class: "event", transform: translate(-width / 2, -height / 2) });
    return [{ el: g(corner, el), width, height, places }];
  }
  return [];
}

/** A pill holds a message's name and values. On a phone it has only the name, in their color. */
function labelMessage(sheet: Sheet, m: Message): Label {
  const { run, layout, k, width, left, right } = sheet;
  const values = m.content.filter((chip) => findSlot(run, chip) !== "none");
  const content = width < NARROW_WIDTH && values.length === 1 ? [] : values;
  const slot = content === values ? null : findSlot(run, values[0]);
  const pill = drawPill(sheet, { ...m, content }, right - left);
  const style = classes(isStopped(getOutcome(run, m, k)) && "stopped", slot !== null && "filled");
  const el = g(attrs({ class: style, "data-m": m.id, "data-slot": slot }), pill.el);
  // It sits on its arrow, as far from the lifelines as it can.
  const clearance = ({ y }: Point) =>
    Math.min(...run.names.map((_, node) => Math.abs(y - layout.toY(node))));
  const places = sampleArrow(sheet, m).sort((a, b) => clearance(b) - clearance(a));
  return { ...pill, el, places, m };
}

function labelMajority(sheet: Sheet, { step, nodes, text, value }: Majority): Label {
  const { run, layout, left, right } = sheet;
  const pill = drawPill(sheet, { label: text, content: [] }, right - left);
  const x = layout.toX(run.U[step]);
  const places = [
    { x, y: layout.toY(nodes.at(-1)!) + EVENT_OFFSET },
    { x, y: layout.toY(nodes[0]) - EVENT_OFFSET },
  ];
  const style = { class: "majority filled", "data-slot": value ? run.slot(value) : null };
  return { ...pill, el: g(attrs(style), pill.el), places };
}
