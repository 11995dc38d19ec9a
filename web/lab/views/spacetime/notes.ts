/*
 * Writes the notes of an annotated diagram: what each arrow carries, and what each step did to its
 * node.
 *
 * A message's note has a dot where its own arrow enters and leaves it. A step's note is over or under
 * its mark, with a leader line if it also reaches another step.
 *
 * They are placed once, and appear at their steps, so none moves during playback. A run that is too
 * long to fit is placed a page at a time, as the window reaches it. All lengths are in pixels.
 */

import { chipText, isWord } from "../../scene/chips.ts";
import { getOutcome, isStopped, type Run } from "../../scene/run.ts";
import type { Chip, Message } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { square, type Box, type Size } from "../boxes.ts";
import { getDistance, mixPoints, type Point } from "../curves.ts";
import { getField } from "../nodes.ts";
import { attrs, circle, g, path, svg, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { identifyBroadcast, traceArrow } from "./arrows.ts";
import { describeEvent, measureMark } from "./items.ts";
import type { Layout, Viewport } from "./layout.ts";
import { drawLines, isWhole, joinChips, measureLine, TEXT_HEIGHT, wrapPair } from "./lines.ts";
import type { Line, Part } from "./lines.ts";
import { findEdgePoints, placeNotes } from "./placement.ts";
import type { Place, Request, Shape, Stroke } from "./placement.ts";
import { listTracedFields } from "./state.ts";
import { listCulprits, RING_RADIUS } from "./violation.ts";

const PADDING = { message: { x: 6, y: 2 }, step: { x: 2, y: 0 } };
/** The limits within which a text is tried whole, and then those within which it may be cut. */
const WHOLE = { widths: [200, 130, 80], lines: 3 };
const WHOLE_MESSAGE = { ...WHOLE, lines: 5 };
const CUT = { widths: [200, 110], lines: 2 };
/** How many other lines a note may cover. The message that causes a violation is worth the most. */
const MAX_CROSSINGS = { contents: 1, narrow: 2, name: 3, culprit: 3, step: 2 };
/** From a lifeline to a step's note. A leader line needs more than the first. */
const STEP_GAPS = [7, 12, RING_RADIUS + 4];
const RIVAL = { reach: 8, cost: 30 }; // of another step, past each end of a step's note
const CORNER_RADIUS = { message: 9, step: 3 };
const NARROW_NOTE = 92; // about as wide as a long name
const PLACE_SPACING = 9; // along an arrow
const MAX_PLACES = 30; // on an arrow
const TIP_SIZE = 12;
const OVERHANG = 6; // of a page, past each end of the lifelines

interface Form extends Shape {
  lines: Line[];
}

interface Subject extends Request<Form> {
  /** The step at which it appears. */
  step: number;
  message?: Message;
  /** Whether it says what kind of event its step is. */
  isEvent?: boolean;
  /** Draw what ties it to its arrow or its mark. */
  drawTies(box: Box): SVGElement[];
}

export interface Note extends Pick<Subject, "step" | "message" | "isEvent"> {
  box: Box;
  el: SVGElement;
}

/** What an annotated diagram has in view: its notes so far, and the marks that nothing may cover. */
export interface Annotations {
  notes: Note[];
  obstacles: Box[];
}

/** Return a function that finds the annotations in a viewport. */
export function createAnnotator(context: Context, layout: Layout) {
  const { run } = context;
  const end = layout.toX(run.displayEnd);
  const pageWidth = layout.right - layout.left;
  const pages = new Map<number, Annotations>();
  // Pages are counted back from the end of the run, where a figure rests.
  const findPage = (x: number) => (layout.isWindowed ? Math.floor((end - x) / pageWidth) : 0);

  function getPage(index: number) {
    const right = end - index * pageWidth;
    if (!pages.has(index)) pages.set(index, annotate(context, layout, right - pageWidth, right));
    return pages.get(index)!;
  }

  return ({ k, left, right, focus }: Viewport): Annotations => {
    const indexes = new Set([right - 2 * OVERHANG, left + OVERHANG].map(findPage));
    const inView = [...indexes].map(getPage);
    const isVisible = ({ step, box }: Note) =>
      step <= k && left <= box.x - box.width / 2 + 1 && box.x + box.width / 2 - 1 <= right;
    const notes = inView.flatMap(({ notes }) => notes.filter(isVisible));
    for (const { message, el } of notes) {
      if (!message) continue;
      el.classList.toggle("current", focus.messages.includes(message.id));
      el.classList.toggle("stopped", isStopped(getOutcome(run, message, k)));
    }
    return { notes, obstacles: inView.flatMap(({ obstacles }) => obstacles) };
  };
}

/** Place the notes of the page from `left` to `right`. */
function annotate(context: Context, layout: Layout, left: number, right: number): Annotations {
  const { run } = context;
  const findStep = (x: number) => run.stepAt(run.displayStart + x / layout.pixelsPerUnit);
  const first = Math.max(findStep(left - 2 * RING_RADIUS), 1);
  const last = findStep(right + 2 * RING_RADIUS);
  const steps = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  const arrows = run
    .visibleMessages(first - 1, last)
    .filter(({ from, to }) => from !== to)
    .map((message) => ({
      ...traceArrow(run, layout, message),
      message,
      group: `${identifyBroadcast(message)} ${message.fate}`,
    }))
    .filter(({ start, end }) => end.x >= left - TIP_SIZE && start.x <= right);

  const obstacles = [...listMarkBoxes(run, layout, steps), ...arrows.map(getTipBox)];
  const lifelines = run.names.map((_, node) => ({
    x: 0,
    y: layout.toY(node),
    width: Infinity,
    height: 4,
  }));
  const strokes: Stroke[] = [...arrows];
  if (layout.violation) {
    const x = layout.toX(run.displayTimes[layout.violation.violated]);
    const [top = 0] = listCulprits(run, layout.violation);
    strokes.push({ start: { x, y: layout.toY(top) }, end: { x, y: layout.axis } });
  }

  // One copy of each broadcast for each fate comes before the other copies.
  const groups = new Set<string>();
  const originals: Subject[] = [];
  const copies: Subject[] = [];
  for (const arrow of arrows) {
    (groups.has(arrow.group) ? copies : originals).push(describeArrow(context, layout, arrow));
    groups.add(arrow.group);
  }
  const changes = steps.toReversed().flatMap((k) => describeChanges(context, layout, k));
  const events = steps.flatMap((k) => describeStep(context, layout, k));
  const overhang = layout.isWindowed ? -1 : OVERHANG;
  const tiers = [[...changes, ...originals], events, copies];
  const culprits = tiers.flat().filter((subject) => isCulprit(run, layout, subject));
  const others = tiers.map((tier) => tier.filter((subject) => !culprits.includes(subject)));
  const placed = placeNotes<Form, Subject>([culprits, ...others], {
    left: left - overhang,
    right: right + Math.min(overhang, 0) - 2,
    obstacles: [...lifelines, ...obstacles],
    strokes,
  });
  const notes = [...placed].map(([subject, { form, box }]): Note => {
    const { step, message, isEvent } = subject;
    return { step, message, isEvent, box, el: drawNote(subject, form, box) };
  });
  return { notes: notes.sort((a, b) => (a.message?.id ?? -1) - (b.message?.id ?? -1)), obstacles };
}

/** Return whether a note is about the step that causes the violation, or about its message. */
function isCulprit(
  run: Run,
  { violation }: Layout,
  { step, message }: Pick<Subject, "step" | "message">,
) {
  if (!violation || !listCulprits(run, violation).length) return false;
  return (message ? message.end : step) === violation.violated;
}

function listMarkBoxes(run: Run, { violation, toX, toY }: Layout, steps: number[]) {
  const getBox = (k: number, node: number, radius: number) =>
    square({ x: toX(run.displayTimes[k]), y: toY(node) }, 2 * radius);
  const boxes = steps.map((k) => getBox(k, run.steps[k - 1].node, measureMark(run, k)));
  if (!violation) return boxes;
  const culprits = listCulprits(run, violation);
  return [...boxes, ...culprits.map((node) => getBox(violation.violated, node, RING_RADIUS))];
}

const getTipBox = ({ start, end }: Stroke) =>
  square(mixPoints(end, start, 2 / (getDistance(start, end) || 1)), TIP_SIZE);

/** Return the ways to write pairs of a name and a value: whole if they can be, and otherwise cut. */
function listForms(
  { ruler }: Context,
  pairs: [Part | null, Part][],
  wholeLimits = WHOLE,
): Line[][] {
  const wrap = (limits: typeof WHOLE) =>
    limits.widths.map((width) =>
      pairs.flatMap(([name, value]) => wrapPair(ruler, name, value, width, limits.lines)),
    );
  const whole = wrap(wholeLimits).filter(isWhole);
  return whole.length ? whole : wrap(CUT);
}

/** Give each form its size, and leave out any that repeats the one before. */
function measureForms({ ruler }: Context, forms: Line[][], padding: Point, maxCrossings: number) {
  return forms
    .filter((lines, i) => `${lines}` !== `${forms[i - 1]}` || lines.length !== forms[i - 1].length)
    .map((lines) => ({
      lines,
      maxCrossings,
      width: Math.max(...lines.map((line) => measureLine(ruler, line))) + 2 * padding.x,
      height: TEXT_HEIGHT * lines.length + 2 * padding.y,
    }));
}

/** Return a message's contents with the names of its fields, as in "x=0, y=1", and without. */
function formatContents({ content, fields }: Message) {
  const isName = (chip: Chip) => isWord(chip) && fields.some(([name]) => name === chip.word);
  const names = content.filter(isName).map(chipText);
  // A message's own label may use a field's name as a word, but not all of them in order.
  if (!names.length || `${names}` !== `${fields.map(([name]) => name)}`)
    return { named: joinChips(content), values: joinChips(content) };
  const pairs = fields.map(([name, value]) => [name, joinChips(value)]);
  return {
    named: pairs.map((pair) => pair.join("=")).join(", "),
    values: pairs.map(([_name, value]) => value).join(", "),
  };
}

/** A message's note is on its arrow, and has its name and, if there is room, its contents. */
function describeArrow(
  context: Context,
  layout: Layout,
  { start, end, message, group }: Stroke & { message: Message },
): Subject {
  const { toY } = layout;
  const step = message.sent;
  const name: Part = ["strong", message.label];
  const write = (text: string) =>
    text ? listForms(context, [[name, ["plain", text]]], WHOLE_MESSAGE) : [];
  const { named, values } = formatContents(message);
  const contents = write(values);
  const bare = listForms(context, [[null, name]])[0];
  const extras = named === values ? [] : write(named).slice(0, 1);
  if (!message.fate) extras.unshift([...(contents[0] ?? bare), [["muted", "in flight"]]]);
  const measure = (forms: Line[][], maxCrossings: number) =>
    measureForms(context, forms, PADDING.message, maxCrossings);
  const isFirst = isCulprit(context.run, layout, { step, message });
  // Contents would rather wrap than cover another arrow.
  const forms = [
    ...measure([...extras, ...contents], 0),
    ...measure(contents, MAX_CROSSINGS.contents),
    ...(isFirst ? measure(contents.toReversed(), MAX_CROSSINGS.culprit) : []),
    ...measure(contents.slice(-1), MAX_CROSSINGS.narrow).filter(
      ({ width }) => width <= NARROW_NOTE,
    ),
    ...measure([bare], MAX_CROSSINGS.name),
  ];

  const count = Math.min(Math.ceil(getDistance(start, end) / PLACE_SPACING), MAX_PLACES);
  const rowHeight = toY(1) - toY(0);
  const onArrow = Array.from({ length: count }, (_, i): Place => {
    const fraction = (i + 0.5) / count;
    const point = mixPoints(start, end, fraction);
    // The best place is halfway between two lifelines, near the middle of the arrow.
    const offCenter = Math.abs((((point.y - toY(0)) / rowHeight) % 1) - 0.5);
    return { ...point, cost: 20 * offCenter + 20 * Math.abs(fraction - 0.5) };
  });
  const listPlaces = ({ width }: Size) => [
    ...onArrow,
    // It may also slide sideways, as long as only its own arrow passes through it.
    ...[-1, 1].flatMap((side) =>
      onArrow.map(({ x, y, cost }) => ({
        x: x + side * (width / 2 - 10),
        y,
        cost: cost + 25,
        needsRoom: true,
      })),
    ),
  ];
  const drawTies = (box: Box) =>
    findEdgePoints({ start, end }, box, CORNER_RADIUS.message).map(({ x, y }) =>
      circle("anchor", 2.75, { transform: translate(x - box.x, y - box.y) }),
    );
  return { step, message, group, forms, listPlaces, drawTies };
}

/** Describe what step k did to the traced fields. A node's only field is named in the column. */
function describeChanges(context: Context, layout: Layout, k: number): Subject[] {
  const { run } = context;
  const { node } = run.steps[k - 1];
  const names = listTracedFields(context, node, layout.violation);
  const read = (step: number, name: string) => joinChips(getField(run.states[step][node], name));
  const pairs = names
    .filter((name) => read(k, name) !== read(k - 1, name))
    .map((name): [Part, Part] => [
      ["muted", name],
      ["strong", read(k, name)],
    ]);
  if (!pairs.length) return [];
  const forms = listForms(context, pairs);
  if (names.length === 1) forms.push(...listForms(context, [[null, pairs[0][1]]]));
  return [besideStep(context, layout, k, forms)];
}

function describeStep(context: Context, layout: Layout, k: number): Subject[] {
  const [verb, ...value] = describeEvent(context.run, k);
  if (!verb) return [];
  const name: Part = ["muted", joinChips([verb])];
  const forms = listForms(context, [
    value.length ? [name, ["strong", joinChips(value)]] : [null, name],
  ]);
  return [{ ...besideStep(context, layout, k, forms), isEvent: true }];
}

/** A step's note is just over or under its mark, and never over or under another step's violation. */
function besideStep(context: Context, layout: Layout, k: number, forms: Line[][]): Subject {
  const { run } = context;
  const { toX, toY, floor, violation } = layout;
  const { node } = run.steps[k - 1];
  const getX = (step: number) => toX(run.displayTimes[step]);
  const mark = { x: getX(k), y: toY(node) };
  const measured = measureForms(context, forms, PADDING.step, MAX_CROSSINGS.step);

  function listPlaces({ width, height }: Size) {
    const places: Place[] = [];
    for (const gap of STEP_GAPS)
      for (const side of [-1, 1]) {
        const y = mark.y + side * (gap + height / 2);
        if (y - height / 2 < 3 || y + height / 2 > floor) continue;
        for (const slide of [0, 0.5, -0.5, 1, -1]) {
          const cost = gap + side + 20 * Math.abs(slide) - 4 * slide;
          places.push({ x: mark.x + slide * (width / 2 - 4), y, cost });
        }
      }
    return places;
  }

  // The other steps on its lifeline that a reader could take the note for.
  const reach = Math.max(...measured.map(({ width }) => width)) + RIVAL.reach;
  const neighbors: number[] = [];
  for (const direction of [-1, 1])
    for (let i = k + direction; run.steps[i - 1]; i += direction) {
      if (Math.abs(getX(i) - mark.x) > reach) break;
      if (run.steps[i - 1].node === node) neighbors.push(i);
    }
  const isBeside = (step: number, { x, width }: Box, margin: number) =>
    Math.abs(getX(step) - x) < width / 2 + margin;
  const countRivals = (box: Box) => neighbors.filter((i) => isBeside(i, box, RIVAL.reach)).length;
  const getGap = ({ y, height }: Box) => Math.abs(y - mark.y) - height / 2;
  const isRinged = violation && listCulprits(run, violation).includes(node);
  const ring = isRinged && violation.violated !== k ? violation.violated : undefined;

  function getCost(box: Box) {
    if (ring !== undefined && isBeside(ring, box, 0)) return Infinity;
    // Only as a last resort is it nearer to another step, and relies on its leader line alone.
    const isAstray = neighbors.some((i) => Math.abs(getX(i) - box.x) < Math.abs(mark.x - box.x));
    if (isAstray && box.width > measured.at(-1)!.width) return Infinity;
    const rivals = countRivals(box);
    const hasRoomForLeader = getGap(box) > Math.max(STEP_GAPS[0], measureMark(run, k)) + 1;
    return rivals && !hasRoomForLeader
      ? Infinity
      : RIVAL.cost * (isAstray ? 6 : Math.min(rivals, 2));
  }

  function drawTies(box: Box) {
    if (!countRivals(box)) return [];
    const side = Math.sign(box.y - mark.y);
    const radius = measureMark(run, k);
    const from = mark.y + side * radius - box.y;
    return [path("leader", `M${mark.x - box.x} ${from}V${side * (1 - box.height / 2)}`)];
  }
  return { step: k, forms: measured, listPlaces, getCost, drawTies };
}

function drawNote({ message, drawTies }: Subject, { lines }: Form, box: Box) {
  const { x, y, width, height } = box;
  const rx = message ? CORNER_RADIUS.message : CORNER_RADIUS.step;
  return g(
    attrs({ class: classes("annotation", !message && "on-step"), transform: translate(x, y) }),
    attrs({ "data-m": message?.id, "data-slot": message?.slot }),
    svg("rect", attrs({ x: -width / 2, y: -height / 2, width, height, rx })),
    drawTies(box),
    drawLines(lines, 0, (-TEXT_HEIGHT * lines.length) / 2),
  );
}
