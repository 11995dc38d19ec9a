/*
 * Decides what a node's card says, and how large it must be.
 *
 * A card has a header, with the node's name on a badge, its status and its term, and then a row
 * for each field. It is measured in every state that the node is ever in, so that it keeps its
 * size throughout the run. All lengths are in pixels.
 */

import { chipsText } from "../../scene/chips.ts";
import type { Chips, NodeState } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import type { Size } from "../boxes.ts";
import { LINE_HEIGHT, measureChips, wrapChips } from "../chips.ts";
import { addMachineState, getField, listDistinctStates } from "../nodes.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";

export const PADDING = 11;
export const HEADER_HEIGHT = 38;
const HEADER_SPACING = 22; // the total, around the badge and the status
const BOTTOM_PADDING = 5;
const DISK_GUTTER = 10; // The sign also takes some of the padding.
const NAME_CHARACTER_WIDTH = 7.6; // of the monospaced font in cards.css

/** The place of a field on its card. */
export interface Row {
  name: string;
  top: number;
  height: number;
  isOnDisk: boolean;
}

export interface CardSize extends Size {
  rows: Row[];
}

/** Return whether to mark a field as durable, which matters only with a crash or a restart to come. */
function isOnDisk({ run, isGame }: Context, node: number, name: string) {
  const mayCrash = run.hasCrashes || !!(isGame && run.budgets?.restart);
  return mayCrash && run.durable[node].includes(name);
}

/** Return the width that a card leaves before the names of its fields, for the sign of a disk. */
export const getGutter = (context: Context, node: number) =>
  listFields(context, node).some((name) => isOnDisk(context, node, name)) ? DISK_GUTTER : 0;

/** Return the width that a field's name takes, with the gutter before it. */
export const getIndent = (name: string, gutter: number) =>
  gutter + name.length * NAME_CHARACTER_WIDTH + 6;

export const getBadgeWidth = ({ run, ruler }: Context, node: number) =>
  clamp(ruler.width(run.names[node], 15, 650) + 14, 26, 92);

/**
 * Return the words in a card's header, which may be none. Unlike the ring, a card doesn't show a
 * status such as "voted red", because one of its fields says that already.
 */
export function getStatus({ run, roles, isBrief }: Context, node: number, state: NodeState) {
  if (isBrief) return "";
  if (state.state === "crashed" || state.state === "decided") return state.status;
  if (roles?.[node]) return roles[node];
  if (state.status === "leader") return state.status;
  const role = chipsText(getField(state, "role"));
  if (role && role !== "none") return role;
  return run.clients?.includes(node) ? "client" : "";
}

/** Return the chips in a card's header, and the width that everything but the status takes. */
export function layOutHeader(context: Context, node: number, state: NodeState) {
  const words = getStatus(context, node, state);
  // Split a status such as "decided red", so that the value becomes a chip in its own color.
  const decision = words.match(/^decided (?<value>.*)/s)?.groups?.value;
  const status: Chips =
    decision === undefined ? [{ word: words }] : [{ word: "decided" }, decision];
  const term = getTermChips(context, node, state);
  const termWidth = term.length ? measureChips(context.ruler, term) + 8 : 0;
  return { status, term, takenWidth: getBadgeWidth(context, node) + HEADER_SPACING + termWidth };
}

/** Return the header's words for a node's term, unless the term has a row of its own. */
function getTermChips(context: Context, node: number, state: NodeState): Chips {
  if (listFields(context, node).includes("current_term")) return [];
  const prefix = context.width < NARROW_WIDTH ? "T" : "term ";
  return getField(state, "current_term").map((term) => ({ word: prefix + term }));
}

/** Return the names of the fields that get a row. The role doesn't, since it is in the header. */
function listFields(context: Context, node: number) {
  const { run, fields } = context;
  const chosen = addMachineState(context, node, fields?.[node] ?? run.shown[node]);
  const exists = (name: string) => run.nodes[node].fields.some(([field]) => field === name);
  return chosen.filter((name) => name !== "role" && exists(name));
}

/** Return the width that a node's card needs for nothing to wrap at any step. */
export function measureNaturalWidth(context: Context, node: number) {
  const { run, ruler } = context;
  const names = listFields(context, node);
  const gutter = getGutter(context, node);
  let widest = 0;
  for (const state of listDistinctStates(run, node)) {
    const { status, takenWidth } = layOutHeader(context, node, state);
    widest = Math.max(widest, takenWidth + measureChips(ruler, status) + 2);
    for (const name of names) {
      const rowWidth = measureChips(ruler, getField(state, name), getIndent(name, gutter));
      widest = Math.max(widest, rowWidth + 2 * PADDING);
    }
  }
  return Math.ceil(widest);
}

/** Return the size that a node's card needs at every step, and the place of each field. */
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

  function countHeaderLines(state: NodeState) {
    const { status, takenWidth } = layOutHeader(context, node, state);
    return wrapChips(ruler, status, width - takenWidth).length;
  }
  const countRowLines = (state: NodeState, name: string) =>
    wrapChips(ruler, getField(state, name), width - 2 * PADDING, getIndent(name, gutter)).length;

  const headerLines = Math.max(...states.map(countHeaderLines));
  let top = HEADER_HEIGHT + (headerLines - 1) * LINE_HEIGHT;
  const rows: Row[] = [];
  for (const name of listFields(context, node)) {
    const lines = Math.max(...states.map((state) => countRowLines(state, name)));
    const height = lines * LINE_HEIGHT + 1;
    rows.push({ name, top, height, isOnDisk: isOnDisk(context, node, name) });
    top += height + 1;
  }
  return { width, height: rows.length ? top + BOTTOM_PADDING : top, rows };
}
