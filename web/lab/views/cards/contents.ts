/*
 * Decides what a node's card says, and how large it must be.
 *
 * A card has a header, with the node's name on a badge, its ID, its status and its term, and then
 * rows of fields. It is measured in every state that the node is ever in, so that it keeps its
 * size throughout the run. All lengths are in pixels.
 */

import { chipsText } from "../../scene/chips.ts";
import type { Chips, NodeState } from "../../scene/types.ts";
import { shortenNames } from "../../shared/fitting.ts";
import type { Size } from "../boxes.ts";
import { LINE_HEIGHT, measureChips, wrapChips } from "../chips.ts";
import { fixRows, getCandidates, listReadFields, shareRows, type FieldRows } from "../fields.ts";
import { addMachineState, getField, listDistinctStates, measureId } from "../nodes.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";

export const PADDING = 11;
export const HEADER_HEIGHT = 38;
const HEADER_SPACING = 22; // the total, around the badge and the status
const BOTTOM_PADDING = 5;
const DISK_GUTTER = 10; // The sign also takes some of the padding.
const NAME_CHARACTER_WIDTH = 7.6; // of the monospaced font in cards.css

const BADGE = { minWidth: 26, padding: 14 };
const NOTE_HEIGHT = 18;
/** How many lines the fields may take, if no one has chosen them. */
export const FIELD_LINES = { least: 5, most: 8 };

/** The place of a row of a card. */
export interface Row {
  top: number;
  height: number;
}

export interface CardSize extends Size {
  headerHeight: number;
  rows: Row[];
  fields: FieldRows;
}

/** Return whether to mark a field as durable, which matters only with a crash or a restart to come. */
export function isOnDisk({ run, isGame }: Context, node: number, name: string) {
  const mayCrash = run.hasCrashes || !!(isGame && run.budgets?.restart);
  return mayCrash && run.durable[node].includes(name);
}

/** Return the width that a card leaves before the names of its fields, for the sign of a disk. */
export const getGutter = (context: Context, node: number) =>
  listFields(context, node).some((name) => isOnDisk(context, node, name)) ? DISK_GUTTER : 0;

/** Return the width that a field's name takes, with the gutter before it. */
export const getIndent = (name: string, gutter: number) =>
  gutter + name.length * NAME_CHARACTER_WIDTH + 6;

/** Return a field's name as it is written on a card of some width. */
export function fitFieldName(context: Context, node: number, name: string, width: number) {
  const gutter = getGutter(context, node);
  const fits = (text: string) => gutter + text.length * NAME_CHARACTER_WIDTH <= width - 2 * PADDING;
  if (fits(name)) return name;
  const names = listFields(context, node);
  return shortenNames(names, fits)[names.indexOf(name)];
}

/** Return the name on the badge of a card of some width, and the badge's own width. */
export function fitBadge(context: Context, node: number, width: number) {
  const { run, ruler } = context;
  const room = width - 16 - BADGE.padding - measureId(context, node);
  const fits = ruler.within(room, 15, 650);
  const name = fits(run.names[node]) ? run.names[node] : shortenNames(run.names, fits)[node];
  return { name, width: Math.max(ruler.width(name, 15, 650) + BADGE.padding, BADGE.minWidth) };
}

/**
 * Return the words in a card's header, which may be none. Unlike the ring, a card doesn't show a
 * status such as "voted red", because one of its fields says that already.
 */
export function getStatus(context: Context, node: number, state: NodeState) {
  const { run, roles, isBrief, isUnnarrated } = context;
  if (isBrief) return state.state === "crashed" && isUnnarrated ? state.status : "";
  if (state.state === "crashed" || state.state === "decided") return state.status;
  if (roles?.[node]) return roles[node];
  if (state.status === "leader") return state.status;
  const role = chipsText(getField(state, "role"));
  if (role && role !== "none") return role;
  return run.clients?.includes(node) ? "client" : "";
}

/**
 * Lay out the header of a card of some width. The status and the term follow the name, or else go
 * under it, if a long name or an ID leaves no room for a word.
 */
export function layOutHeader(context: Context, node: number, state: NodeState, width = Infinity) {
  const { ruler, isBrief } = context;
  const words = getStatus(context, node, state);
  // Split a status such as "decided red", so that the value becomes a chip in its own color.
  const decision = words.match(/^decided (?<value>.*)/s)?.groups?.value;
  const status: Chips =
    decision === undefined ? [{ word: words }] : [{ word: "decided" }, decision];
  const term = getTermChips(context, node, state);
  const termWidth = term.length ? measureChips(ruler, term) + 8 : 0;
  const nameWidth = fitBadge(context, node, width).width + measureId(context, node);
  const roomBeside = width - nameWidth - HEADER_SPACING - termWidth;
  const isStacked = isBrief && !!words; // A brief card grows down rather than across.
  const isCrowdedOut = isStacked || (nameWidth > BADGE.minWidth && (!!words || term.length > 0));
  const statusWidth = measureChips(ruler, status);
  const textWidth = isStacked ? Math.max(nameWidth, statusWidth) : nameWidth + statusWidth;
  const isBelow = isCrowdedOut && status.some((chip) => measureChips(ruler, [chip]) > roomBeside);
  const room = isBelow ? width - HEADER_SPACING - termWidth : Math.max(roomBeside, 2);
  return {
    status,
    term,
    room,
    left: isBelow ? PADDING : nameWidth + 13,
    top: isBelow ? LINE_HEIGHT : 0,
    naturalWidth: textWidth + HEADER_SPACING + termWidth + 2,
  };
}

/** Return the header's words for a node's term, unless the term has a row of its own. */
function getTermChips(context: Context, node: number, state: NodeState): Chips {
  if (listFields(context, node).includes("current_term")) return [];
  const prefix = context.width < NARROW_WIDTH ? "T" : "term ";
  return getField(state, "current_term").map((term) => ({ word: prefix + term }));
}

/** Return the fields that may get a row. The role doesn't, since it is in the header. */
function listFields(context: Context, node: number) {
  const { run, fields } = context;
  const names = fields?.[node] ?? getCandidates(context, node) ?? run.shown[node];
  const exists = (name: string) => run.nodes[node].fields.some(([field]) => field === name);
  return addMachineState(context, node, names).filter((name) => name !== "role" && exists(name));
}

function planRows(context: Context, node: number) {
  if (!getCandidates(context, node)) return fixRows(listFields(context, node));
  // Besides the fields that a violation is about, keep a row for changes and a line for the note.
  const needed = Math.min(listReadFields(context, node).length + 2, FIELD_LINES.most);
  return shareRows(context, node, Math.max(context.maxFieldLines ?? FIELD_LINES.least, needed));
}

/** Return the width that a node's card needs for nothing to wrap at any step. */
export function measureNaturalWidth(context: Context, node: number) {
  const { run, ruler } = context;
  const names = planRows(context, node).occupants.flat();
  const gutter = getGutter(context, node);
  let widest = 0;
  for (const state of listDistinctStates(run, node)) {
    widest = Math.max(widest, layOutHeader(context, node, state).naturalWidth);
    for (const name of names) {
      const rowWidth = measureChips(ruler, getField(state, name), getIndent(name, gutter));
      widest = Math.max(widest, rowWidth + 2 * PADDING);
    }
  }
  return Math.ceil(widest);
}

/** Return the size that a node's card needs at every step, and the place of each row. */
export function measureCard(
  context: Context,
  node: number,
  minWidth: number,
  maxWidth: number,
): CardSize {
  const { run, ruler } = context;
  const width = Math.min(maxWidth, Math.max(minWidth, measureNaturalWidth(context, node)));
  const states = listDistinctStates(run, node);
  const gutter = getGutter(context, node);

  function measureHeader(state: NodeState) {
    const { status, room, top } = layOutHeader(context, node, state, width);
    return HEADER_HEIGHT + top + (wrapChips(ruler, status, room).length - 1) * LINE_HEIGHT;
  }
  function countLines(name: string) {
    const indent = getIndent(fitFieldName(context, node, name, width), gutter);
    const wrap = (state: NodeState) =>
      wrapChips(ruler, getField(state, name), width - 2 * PADDING, indent);
    return Math.max(...states.map((state) => wrap(state).length));
  }

  const headerHeight = Math.max(...states.map(measureHeader));
  const fields = planRows(context, node);
  let top = headerHeight;
  const rows: Row[] = [];
  for (const names of fields.occupants) {
    const height = Math.max(...names.map(countLines)) * LINE_HEIGHT + 1;
    rows.push({ top, height });
    top += height + 1;
  }
  if (fields.note) top += NOTE_HEIGHT;
  return { width, height: rows.length ? top + BOTTOM_PADDING : top, headerHeight, rows, fields };
}
