/* Decides what a node's card says, and how large it must be. */

import { chipsText } from "../../scene/chips.ts";
import type { Chips, NodeState } from "../../scene/types.ts";
import { clamp } from "../../shared/values.ts";
import type { Size } from "../boxes.ts";
import { LINE_HEIGHT, measureChips, wrapChips } from "../chips.ts";
import { findFirstTimer } from "../nodes.ts";
import type { Context } from "../view.ts";

export const PADDING = 11;
const MIN_WIDTH = 168;
const HEADER_HEIGHT = 38;
const NAME_CHARACTER_WIDTH = 7.6; // of the monospaced font in cards.css

/** The place of a field on its card. */
export interface Row {
  name: string;
  top: number;
  height: number;
}

export interface CardSize extends Size {
  rows: Row[];
}

/** Return the width that a field's name takes. */
export const getIndent = (name: string) => name.length * NAME_CHARACTER_WIDTH + 6;

export const getField = ({ fields }: NodeState, name: string) =>
  fields.find((field) => field[0] === name)?.[1] ?? [];

export const getBadgeWidth = ({ run, ruler }: Context, node: number) =>
  clamp(ruler.width(run.names[node], 15, 650) + 14, 26, 92);

/** Return the words in a card's header. The ring's "voted red" would only repeat a field. */
export function getStatus({ roles }: Context, node: number, state: NodeState) {
  if (state.state === "crashed" || state.state === "decided") return state.status;
  const role = chipsText(getField(state, "role"));
  return roles?.[node] || (role === "none" ? "" : role);
}

/** Return the timer to show. Unless detailed, timers matter only if one fires, and until a decision. */
export const getTimer = ({ run, isDetailed }: Context, state: NodeState) =>
  isDetailed || (run.hasTimeouts && state.state !== "decided") ? findFirstTimer(state) : undefined;

/** Return the chips in a card's header, and the width that they may take. */
export function layOutHeader(context: Context, node: number, state: NodeState, cardWidth: number) {
  const status = getStatus(context, node, state);
  const [, verb, value] = status.match(/^(decided) (.*)/s) ?? [];
  const chips: Chips = verb ? [{ word: verb }, value] : [{ word: status }];
  const space = cardWidth - getBadgeWidth(context, node) - (getTimer(context, state) ? 40 : 20);
  return { chips, space };
}

/** Return the size that a node's card needs at every step of the run, and the place of each field. */
export function measureCard(context: Context, node: number, maxWidth: number): CardSize {
  const { run, ruler } = context;
  const changes = [run.nodes[node], ...run.steps.flatMap(({ set }) => set?.[node] ?? [])];
  const getMaximum = (measure: (state: NodeState) => number) =>
    changes.reduce((most, state) => Math.max(most, measure(state)), 0);
  const names = (context.fields?.[node] ?? run.shown[node])
    .filter((name) => name !== "role") // it is in the header
    .filter((name) => run.nodes[node].fields.some((field) => field[0] === name));

  const widest = getMaximum((state) => {
    const timer = getTimer(context, state);
    const header = getStatus(context, node, state) + (timer ? ` ${timer[0]} ()` : "");
    return Math.max(
      getBadgeWidth(context, node) + 26 + ruler.width(header, 13, 650),
      ...names.map((name) => measureChips(ruler, getField(state, name), getIndent(name))),
    );
  });
  const width = Math.min(maxWidth, Math.max(MIN_WIDTH, Math.ceil(widest) + 2 * PADDING));

  const headerLines = getMaximum((state) => {
    const { chips, space } = layOutHeader(context, node, state, width);
    return wrapChips(ruler, chips, space).length;
  });
  const rows: Row[] = [];
  let top = HEADER_HEIGHT + (headerLines - 1) * LINE_HEIGHT;
  for (const name of names) {
    const lines = getMaximum(
      (state) =>
        wrapChips(ruler, getField(state, name), width - 2 * PADDING, getIndent(name)).length,
    );
    const height = lines * LINE_HEIGHT + 1;
    rows.push({ name, top, height });
    top += height + 1;
  }
  return { width, height: top + (rows.length ? 5 : 0), rows };
}
