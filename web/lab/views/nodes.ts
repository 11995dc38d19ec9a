/* Reads a node's fields and what a focus says about it, and makes a drawn node selectable. */

import { chipsText } from "../scene/chips.ts";
import type { Run } from "../scene/run.ts";
import type { Chips, Focus, Message, NodeState } from "../scene/types.ts";
import { attrs, updateAttributes } from "./svg.ts";
import type { Context, Frame } from "./view.ts";

/** Return the printed value of a field, which is empty if there is no such field. */
export function getField({ fields }: NodeState | Message, name: string): Chips {
  for (const [field, value] of fields) if (field === name) return value;
  return [];
}

/** Return whether the servers show their machine's state. logs.py decides, and a figure may decline. */
export const showsMachineState = ({ run, hidesState }: Context) =>
  !!run.logs?.showsState && !hidesState;

/** Add a server's `state` to the names of its fields, if it is to be shown. */
export function addMachineState(context: Context, node: number, names: string[]) {
  const isShown = showsMachineState(context) && context.run.logs!.servers.includes(node);
  return isShown && !names.includes("state") ? [...names, "state"] : names;
}

/** Return every state that a node is ever in. Steps that don't change it share one object. */
export const listDistinctStates = (run: Run, node: number) => [
  ...new Set(run.states.map((states) => states[node])),
];

export const ID_FONT_SIZE = 12; // as in glyphs.css

/** Return the words for a node's ID, or "" if the run doesn't show IDs. */
export const formatId = ({ ids }: Pick<Run, "ids">, node: number) => (ids ? `id ${node}` : "");

/** Return the width that a node's ID takes after its name. */
export const measureId = ({ run, ruler }: Pick<Context, "run" | "ruler">, node: number) =>
  run.ids ? Math.ceil(ruler.width(formatId(run, node), ID_FONT_SIZE)) + 6 : 0;

/** Return the words that a key moment attaches to a node. */
export function getTag({ tags }: Focus, node: number) {
  for (const [tagged, text] of tags ?? []) if (tagged === node) return text;
}

/** Return whether a node's field is among those that a key moment names. */
export const isFieldNamed = (named: Focus["fields"], node: number, name: string) =>
  named.some(([owner, field]) => owner === node && field === name);

/** Return a node's name for screen readers: its status, its term, and the values that it shows. */
export function describeNode(name: string, state: NodeState, values: string[]) {
  const term = chipsText(getField(state, "current_term"));
  const phrases = [`${name}: ${state.status}`];
  if (term) phrases.push(`term ${term}`);
  return [...new Set([...phrases, ...values])].join(". "); // The term may be among the values.
}

/** Return the attributes of a node that can be selected. */
export const nodeButton = (node: number) =>
  attrs({ "data-node": node, role: "button", tabindex: 0 });

export const updateNodeButton = (el: Element, node: number, { selected, hovered }: Frame) =>
  updateAttributes(el, {
    "aria-pressed": selected?.node === node,
    "data-hovered": hovered?.node === node,
  });
