/* Decides what a node's card says, and how large it must be. */

import { chipsText } from "../../scene/chips.ts";
import type { Chips, NodeState } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import type { Size } from "../boxes.ts";
import { LINE_HEIGHT, measureChips, wrapChips } from "../chips.ts";
import { getField } from "../nodes.ts";
import { NARROW_WIDTH, type Context } from "../view.ts";

export const PADDING = 11;
const HEADER_HEIGHT = 38;
const NAME_CHARACTER_WIDTH = 7.6; // of the monospaced font in cards.css

/** The place of a field on its card. */
export interface Row {
  name: string;
  top: number;
  height: number;
  /** Whether to mark it as durable, which matters only in a run with a crash. */
  isOnDisk: boolean;
}

export interface CardSize extends Size {
  rows: Row[];
}

/** Return the width that a field's name takes. */
export const getIndent = ({ name }: { name: string }) => name.length * NAME_CHARACTER_WIDTH + 6;

export const getBadgeWidth = ({ run, ruler }: Context, node: number) =>
  clamp(ruler.width(run.names[node], 15, 650) + 14, 26, 92);

/** Return the words in a card's header. The ring's "voted red" would only repeat a field. */
export function getStatus({ run, roles, isBrief }: Context, node: number, state: NodeState) {
  if (isBrief) return "";
  if (state.state === "crashed" || state.state === "decided") return state.status;
  const role = state.status === "leader" ? state.status : chipsText(getField(state, "role"));
  return (
    roles?.[node] || (role === "none" ? "" : role) || (run.clients?.includes(node) ? "client" : "")
  );
}

/** Return the chips in a card's header, and the width of everything else in it. */
export function layOutHeader(context: Context, node: number, state: NodeState) {
  const status = getStatus(context, node, state);
  const [, verb, value] = status.match(/^(decided) (.*)/s) ?? [];
  const chips: Chips = verb ? [{ word: verb }, value] : [{ word: status }];
  const hasRow = listFields(context, node).some(({ name }) => name === "current_term");
  const terms = hasRow ? [] : getField(state, "current_term");
  const term = terms.map((term) => ({
    word: (context.width < NARROW_WIDTH ? "T" : "term ") + term,
  }));
  const termWidth = term.length && measureChips(context.ruler, term) + 8;
  return { chips, term, taken: getBadgeWidth(context, node) + 22 + termWidth };
}

const listStates = ({ run }: Context, node: number) =>
  new Set(run.states.map((states) => states[node]));

const getMaximum = (context: Context, node: number, measure: (state: NodeState) => number) =>
  Math.max(...[...listStates(context, node)].map(measure));

const listFields = ({ run, fields }: Context, node: number) =>
  (fields?.[node] ?? run.shown[node])
    .filter((name) => name !== "role") // it is in the header
    .filter((name) => run.nodes[node].fields.some((field) => field[0] === name))
    .map((name) => ({ name, isOnDisk: run.hasCrashes && run.durable[node].includes(name) }));

/** Return the width that a node's card needs for nothing to wrap at any step. */
export function measureRow(context: Context, node: number) {
  const [{ ruler }, fields] = [context, listFields(context, node)];
  const widest = getMaximum(context, node, (state) => {
    const { chips, taken } = layOutHeader(context, node, state);
    const rows = fields.map((row) =>
      measureChips(ruler, getField(state, row.name), getIndent(row)),
    );
    return Math.max(
      taken + measureChips(ruler, chips) + 2,
      ...rows.map((row) => row + 2 * PADDING),
    );
  });
  return Math.ceil(widest);
}

/** Return the size that a node's card needs at every step of the run, and the place of each field. */
export function measureCard(context: Context, node: number, min: number, max: number): CardSize {
  const { ruler } = context;
  const width = Math.min(max, Math.max(min, measureRow(context, node)));
  const headerLines = getMaximum(context, node, (state) => {
    const { chips, taken } = layOutHeader(context, node, state);
    return wrapChips(ruler, chips, width - taken).length;
  });
  const rows: Row[] = [];
  let top = HEADER_HEIGHT + (headerLines - 1) * LINE_HEIGHT;
  for (const field of listFields(context, node)) {
    const wrap = (state: NodeState) =>
      wrapChips(ruler, getField(state, field.name), width - 2 * PADDING, getIndent(field));
    const height = getMaximum(context, node, (state) => wrap(state).length) * LINE_HEIGHT + 1;
    rows.push({ ...field, top, height });
    top += height + 1;
  }
  return { width, height: top + (rows.length ? 5 : 0), rows };
}
