/*
 * Labels the space-time diagram. Events are named above a lifeline, and changed fields below it.
 * Whatever is in focus is labeled first, and earlier steps where there is still room.
 */

import { chipsText } from "../../scene/chips.ts";
import { getFocus, getNarration } from "../../scene/focus.ts";
import { formatMessage, getOutcome, isStopped } from "../../scene/run.ts";
import type { Chips, Focus, Message } from "../../scene/types.ts";
import { CHIP_HEIGHT, drawChips, drawPill } from "../chips.ts";
import { attrs, g, s, translate } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { drawArrow, traceArrow } from "./arrows.ts";
import type { Layout } from "./layout.ts";
import { createPlacer, crosses, fitRect, type Bounds, type Label, type Rect } from "./placement.ts";

const MAX_STEPS = 60; // earlier steps aren't labeled
const MAX_PILLS = 6;
const MAX_WIDTH = 260; // pixels
const CLEARANCE = 11; // between a lifeline and its labels
const ABOVE = -CLEARANCE - CHIP_HEIGHT;
const BELOW = [CLEARANCE, CLEARANCE + CHIP_HEIGHT + 2];
const PILL_FRACTIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.25, 0.75]; // of an arrow, best first
const VERBS: Record<string, string> = {
  propose: "proposes",
  timeout: "times out",
  crash: "crashes",
  restart: "restarts",
};

/** The diagram at step k. */
interface Sheet extends Context {
  layout: Layout;
  bounds: Bounds;
  maxWidth: number;
  k: number;
  /** The step of the caption that the figure is at or on its way to. */
  horizon: number;
  focus: Focus;
  /** The messages that the captions up to the horizon are about, if there are captions. */
  mentioned?: number[];
}

/** Return the arrows in focus and the labels of a frame. */
export function drawLabels(context: Context, layout: Layout, bounds: Bounds, frame: Frame) {
  const { run } = context;
  const { stops = [] } = frame;
  const k = run.stepAt(frame.u);
  const focusAt = (step: number) => frame.focus ?? getFocus(run, stops, step);
  // On the way to a caption, only its messages get pills, and on the side where they will stay.
  const narration = getNarration(stops, k);
  const horizon = narration && k > narration.current.k ? narration.next.k : k;
  const awaited = focusAt(horizon).messages.filter((id) => run.messages[id].sent <= k);
  const sheet: Sheet = {
    ...context,
    layout,
    bounds,
    maxWidth: Math.min(MAX_WIDTH, bounds.right - bounds.left),
    k,
    horizon,
    focus: { ...focusAt(k), messages: awaited },
    mentioned: narration?.next.mentioned,
  };

  const latestFirst = Array.from({ length: Math.min(k, MAX_STEPS) }, (_, i) => k - i);
  const steps = latestFirst.filter((j) => layout.toX(run.U[j]) >= bounds.left);
  const notes = [...labelFields(sheet, steps), ...steps.flatMap((j) => labelEvent(sheet, j))];
  const background = [
    ...notes.filter(({ isInFocus }) => !isInFocus),
    ...steps.flatMap((j) => labelSent(sheet, j)),
  ];
  const messages = awaited.map((id) => run.messages[id]);
  const broadcasts = new Map(messages.map((m) => [`${m.sent} ${formatMessage(m)}`, m]));
  const pills = [...broadcasts.values()].slice(0, MAX_PILLS).map((m) => labelMessage(sheet, m));
  const lifelines = run.names.map((_, node): Rect => {
    return { left: 0, top: layout.toY(node) - 9, width: 1e9, height: 18 };
  });
  // Covering a lifeline is twice as bad as taking the best place of a background label.
  const avoided = [...lifelines, ...lifelines, ...background.map(({ places }) => places[0])];

  const { placeIfFree, placeAnywhere } = createPlacer();
  const foreground = [
    ...notes.filter(({ isInFocus }) => isInFocus).flatMap(placeIfFree),
    ...pills.map((pill) => placeAnywhere(pill, avoided)),
  ];
  const arrows = messages.map((m) => {
    const isAhead = !getOutcome(run, m, k);
    return s(isAhead ? "g.focused.ahead" : "g.focused", drawArrow(run, layout, m, isAhead));
  });
  return [...arrows, ...background.flatMap(placeIfFree), ...foreground];
}

/** Draw chips for step j, to go at one of the offsets from its lifeline: centered (0) or to a side. */
function drawNote(sheet: Sheet, j: number, chips: Chips, offsets: number[], sides = [0, 1, -1]) {
  const { run, layout } = sheet;
  const text = drawChips(sheet, chips, sheet.maxWidth);
  const { width, height } = text;
  const [x, y] = [layout.toX(run.U[j]), layout.toY(run.steps[j - 1].node)];
  // Avoid all the arrows at this step, in focus or not, so that the label stays where it is.
  const arrows = run.visibleMessages(j, j).map((m) => traceArrow(run, layout, m));
  const isCrossed = (rect: Rect) => Number(arrows.some((arrow) => crosses(arrow, rect)));
  const places = offsets.flatMap((dy) =>
    sides
      .map((side) => fitRect(sheet.bounds, text, x - width / 2 + side * (width / 2 - 2), y + dy))
      .sort((a, b) => isCrossed(a) - isCrossed(b)),
  );
  const backing = { x: -2, y: -1, width: width + 5, height: height + 2, rx: 6 };
  return { el: g(s("rect.backing", attrs(backing)), text.el), places };
}

function labelEvent(sheet: Sheet, j: number): Label[] {
  const { run, layout, focus, mentioned } = sheet;
  const { kind, node, value, printed = value, mark, stopped, msg = -1 } = run.steps[j - 1];
  const chips: Chips = [];
  if (VERBS[kind]) chips.push({ word: VERBS[kind] }, ...(printed ? [printed] : []));
  const decided = mark === "decide" && run.states[j][node].value; // a log server shows no decision
  if (decided) chips.push({ word: "decides" }, decided);
  if (stopped && (!mentioned || mentioned.includes(msg))) chips.push({ word: stopped });
  if (!chips.length) return [];
  if (!stopped) {
    const isInFocus = j > focus.since && focus.nodes.includes(node);
    return [{ ...drawNote(sheet, j, chips, [ABOVE]), isInFocus }];
  }
  // A burst of stopped messages needs only one label.
  const after = run.steps[j];
  const isRepeated = j < sheet.k && after.stopped === stopped && after.node === node;
  if (isRepeated && layout.toX(run.U[j + 1]) - layout.toX(run.U[j]) < 40) return [];
  const note = drawNote(sheet, j, chips, [ABOVE], [1, 0, -1]);
  return [{ ...note, style: "stop-label", isInFocus: focus.messages.includes(msg) }];
}

/** Label the fields that changed in some steps, latest first. An earlier value is never in focus. */
function labelFields(sheet: Sheet, steps: number[]) {
  const { run, focus } = sheet;
  const labels: Label[] = [];
  const seen = new Set<string>();
  for (const j of steps) {
    const { node, set } = run.steps[j - 1];
    const shown = sheet.fields?.[node] ?? [];
    for (const [name, value] of set?.[node]?.fields ?? []) {
      const isCurrent = !seen.has(`${node} ${name}`);
      seen.add(`${node} ${name}`);
      const isNamed = isCurrent && focus.fields.some(([i, field]) => i === node && field === name);
      const isRole = name === "role"; // its value speaks for itself
      if (!isNamed && (!shown.includes(name) || (isRole && chipsText(value) === "none"))) continue;
      const chips = isRole ? [{ word: chipsText(value) }] : [{ word: name }, ...value];
      const row = Math.max(shown.indexOf(name), 0) % 2;
      labels.push({
        ...drawNote(sheet, j, chips, isCurrent ? [BELOW[row], BELOW[1 - row]] : [BELOW[row]]),
        style: isNamed && "named",
        isInFocus: isNamed || (isCurrent && j > focus.since && focus.nodes.includes(node)),
      });
    }
  }
  return labels;
}

/** Name the first message sent in step j, unless it has a pill. */
function labelSent(sheet: Sheet, j: number): Label[] {
  const sent = sheet.run.visibleMessages(j, j).filter((m) => m.sent === j);
  if (!sent.length || sent.some((m) => sheet.focus.messages.includes(m.id))) return [];
  const note = drawNote(sheet, j, [{ word: sent[0].label }], [ABOVE, CLEARANCE]);
  return [{ ...note, isInFocus: false }];
}

function labelMessage(sheet: Sheet, m: Message): Label {
  const { run, layout, bounds } = sheet;
  const pill = drawPill(sheet, m, sheet.maxWidth);
  const { width, height } = pill;
  const { x0, y0, x1, y1 } = traceArrow(run, layout, m);
  const isSteep = Math.abs(x1 - x0) < width / 2; // a centered pill would hide the arrow
  const sides = !isSteep ? [0, 1, -1] : getOutcome(run, m, sheet.horizon) ? [-1, 1, 0] : [1, -1, 0];
  const places = sides.flatMap((side) =>
    PILL_FRACTIONS.map((f) => {
      const x = x0 + (x1 - x0) * f + side * (width / 2 - 8);
      return fitRect(bounds, pill, x - width / 2, y0 + (y1 - y0) * f - height / 2);
    }),
  );
  return {
    el: g(attrs({ transform: translate(width / 2, height / 2), "data-m": m.id }), pill.el),
    style: isStopped(getOutcome(run, m, sheet.k)) && "stopped",
    isInFocus: true,
    places,
  };
}
