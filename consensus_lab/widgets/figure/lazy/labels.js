/*
 * Labels a figure's space-time diagram. Events are named above a lifeline, and changed fields below
 * it. Whatever is in focus is labeled first, and earlier steps where there is still room.
 */

import { attrs, g, s, translate } from "../../shared/dom.js";
import { clamp } from "../../shared/values.js";
import { CHIP_HEIGHT, chipsText, drawChips, drawPill } from "../../stage/chips.js";
import { getNarration } from "../narration.js";
import { measureOverlap } from "../popup.js";

const MAX_STEPS = 60; // earlier steps aren't labeled
const MAX_PILLS = 6;
const MAX_WIDTH = 260; // pixels
const CLEARANCE = 11; // between a lifeline and its labels
const ABOVE = -CLEARANCE - CHIP_HEIGHT;
const BELOW = [CLEARANCE, CLEARANCE + CHIP_HEIGHT + 2];
/** The places to try for a pill, as fractions of its arrow. */
const FRACTIONS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.25, 0.75];
/** @type {Record<string, string>} */
const VERBS = { propose: "proposes", timeout: "times out", crash: "crashes", restart: "restarts" };

/** @typedef {import("../popup.js").Box} Box */
/** @typedef {{ el: Element, classes: string, isFocused: boolean, places: Box[] }} Label */

/**
 * Return the arrows in focus and the labels for step k.
 *
 * @param {Stage} stage
 * @param {LabelOptions} options
 */
export function drawLabels(stage, { toX, toY, bounds, traceArrow, drawArrow }) {
  const { run, k, display } = stage;
  // On the way to a caption, only its messages get pills, and on the side where they will stay.
  const [current, next] = getNarration(stage);
  const horizon = next && k > current.k ? next.k : k;
  const awaited = stage.getFocus(horizon).messages.filter((id) => run.messages[id].sent <= k);
  const focus = { ...stage.getFocus(), messages: awaited };
  /** @param {StageMessage} m */
  const hasEnded = (m, step = k) => m.end !== null && m.end <= step;
  const maxWidth = Math.min(MAX_WIDTH, bounds.right - bounds.left);
  const steps = Array.from({ length: Math.min(k, MAX_STEPS) }, (_, i) => k - i).filter(
    (j) => toX(run.U[j]) >= bounds.left,
  ); // latest first
  /** @type {(size: { width: number, height: number }, x: number, y: number) => Box} */
  const fit = ({ width, height }, x, y) => ({
    x: clamp(x, bounds.left, bounds.right - width),
    y: clamp(y, bounds.top, bounds.bottom - height),
    width,
    height,
  });

  /**
   * Create a label for step j, at one of several offsets from its node's lifeline.
   *
   * @param {number} j
   * @param {Chip[]} chips
   * @param {{ offsets: number[], isFocused: boolean, classes?: string, sides?: number[] }} options
   * @returns {Label}
   */
  function createLabel(j, chips, { offsets, isFocused, classes = "", sides = [0, 1, -1] }) {
    const drawn = drawChips(stage, chips, maxWidth);
    const { width, height } = drawn;
    const [x, y] = [toX(run.U[j]), toY(run.steps[j - 1].node)];
    // Avoid all the arrows at this step, in focus or not, so that the label stays where it is.
    const arrows = run.visibleMessages(j, j).map(traceArrow);
    /** @param {Box} box */
    const isCrossed = (box) => +arrows.some((arrow) => crosses(arrow, box));
    const places = offsets.flatMap((dy) =>
      sides
        .map((side) => fit(drawn, x - width / 2 + side * (width / 2 - 2), y + dy))
        .sort((a, b) => isCrossed(a) - isCrossed(b)),
    );
    const box = { x: -2, y: -1, width: width + 5, height: height + 2, rx: 6 };
    return { el: g(s("rect.backing", attrs(box)), drawn.el), classes, isFocused, places };
  }

  /** @param {number} j */
  function labelEvent(j) {
    const { kind, node, value, printed = value, mark, stopped, msg = -1 } = run.steps[j - 1];
    /** @type {Chip[]} */
    const chips = [];
    if (VERBS[kind]) chips.push({ word: VERBS[kind] }, ...(printed ? [printed] : []));
    const decided = mark === "decide" && run.states[j][node].value; // a log server shows no decision
    if (decided) chips.push({ word: "decides" }, decided);
    if (stopped && (!next || next.mentioned.includes(msg))) chips.push({ word: stopped });
    const isFocused = j > focus.since && focus.nodes.includes(node);
    const style = stopped
      ? { isFocused: focus.messages.includes(msg), classes: ".stop-label", sides: [1, 0, -1] }
      : { isFocused };
    const after = run.steps[j]; // a burst of stopped messages needs only one label
    const isRepeated = stopped && j < k && after.stopped === stopped && after.node === node;
    if (!chips.length || (isRepeated && toX(run.U[j + 1]) - toX(run.U[j]) < 40)) return [];
    return [createLabel(j, chips, { offsets: [ABOVE], ...style })];
  }

  const labeledFields = new Set(); // an earlier value of a field is never in focus
  /** @param {number} j */
  function labelFields(j) {
    const { node, set } = run.steps[j - 1];
    const shown = display.fields?.[node] ?? [];
    return (set?.[node]?.fields ?? []).flatMap(([name, chips]) => {
      const isCurrent = !labeledFields.has(`${node} ${name}`);
      labeledFields.add(`${node} ${name}`);
      const isNamed = isCurrent && focus.fields.some(([i, field]) => i === node && field === name);
      const isRole = name === "role"; // its value speaks for itself
      if (!isNamed && (!shown.includes(name) || (isRole && chipsText(chips) === "none"))) return [];
      const row = Math.max(shown.indexOf(name), 0) % 2;
      return createLabel(j, isRole ? [{ word: chipsText(chips) }] : [{ word: name }, ...chips], {
        offsets: isCurrent ? [BELOW[row], BELOW[1 - row]] : [BELOW[row]],
        isFocused: isNamed || (isCurrent && j > focus.since && focus.nodes.includes(node)),
        classes: isNamed ? ".named" : "",
      });
    });
  }

  /** Name the first message sent in step j, unless it has a pill. @param {number} j */
  function labelSent(j) {
    const sent = run.visibleMessages(j, j).filter((m) => m.sent === j);
    if (!sent.length || sent.some((m) => focus.messages.includes(m.id))) return [];
    const offsets = [ABOVE, CLEARANCE];
    return [createLabel(j, [{ word: sent[0].label }], { offsets, isFocused: false })];
  }

  /** @type {(m: StageMessage) => Label} */
  function labelMessage(m) {
    const pill = drawPill(stage, m, maxWidth);
    const { width, height } = pill;
    const { x0, y0, x1, y1 } = traceArrow(m);
    const isSteep = Math.abs(x1 - x0) < width / 2; // a centered pill would hide the arrow
    const sides = !isSteep ? [0, 1, -1] : hasEnded(m, horizon) ? [-1, 1, 0] : [1, -1, 0];
    const places = sides.flatMap((side) =>
      FRACTIONS.map((f) =>
        fit(
          pill,
          x0 + (x1 - x0) * f + side * (width / 2 - 8) - width / 2,
          y0 + (y1 - y0) * f - height / 2,
        ),
      ),
    );
    const isStopped = hasEnded(m) && (m.fate === "drop" || run.steps[Number(m.end) - 1].stopped);
    const el = g(attrs({ transform: translate(width / 2, height / 2), "data-m": m.id }), pill.el);
    return { el, classes: isStopped ? ".stopped" : "", isFocused: true, places };
  }

  /** @type {Box[]} */
  const taken = [];
  /** @type {(label: Label, box: Box) => Element} */
  function place({ el, classes, isFocused }, box) {
    taken.push({ ...box, x: box.x - 4, width: box.width + 8 });
    const transform = translate(box.x, box.y);
    return s(`g.note${classes}${isFocused ? "" : ".recedes"}`, attrs({ transform }), el);
  }
  /** @param {Label} label */
  function placeIfFree(label) {
    const box = label.places.find((box) => !measureOverlap(box, taken));
    return box ? [place(label, box)] : [];
  }
  /** Place a label where it covers the least. @type {(label: Label, avoided: Box[]) => Element} */
  function placeAnywhere(label, avoided) {
    const costs = label.places.map(
      (box, i) => 20 * measureOverlap(box, taken) + measureOverlap(box, avoided) + 20 * i,
    );
    return place(label, label.places[costs.indexOf(Math.min(...costs))]);
  }

  const messages = focus.messages.map((id) => run.messages[id]);
  // The messages of a broadcast share a pill.
  const pills = new Map(messages.map((m) => [`${m.sent} ${m.label} ${chipsText(m.content)}`, m]));
  const notes = [...steps.flatMap(labelFields), ...steps.flatMap(labelEvent)];
  const rest = [...notes.filter((note) => !note.isFocused), ...steps.flatMap(labelSent)];
  const lifelines = run.names.map((_, i) => ({ x: 0, y: toY(i) - 9, width: 1e9, height: 18 }));
  const avoided = [...lifelines, ...lifelines, ...rest.map(({ places }) => places[0])];
  const front = [
    ...notes.filter((note) => note.isFocused).flatMap(placeIfFree),
    ...[...pills.values()].slice(0, MAX_PILLS).map((m) => placeAnywhere(labelMessage(m), avoided)),
  ];
  const arrows = messages.map((m) =>
    s(hasEnded(m) ? "g.focused" : "g.focused.ahead", drawArrow(m, !hasEnded(m))),
  );
  return [...arrows, ...rest.flatMap(placeIfFree), ...front];
}

/** @type {(arrow: ReturnType<LabelOptions["traceArrow"]>, box: Box) => boolean} */
function crosses({ x0, y0, x1, y1 }, { x, y, width, height }) {
  const [a, b] = [y, y + height].map((edge) => clamp((edge - y0) / (y1 - y0), 0, 1));
  const ends = [a, b].map((f) => x0 + (x1 - x0) * f);
  return a !== b && Math.max(...ends) > x && Math.min(...ends) < x + width;
}
