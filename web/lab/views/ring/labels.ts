/*
 * Decides what the label beside each node of a ring says, and how large it must be.
 *
 * Its lines are the node's name, if that doesn't fit in the circle, a tag from the caption, the
 * node's status, and some of its fields. All labels have the same room, which is enough for any step
 * of the run. All lengths are in pixels.
 */

import { chipsText, chipText, isWord } from "../../scene/chips.ts";
import type { NodeState } from "../../scene/types.ts";
import { abbreviateNames, shortenNames, wrapText } from "../../shared/fitting.ts";
import { fixRows, getCandidates, listReadFields, shareRows } from "../fields.ts";
import { addMachineState, getField, listDistinctStates } from "../nodes.ts";
import type { Context } from "../view.ts";

export const ROOM_PER_LINE = 17;
const MIN_WIDTH = 86;
export const FONT_SIZE = 13;
const MAX_NODES = { withStatus: 9, withFields: 12 }; // as in figure.py
const MAX_CHOSEN_FIELDS = 2; // of a class's `card_fields`
const IDLE_STATUSES = ["undecided", "running"]; // These say nothing, and so aren't shown.

export interface Line {
  text: string;
  /** Its CSS class. */
  kind?: "full-name" | "tag" | "more";
}

interface Limits {
  /** Of a node's circle. */
  radius: number;
  maxWidth: number;
  /** The most fields, if no one has chosen them. */
  fieldLines: number;
  /** The most lines for one of them. */
  valueLines: number;
}

export type Labels = ReturnType<typeof layOutLabels>;

/** Return a test of whether a name fits in a node's circle, in the smaller font. */
const fitsInCircle = ({ run, ruler }: Context, radius: number) =>
  ruler.within(2 * radius - (run.ids ? 8 : 4), 12, 650);

export function layOutLabels(context: Context, limits: Limits) {
  const { run, ruler, roles, timing } = context;
  const { radius, maxWidth, fieldLines, valueLines } = limits;
  const states = run.names.map((_, node) => listDistinctStates(run, node));
  const fields = chooseFields(context, states.flat(), fieldLines);
  const fits = ruler.within(maxWidth + 4, FONT_SIZE);
  const hasFullNames =
    run.nodeCount <= MAX_NODES.withFields && !run.names.every(fitsInCircle(context, radius));
  const fullNames = shortenNames(run.names, ruler.within(maxWidth, FONT_SIZE, 650));
  const getStatus = (node: number, { status }: NodeState) =>
    IDLE_STATUSES.includes(status) ? roles?.[node] : status;

  function wrapField(node: number, state: NodeState, name: string) {
    // A name leaves room for the start of its value, unless that can have the next line.
    const rest = valueLines > 1 ? ":" : ": 000";
    const names = [...new Set(fields[node].occupants.flat())];
    const label = shortenNames(names, (text) => fits(text + rest))[names.indexOf(name)];
    return wrapText(describeField(state, name, label), fits, valueLines);
  }

  /** Return the width of a node's text, and the number of lines that its fields take. */
  function measure(node: number) {
    const { occupants, note } = fields[node];
    let width = hasFullNames ? ruler.width(fullNames[node], FONT_SIZE, 650) : 0;
    let lineCount = 0;
    for (const state of states[node]) {
      const rows = occupants.map((names) => names.map((name) => wrapField(node, state, name)));
      for (const text of [getStatus(node, state) ?? "", note, ...rows.flat(2)])
        width = Math.max(width, ruler.width(text, FONT_SIZE));
      const heights = rows.map((row) => Math.max(...row.map((lines) => lines.length)));
      lineCount = Math.max(
        lineCount,
        heights.reduce((sum, lines) => sum + lines, note ? 1 : 0),
      );
    }
    return { width: Math.min(width, maxWidth), lineCount };
  }

  const measures = run.names.map((_, node) => measure(node));
  const hasRoomForStatus = run.nodeCount <= MAX_NODES.withStatus;
  const hasStatus = states.flat().some(({ status }) => !IDLE_STATUSES.includes(status));
  const hasTags = timing.stops.some(({ focus }) => focus?.tags?.length);
  const statusLines = hasRoomForStatus ? Number(hasStatus) + Number(hasTags) : 0;
  const mostLines = Math.max(...measures.map(({ lineCount }) => lineCount));
  const maxLines = Math.max(mostLines + statusLines, hasRoomForStatus ? 2 : 0);
  const toHeight = (lineCount: number) => (lineCount + Number(hasFullNames)) * ROOM_PER_LINE;
  const width = Math.max(MIN_WIDTH, ...measures.map(({ width }) => width));

  /** Return a label's lines after step k. If there are too many, the event and the status go. */
  function getLines(node: number, k: number, event?: Line): Line[] {
    const state = run.states[k][node];
    const { getNames, note } = fields[node];
    const lines: Line[] = [event, { text: getStatus(node, state) ?? "" }]
      .filter((line): line is Line => !!line?.text)
      .map((line) => ({ ...line, text: ruler.truncate(line.text, width + 4, FONT_SIZE) }));
    for (const name of getNames(k))
      lines.push(...wrapField(node, state, name).map((text) => ({ text })));
    if (note) lines.push({ text: note, kind: "more" });
    const shown = lines.slice(Math.max(lines.length - maxLines, 0));
    return hasFullNames ? [{ text: fullNames[node], kind: "full-name" }, ...shown] : shown;
  }

  return {
    fields,
    /** What each circle says. */
    names: (hasFullNames ? abbreviateNames : shortenNames)(
      run.names,
      fitsInCircle(context, radius),
    ),
    getLines,
    /** Whether the labels say more than a short status. */
    hasDetails: hasFullNames || mostLines > 0 || width > MIN_WIDTH,
    size: { width, height: toHeight(maxLines) },
    /** The part of each label that its text may take. */
    textSizes: measures.map(({ width, lineCount }) => ({
      width,
      height: toHeight(lineCount + statusLines),
    })),
  };
}

function chooseFields(context: Context, states: NodeState[], lineCount: number) {
  const { run, fields } = context;
  // A node's color already says what it has voted for or decided.
  const hasColor = states.some(({ value }) => value !== null);
  return run.shown.map((shown, node) => {
    if (run.nodeCount > MAX_NODES.withFields) return fixRows([]);
    if (!hasColor && getCandidates(context, node)) return shareRows(context, node, lineCount);
    const defaults = hasColor ? listReadFields(context, node) : shown;
    const chosen = addMachineState(
      context,
      node,
      fields?.[node] ?? defaults.slice(0, MAX_CHOSEN_FIELDS),
    );
    return fixRows(chosen.filter((name) => getField(run.nodes[node], name).length));
  });
}

/** Return a field as plain text. Without their boxes, chips need commas or words between them. */
export function describeField(state: NodeState, name: string, label = name) {
  const chips = getField(state, name);
  const value = chips.some(isWord) ? chipsText(chips) : chips.map(chipText).join(", ");
  return name === "current_term" ? `term ${value}` : `${label}: ${value}`;
}
