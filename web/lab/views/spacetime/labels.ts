/*
 * Labels what is in focus in the space-time diagram: the messages, a new majority, and each node's
 * latest event.
 *
 * Each label lists the places where it could go. They choose in turn, and a label is left out if
 * all its places are taken. In an annotated diagram, a label is needed only for what has no note
 * (see notes.ts), and it hides any note that it can't avoid. All lengths are in pixels.
 */

import { findSlot } from "../../scene/chips.ts";
import { getOutcome, isInFlight, isStopped } from "../../scene/run.ts";
import type { Chips, Majority, Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import {
  cheapest,
  CLEARANCE,
  coveredArea,
  overlapArea,
  square,
  type Box,
  type Size,
} from "../boxes.ts";
import { drawChips, drawPill } from "../chips.ts";
import { mixPoints, type Point } from "../curves.ts";
import { getTag } from "../nodes.ts";
import { attrs, g, svg, translate } from "../svg.ts";
import { NARROW_WIDTH } from "../view.ts";
import { drawArrow, drawWaysAhead, identifyBroadcast, traceArrow } from "./arrows.ts";
import { findCurrentWin } from "./ballots.ts";
import { describeEvent } from "./items.ts";
import type { Viewport } from "./layout.ts";
import type { Annotations, Note } from "./notes.ts";
import { overlaps } from "./placement.ts";

const EVENT_OFFSET = 23; // from a lifeline to the middle of a label
const FRACTIONS = Array.from({ length: 41 }, (_, i) => i / 40); // of an arrow
const NOTE_COST = 1e4; // of hiding one

/** `el` is centered on the origin, and may go to any of `places`, best first. */
interface Label extends Size {
  el: SVGElement;
  places: Point[];
  /** The message that it names. */
  message?: Message;
}

/** Draw the arrows in focus, and the labels. */
export function drawLabels(
  viewport: Viewport,
  { notes, obstacles }: Annotations = { notes: [], obstacles: [] },
) {
  const { run, layout, k, focus } = viewport;
  const messages = focus.messages.map((id) => run.messages[id]);
  const elements: SVGElement[] = [];
  if (layout.isAnnotated && k < run.stepCount) {
    const isAhead = (message: Message) => isInFlight(message, k) && !messages.includes(message);
    elements.push(drawWaysAhead(run, layout, run.visibleMessages(k, k).filter(isAhead)));
  }
  for (const message of messages) {
    if (message.sent > k) continue;
    const isOver = layout.isAnnotated && k === run.stepCount; // It will never arrive.
    const isAhead = !isOver && !getOutcome(run, message, k);
    const arrow = drawArrow(run, layout, message, { hidesOutcome: isAhead });
    elements.push(svg(isAhead ? "g.focused.ahead" : "g.focused", arrow));
  }

  // A label never covers a lifeline, the tip of an arrow, or another label.
  const lifelines = run.names.map((_, node) => ({
    x: 0,
    y: layout.toY(node),
    width: 1e9,
    height: 8,
  }));
  const tips = messages.map((message) => square(sampleArrow(viewport, message).at(-1)!, 2));
  const taken = [...lifelines, ...tips, ...obstacles];
  const labels: SVGElement[] = [];
  for (const label of listLabels(viewport, messages, notes)) {
    const otherMessages = messages.filter((message) => message !== label.message);
    const box = choosePlace(viewport, label, taken, otherMessages, notes);
    if (!box) continue;
    taken.push(box);
    notes = notes.filter((note) => !overlaps(note.box, box));
    // A message that is yet to be sent has room kept for it, so that no label moves when it is.
    if (label.message && label.message.sent > k) continue;
    labels.push(g(attrs({ class: "note", transform: translate(box.x, box.y) }), label.el));
  }
  return [...elements, ...notes.map(({ el }) => el), ...labels];
}

/** Label the step at which a value is first chosen, or the leader is elected, under the last lifeline. */
export function drawChoice(viewport: Viewport) {
  const { run, layout, k, left, right } = viewport;
  const majority = findCurrentWin(run, k);
  if (!majority) return [];
  const { el, width } = labelMajority(viewport, majority);
  const x = clamp(layout.toX(run.displayTimes[majority.step]), left + width / 2, right - width / 2);
  const y = layout.toY(run.nodeCount - 1) + EVENT_OFFSET + 2;
  return [g(attrs({ class: "note", transform: translate(x, y) }), el)];
}

/** Return the labels, in the order in which they choose their places. */
function listLabels(viewport: Viewport, messages: Message[], notes: Note[]) {
  const { run, k, focus } = viewport;
  const broadcasts = new Map<string, Message>(); // The copies of a message share a label.
  for (const message of messages) broadcasts.set(identifyBroadcast(message), message);
  for (const { message } of notes) if (message) broadcasts.delete(identifyBroadcast(message));
  const labels = [...broadcasts.values()].map((message) => labelMessage(viewport, message));

  const majority = run.majorities?.findLast(({ step }) => focus.since < step && step <= k);
  if (majority) labels.push(labelMajority(viewport, majority));

  for (const node of run.names.keys()) {
    const label = labelEvent(viewport, node, notes);
    if (label) labels.push(label);
  }
  return labels;
}

/** Return the free place, if any, at which a label covers the least of some messages' arrows. */
function choosePlace(
  viewport: Viewport,
  { width, height, places }: Label,
  taken: Box[],
  messages: Message[],
  notes: Note[],
) {
  const { left, right } = viewport;
  const arrows = messages
    .flatMap((message) => sampleArrow(viewport, message))
    .map((point) => square(point, 4));
  const countHidden = (box: Box) => notes.filter((note) => overlaps(note.box, box)).length;
  // The places are listed best first, so adding a place's rank to its cost favors the earlier ones.
  const candidates = places
    .map(({ x, y }) => ({ x: clamp(x, left + width / 2, right - width / 2), y, width, height }))
    .filter((box) => !taken.some((other) => overlapArea(box, other, CLEARANCE)))
    .map((box, rank) => ({
      box,
      cost: coveredArea(box, arrows, CLEARANCE) + NOTE_COST * countHidden(box) + rank,
    }));
  return candidates.length ? cheapest(candidates).box : undefined;
}

function sampleArrow({ run, layout }: Viewport, message: Message) {
  const { start, end } = traceArrow(run, layout, message);
  return FRACTIONS.map((fraction) => mixPoints(start, end, fraction));
}

/** Label a node with the key moment's tag for it, or else with its latest event in view. */
function labelEvent(viewport: Viewport, node: number, notes: Note[]): Label | undefined {
  const { run, layout, focus, left, right } = viewport;
  const tag = getTag(focus, node);
  for (let k = viewport.k; k > focus.since; k--) {
    const x = layout.toX(run.displayTimes[k]);
    if (x < left) return;
    const chips = tag ? [{ word: tag }] : describeStep(viewport, k, node);
    if (!chips.length) continue;
    if (notes.some(({ step, isEvent }) => isEvent && step === k)) return;

    const { el, width, height } = drawChips(viewport, chips, right - left);
    const y = layout.toY(node);
    const outward = node === 0 ? -EVENT_OFFSET : EVENT_OFFSET; // away from most arrows
    const aside = width / 2 + 6;
    // Among notes, a label to one side would seem to be about another event.
    const places = (layout.isAnnotated ? [x] : [x, x + aside, x - aside]).flatMap((x) => [
      { x, y: y + outward },
      { x, y: y - outward },
    ]);
    const centered = attrs({ class: "event", transform: translate(-width / 2, -height / 2) });
    return { el: g(centered, el), width, height, places };
  }
}

/**
 * Return the words for step k on a node's lifeline, such as "times out" or "ignored". There are
 * none if the step is another node's or isn't in focus, or for an ordinary delivery, whose arrow
 * has a label already.
 */
function describeStep({ run, focus }: Viewport, k: number, node: number): Chips {
  const step = run.steps[k - 1];
  if (step.node !== node) return [];
  if (step.stopped) {
    const isInFocus = step.msg !== undefined && focus.messages.includes(step.msg);
    return isInFocus ? [{ word: step.stopped }] : [];
  }
  return focus.nodes.includes(node) ? describeEvent(run, k) : [];
}

/**
 * A pill holds a message's name and values. On a phone it has only the name, in a value's color.
 */
function labelMessage(viewport: Viewport, message: Message): Label {
  const { run, layout, k, width, left, right } = viewport;
  const values = message.content.filter((chip) => findSlot(run, chip) !== "none");
  const isFilled = width < NARROW_WIDTH && values.length === 1;
  const pill = drawPill(
    viewport,
    { label: message.label, content: isFilled ? [] : values },
    right - left,
  );
  const el = g(
    attrs({
      class: classes(isStopped(getOutcome(run, message, k)) && "stopped", isFilled && "filled"),
      "data-m": message.id,
      "data-slot": isFilled ? findSlot(run, values[0]) : null,
    }),
    pill.el,
  );
  // It sits on its arrow, as far from the lifelines as it can.
  const getClearance = ({ y }: Point) =>
    Math.min(...run.names.map((_, node) => Math.abs(y - layout.toY(node))));
  const places = sampleArrow(viewport, message)
    .map((point) => ({ ...point, clearance: getClearance(point) }))
    .sort((a, b) => b.clearance - a.clearance);
  return { ...pill, el, places, message };
}

function labelMajority(viewport: Viewport, { step, nodes, text, value }: Majority): Label {
  const { run, layout, left, right } = viewport;
  const pill = drawPill(viewport, { label: text, content: [] }, right - left);
  const x = layout.toX(run.displayTimes[step]);
  const places = [
    { x, y: layout.toY(nodes.at(-1)!) + EVENT_OFFSET },
    { x, y: layout.toY(nodes[0]) - EVENT_OFFSET },
  ];
  const style = { class: "majority filled", "data-slot": value ? run.slot(value) : null };
  return { ...pill, el: g(attrs(style), pill.el), places };
}
