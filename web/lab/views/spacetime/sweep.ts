/*
 * Finds an x for each step of a diagram, such that no label or note has to be left out.
 *
 * A sweep goes from left to right. It puts each step at the first x where there is room for its
 * mark, its note and the label of the arrow that ends there, and where no arrow passes through
 * another node's event. Nothing is to the right of a step yet, so there always is such an x. Once
 * every arrow is known, each text moves to the best place that is free, which may be the one that it
 * has. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import type { Message, Violation } from "../../scene/types.ts";
import { groupBy } from "../../shared/values.ts";
import { square, type Box } from "../boxes.ts";
import { findFinalCrash, getTipBox, isAlong, traceArrow } from "./arrows.ts";
import { BLEED, type Label, type Rows } from "./coordinates.ts";
import type { TextBlock } from "./lines.ts";
import { findActor, measureMark } from "./marks.ts";
import {
  CROSSING,
  crosses,
  getSides,
  Placer,
  Strips,
  type Place,
  type Stroke,
} from "./placement.ts";
import { isAcross, listFanPlaces, listLabelPlaces, listNotePlaces, NOTE_GAPS } from "./places.ts";
import { listRings, RING_RADIUS } from "./violation.ts";

const MIN_GAP = 6; // between any two steps
const EVENT_GAP = 18; // between two steps of one node
const CLEAR = 6; // from an event to an arrow that passes its lifeline
const SLANT = { base: 12, perRow: 8 }; // the least width of an arrow
const TAIL = 20; // after the last step
const STRIDE = 6;
const DETOUR = 90; // how far an arrow's end may move to leave the line of another

export interface FanText {
  messages: Message[];
  text: TextBlock;
}

/** What there is to place. A node or a step with nothing to say has no text. */
export interface Texts {
  initial: (TextBlock | undefined)[];
  notes: (TextBlock | undefined)[];
  fans: FanText[][];
}

export interface Setting {
  run: Run;
  rows: Rows;
  texts: Texts;
  violation?: Violation;
  /** How far a step may move to keep its texts off the arrows. */
  patience: number;
  /** Return the least x of step k, given those before it. The end of the run is one more step. */
  getMinX(k: number, xs: number[]): number;
}

/** A label that has room before any arrow of its `fan` has ended has no messages yet. */
interface Entry extends Label {
  fan?: FanText;
}

/** What a step would add to the diagram, if it were at some x. */
class Draft {
  readonly events: Box[] = [];
  readonly tips: Box[] = [];
  readonly labels: { label: Entry; replaces?: Entry }[] = [];
  arrow?: [Message, Stroke];
  /** Whether no text would cover another's arrow. */
  isTidy = true;
  /** Whether its arrow has a line of its own. */
  isApart = true;

  /** How bad it is, where 0 is faultless. */
  get rank() {
    return (this.isApart ? 0 : 2) + (this.isTidy ? 0 : 1);
  }
  get boxes() {
    return [...this.events, ...this.tips, ...this.labels.map(({ label }) => label.box)];
  }
}

const getSide = ({ messages: [{ from, to }] }: FanText) => Math.sign(to - from);
const countRows = ({ from, to }: Message) => Math.abs(to - from);
const getRight = ({ x, width }: Box) => x + width / 2;

/** Return whether an arrow crosses the lifeline of an event at that event. */
const passes = (stroke: Stroke, event: Box) =>
  (stroke.start.y - event.y) * (stroke.end.y - event.y) < 0 && crosses(stroke, event, CLEAR);

export class Sweep {
  readonly xs: number[] = [];
  readonly arrows = new Map<Message, Stroke>();
  readonly labels = new Set<Entry>();
  /** The x at which everything has ended. */
  length = 0;
  readonly #setting: Setting;
  readonly #ringedSteps: number[];
  readonly #placer: Placer;
  readonly #events = new Strips(getSides);
  /** By node, the least x of its next mark, which must not be under the note of another. */
  readonly #freeXs: number[];
  /** The fan of each message, and the latest label of each fan. */
  readonly #fans = new Map<Message, FanText>();
  readonly #fanLabels = new Map<FanText, Entry>();

  constructor(setting: Setting) {
    const { run, rows, texts, violation, getMinX } = setting;
    const lifelines = run.names.map((_, node) => rows.toY(node));
    this.#setting = setting;
    this.#ringedSteps = violation ? listRings(run, violation) : [];
    this.#placer = new Placer(lifelines, { left: -BLEED, top: rows.ceiling, bottom: rows.floor });
    this.#freeXs = lifelines.map(() => EVENT_GAP);
    for (const fan of texts.fans.flat())
      for (const message of fan.messages) this.#fans.set(message, fan);
    // A message that isn't delivered or lost ends after the last step, or once its receiver is gone.
    const crashes = run.names.map((_, node) => findFinalCrash(run, node));
    const unfinished = groupBy(
      [...this.#fans.keys()].filter(({ end }) => end === null),
      ({ sent, to }) => Math.max(sent, crashes[to] ?? run.stepCount + 1),
    );

    texts.initial.forEach((text, node) => text && this.#addInitialNote(text, node));
    for (let k = 0; k <= run.stepCount + 1; k++) {
      const start = Math.max(getMinX(k, this.xs), k ? this.xs[k - 1] + MIN_GAP : 0);
      let x = k > run.stepCount ? start : this.#addStep(k, start);
      if (k <= run.stepCount) this.xs.push(x);
      // They end about together. The longest go first, since they have the most events to avoid.
      for (const message of unfinished.get(k)?.sort((a, b) => countRows(b) - countRows(a)) ?? [])
        x = this.#advance(Math.max(x, this.#getSlantedX(message)), (draft, x) =>
          this.#draftArrow(draft, message, x),
        );
    }
  }

  /** Move each text to its best place within a length, now that every arrow is known. */
  improve(length: number) {
    for (const label of this.labels) {
      const own = label.messages.map((message) => this.arrows.get(message)!);
      const places = label.fan
        ? this.#listLabelPlaces(own, label.text)
        : this.#listNotePlaces(label, this.xs[label.step]);
      const inside = places.filter(({ x }) => x + label.text.width / 2 <= length);
      const best = this.#placer.find(label.text, inside, { own, replaces: label.box });
      if (!best) continue;
      this.#placer.boxes.remove(label.box);
      label.box = best.box;
      this.#placer.boxes.add(label.box);
    }
  }

  /** No two nodes choose the same row, so this needs no search. */
  #addInitialNote(text: TextBlock, node: number) {
    const side = node === this.#setting.run.nodeCount - 1 ? 1 : -1;
    const center = this.#getInitialPlace(text, node, side);
    const box = { ...center, width: text.width, height: text.height };
    const draft = new Draft();
    draft.labels.push({ label: { text, box, step: 0, node, messages: [] } });
    this.#commit(draft);
  }
  #getInitialPlace({ width, height }: TextBlock, node: number, side: number) {
    const y = this.#setting.rows.toY(node) + side * (NOTE_GAPS[0] + height / 2);
    return { x: width / 2 - 5, y };
  }

  #addStep(k: number, start: number) {
    const { run, rows, texts } = this.#setting;
    const step = run.steps[k - 1];
    const message = run.messages[step?.msg ?? -1];
    const isEnding = message?.end === k && this.#fans.has(message);
    const node = step && findActor(run, step);
    const hasMark = k > 0 && step.kind !== "drop";
    const isRinged = this.#ringedSteps.includes(k);
    if (hasMark) start = Math.max(start, this.#freeXs[node]);
    if (isEnding) start = Math.max(start, this.#getSlantedX(message));

    const stepX = this.#advance(start, (draft, x) => {
      if (hasMark) {
        const radius = isRinged ? RING_RADIUS : measureMark(run, k);
        draft.events.push(square({ x, y: rows.toY(node) }, 2 * radius));
      }
      if (!draft.events.every((box) => this.#isClear(box))) return false;
      if (isEnding && !this.#draftArrow(draft, message, x)) return false;
      // The nodes all start at one x, so there, a fan that finds no room can't wait for some.
      if (!this.#draftFans(draft, k, x) && k > 0) return false;
      const text = texts.notes[k];
      if (!text) return true;
      const note = { text, step: k, node, messages: [] };
      return this.#draftText(
        draft,
        note,
        this.#listNotePlaces(note, x, texts.fans[k].map(getSide)),
      );
    });
    if (hasMark) this.#freeXs[node] = Math.max(this.#freeXs[node], stepX + EVENT_GAP);
    return stepX;
  }

  /** Commit the first draft from `start` on that has room, or a better one if it isn't much farther. */
  #advance(start: number, fill: (draft: Draft, x: number) => boolean) {
    let best: { x: number; draft: Draft } | undefined;
    for (let x = start; ; x += Math.max(STRIDE, (x - start) / 8)) {
      const draft = new Draft();
      if (fill(draft, x) && (!best || draft.rank < best.draft.rank)) best = { x, draft };
      if (!best) continue;
      const patience = best.draft.isApart ? this.#setting.patience : DETOUR;
      if (!best.draft.rank || x >= best.x + patience) break;
    }
    this.#commit(best.draft);
    this.length = Math.max(this.length, best.x + TAIL);
    return best.x;
  }

  #commit(draft: Draft) {
    for (const box of draft.boxes) {
      this.#placer.boxes.add(box);
      this.length = Math.max(this.length, getRight(box));
    }
    for (const box of draft.events) this.#events.add(box);
    if (draft.arrow) {
      const [message, stroke] = draft.arrow;
      this.arrows.set(message, stroke);
      this.#placer.strokes.add(stroke);
    }
    for (const { label, replaces } of draft.labels) {
      if (replaces) {
        this.#placer.boxes.remove(replaces.box);
        this.labels.delete(replaces);
      }
      this.labels.add(label);
      if (label.fan) this.#fanLabels.set(label.fan, label);
      else this.#freeXs[label.node] = getRight(label.box) + MIN_GAP;
    }
  }

  /** Draft an arrow that ends at x. It shares its fan's label if it can, and otherwise has its own. */
  #draftArrow(draft: Draft, message: Message, x: number) {
    const { run, rows } = this.#setting;
    const radius = message.fate === "deliver" ? measureMark(run, message.end!) : 0;
    const stroke = traceArrow(run, rows, message, this.xs[message.sent], x, radius);
    const tip = getTipBox(stroke);
    const events = [...this.#events.find(stroke.start.x - CLEAR, x + CLEAR), ...draft.events];
    if (!this.#placer.isFree(tip) || events.some((event) => passes(stroke, event))) return false;
    draft.tips.push(tip);
    const siblings = this.#placer.strokes.find(stroke.start.x, stroke.start.x);
    draft.isApart = !siblings.some((other) => isAlong(stroke, other));
    const shared = this.#fanLabels.get(this.#fans.get(message)!);
    const isCovered = (box: Box) =>
      box.width > 2 * RING_RADIUS && box !== shared?.box && crosses(stroke, box);
    if (this.#setting.patience && this.#placer.boxes.find(stroke.start.x, x).some(isCovered))
      draft.isTidy = false;

    const fan = this.#fans.get(message)!;
    const label = { text: fan.text, step: message.sent, node: message.from, fan };
    const draftAcross = (others: Message[], replaces?: Entry) => {
      const own = [...others.map((other) => this.arrows.get(other)!), stroke];
      const places = this.#listLabelPlaces(own, fan.text);
      if (replaces && isAcross(stroke, replaces.box, fan.text))
        places.unshift({ x: replaces.box.x, y: replaces.box.y, cost: 0 });
      return this.#draftText(
        draft,
        { ...label, messages: [...others, message] },
        places,
        own,
        replaces,
      );
    };
    let hasRoom = draftAcross(shared?.messages ?? [], shared);
    if (!hasRoom && shared?.messages.length) {
      hasRoom = draftAcross([]);
      draft.isTidy = false;
    }
    draft.arrow = [message, stroke];
    return hasRoom;
  }

  /** Keep room next to a sender for the label of its first broadcast in each direction. */
  #draftFans(draft: Draft, k: number, x: number) {
    const { rows, texts } = this.#setting;
    const broadcasts = texts.fans[k].filter(({ messages }) => messages.length > 1);
    const groups = groupBy(broadcasts, (fan) => `${fan.messages[0].from} ${getSide(fan)}`);
    const results = [...groups.values()].map(([fan]) => {
      const node = fan.messages[0].from;
      const places = listFanPlaces({ x, y: rows.toY(node) }, getSide(fan), fan.text);
      return this.#draftText(draft, { text: fan.text, step: k, node, messages: [], fan }, places);
    });
    return results.every(Boolean);
  }

  #draftText(
    draft: Draft,
    label: Omit<Entry, "box">,
    places: Place[],
    own?: Stroke[],
    replaces?: Entry,
  ) {
    const drafted = { boxes: draft.boxes, strokes: draft.arrow ? [draft.arrow[1]] : [] };
    const best = this.#placer.find(label.text, places, { own, drafted, replaces: replaces?.box });
    if (!best) return false;
    draft.labels.push({ label: { ...label, box: best.box }, replaces });
    if (best.cost >= CROSSING) draft.isTidy = false;
    return true;
  }

  #listLabelPlaces(strokes: Stroke[], text: TextBlock) {
    const { toY } = this.#setting.rows;
    return listLabelPlaces(strokes, text, toY(1) - toY(0));
  }

  /** A note is never over or under another event of its node. */
  #listNotePlaces({ text, step, node }: Omit<Label, "box">, x: number, busy?: number[]): Place[] {
    const { run, rows } = this.#setting;
    const y = rows.toY(node);
    let outward = 0;
    if (node === run.nodeCount - 1) outward = 1;
    if (node === 0) outward = -1;
    if (step === 0)
      return [-1, 1].map((side) => ({
        ...this.#getInitialPlace(text, node, side),
        cost: side * (-outward || 1),
      }));
    const reach = 2 * text.width;
    const rivals = this.#events
      .find(x - reach, x + reach)
      .filter((event) => event.y === y && event.x !== x);
    return listNotePlaces({ x, y }, text, outward, busy).filter((place) =>
      rivals.every(
        (rival) =>
          Math.abs(rival.x - place.x) >= text.width / 2 && (rival.x - x) * (rival.x - place.x) > 0,
      ),
    );
  }

  #getSlantedX(message: Message) {
    return this.xs[message.sent] + SLANT.base + SLANT.perRow * countRows(message);
  }
  /** Return whether an event covers nothing, and no arrow passes through it. */
  #isClear(event: Box) {
    const strokes = this.#placer.strokes.find(event.x - event.width - CLEAR, event.x);
    return this.#placer.isFree(event) && !strokes.some((stroke) => passes(stroke, event));
  }
}
