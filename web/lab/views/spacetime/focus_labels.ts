/*
 * Draws what changes with the focus of the space-time diagram: the arrows that a caption is about,
 * and the words that it attaches to nodes. A sparse diagram has no other labels, so here it also
 * gets those of the messages in focus, of a new majority, and of each node's latest event. All
 * lengths are in pixels.
 */

import { findSlot } from "../../scene/chips.ts";
import { getOutcome, isInFlight, isStopped } from "../../scene/run.ts";
import type { Chips, Majority, Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { square, type Size } from "../boxes.ts";
import { drawChips, drawPill } from "../chips.ts";
import { mixPoints, type Point } from "../curves.ts";
import { abbreviate, isRaftMessage } from "../network/raft_labels.ts";
import { getTag } from "../nodes.ts";
import { attrs, g, svg, translate } from "../svg.ts";
import { NARROW_WIDTH } from "../view.ts";
import { drawArrow, drawWaysAhead, findEnding } from "./arrows.ts";
import { findCurrentWin } from "./ballots.ts";
import type { Label, Viewport } from "./coordinates.ts";
import { drawLabel } from "./labels.ts";
import { isWithin, Placer } from "./placement.ts";
import { listLabelPlaces } from "./places.ts";
import { identifyBroadcast, listEvents } from "./wording.ts";

const EVENT_OFFSET = 23; // from a lifeline to the middle of a label
const FRACTIONS = Array.from({ length: 41 }, (_, i) => i / 40); // of an arrow

/** `el` is centered on the origin, and may go to any of `places`, best first. */
interface FocusLabel extends Size {
  el: SVGElement;
  places: Point[];
  /** The message that it names. */
  message?: Message;
}

const listFocused = ({ run, layout, focus }: Viewport) =>
  focus.messages.map((id) => run.messages[id]).filter((message) => layout.arrows.has(message));

/** Draw the arrows in focus, and unless the diagram is sparse, where the others have yet to go. */
export function drawFocusedArrows(viewport: Viewport) {
  const { run, layout, k, isSparse } = viewport;
  const messages = listFocused(viewport).filter(({ sent }) => sent <= k);
  const isOver = !isSparse && k === run.stepCount;
  const elements = messages.map((message) => {
    // Its end mustn't give away a step that playback hasn't reached.
    const isAhead = !isOver && !getOutcome(run, message, k);
    const ending = isAhead ? "received" : findEnding(viewport, message);
    const arrow = drawArrow(message, layout.arrows.get(message)!, ending);
    return svg(isAhead ? "g.focused.ahead" : "g.focused", arrow);
  });
  if (isSparse || isOver) return elements;
  const ahead = run
    .visibleMessages(k, k)
    .filter((message) => isInFlight(message, k) && !messages.includes(message))
    .flatMap((message) => layout.arrows.get(message) ?? [])
    .filter(({ end }) => end.x > layout.xs[k]);
  return [drawWaysAhead(ahead), ...elements];
}

/**
 * Draw the labels of the focus, clear of the diagram's own that are `shown`. If the window has left
 * behind the label of the message that has just arrived, this repeats it.
 */
export function drawFocusLabels(viewport: Viewport, shown: Label[]) {
  const { run, layout, k, left, right } = viewport;
  const labels = listLabels(viewport);
  const arrival = run.messages[run.steps[k - 1]?.msg ?? -1];
  const missed = layout.labels.find(({ messages }) => messages.includes(arrival));
  const isMissed = missed && missed.box.x < left && viewport.focus.messages.includes(arrival.id);
  if (!labels.length && !isMissed) return [];
  const lifelines = run.names.map((_, node) => layout.toY(node));
  const placer = new Placer(lifelines, { left: -Infinity, top: 0, bottom: layout.height });
  for (const { box } of shown) placer.boxes.add(box);
  for (const message of listFocused(viewport)) {
    const stroke = layout.arrows.get(message)!;
    placer.strokes.add(stroke);
    placer.boxes.add(square(stroke.end, 2));
  }
  const elements = labels.flatMap(({ el, width, height, places, message }) => {
    const inView = places.map(({ x, y }, rank) => {
      return { x: clamp(x, left + width / 2, right - width / 2), y, cost: rank };
    });
    const own = message && [layout.arrows.get(message)!];
    const box = placer.find({ width, height }, inView, { own })?.box ?? {
      ...inView[0],
      width,
      height,
    };
    placer.boxes.add(box);
    // A message that is yet to be sent has room kept for it, so that no label moves when it is.
    if (message && message.sent > k) return [];
    return g(attrs({ class: "focus-label", transform: translate(box.x, box.y) }), el);
  });
  if (!isMissed) return elements;
  const own = [layout.arrows.get(arrival)!];
  const places = listLabelPlaces(own, missed.text, layout.toY(1) - layout.toY(0));
  const inView = places.filter((place) => isWithin({ ...missed.box, ...place }, left, right));
  const box = placer.find(missed.text, inView, { own })?.box;
  return box ? [...elements, drawLabel(layout, { ...missed, box, messages: [arrival] })] : elements;
}

/** Label the step at which a value is first chosen, or the leader is elected, under the last lifeline. */
export function drawChoice(viewport: Viewport) {
  const { run, layout, k, left, right } = viewport;
  const majority = findCurrentWin(run, k);
  if (!majority) return [];
  const { el, width } = labelMajority(viewport, majority);
  const x = clamp(layout.toX(run.displayTimes[majority.step]), left + width / 2, right - width / 2);
  const y = layout.toY(run.nodeCount - 1) + EVENT_OFFSET + 2;
  return [g(attrs({ class: "focus-label", transform: translate(x, y) }), el)];
}

/** Return the labels, in the order in which they choose their places. */
function listLabels(viewport: Viewport) {
  const { run, k, focus, isSparse } = viewport;
  const events = run.names.flatMap((_, node) => labelEvent(viewport, node) ?? []);
  if (!isSparse) return events;
  // The copies of a message share a label.
  const broadcasts = new Map(listFocused(viewport).map((each) => [identifyBroadcast(each), each]));
  const labels = [...broadcasts.values()].map((message) => labelMessage(viewport, message));
  const majority = run.majorities?.findLast(({ step }) => focus.since < step && step <= k);
  if (majority) labels.push(labelMajority(viewport, majority));
  return [...labels, ...events];
}

/** Label a node with the key moment's tag for it, or else with its latest event in view. */
function labelEvent(viewport: Viewport, node: number): FocusLabel | undefined {
  const { layout, focus, left, right, isSparse } = viewport;
  const tag = getTag(focus, node);
  for (let k = viewport.k; k > focus.since && (tag || isSparse); k--) {
    const x = layout.xs[k];
    if (x < left) return;
    const chips = tag ? [{ word: tag }] : describeStep(viewport, k, node);
    if (!chips.length) continue;

    const { el, width, height } = drawChips(viewport, chips, right - left);
    const y = layout.toY(node);
    const outward = node === 0 ? -EVENT_OFFSET : EVENT_OFFSET; // away from most arrows
    const aside = width / 2 + 6;
    const places = [0, 1, -1, 2, -2].flatMap((shift) => [
      { x: x + shift * aside, y: y + outward },
      { x: x + shift * aside, y: y - outward },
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
  const [verb, value] = (focus.nodes.includes(node) && listEvents(run, k).at(-1)) || [];
  if (!verb) return [];
  return value ? [{ word: verb }, value] : [{ word: verb }];
}

/**
 * A pill holds a message's name and values. On a phone it has only the name, in a value's color.
 */
function labelMessage(viewport: Viewport, message: Message): FocusLabel {
  const { run, layout, k, width, left, right } = viewport;
  const { label, content } = isRaftMessage(message) ? abbreviate(message, []) : message;
  const values = content.filter((chip) => findSlot(run, chip) !== "none");
  const isFilled = width < NARROW_WIDTH && values.length === 1;
  const pill = drawPill(viewport, { label, content: isFilled ? [] : values }, right - left);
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
  const { start, end } = layout.arrows.get(message)!;
  const places = FRACTIONS.map((fraction) => mixPoints(start, end, fraction))
    .map((point) => ({ ...point, clearance: getClearance(point) }))
    .sort((a, b) => b.clearance - a.clearance);
  return { ...pill, el, places, message };
}

function labelMajority(viewport: Viewport, { step, nodes, text, value }: Majority): FocusLabel {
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
