/* The parts of a node that the cards and the ring share. */

import type { Chips, Focus, Message, NodeState } from "../scene/types.ts";
import { attrs, updateAttributes } from "./svg.ts";
import type { Frame } from "./view.ts";

export const getField = ({ fields }: NodeState | Message, name: string): Chips =>
  fields.find((field) => field[0] === name)?.[1] ?? [];

/** Return the words that a key moment attaches to a node. */
export const getTag = ({ tags }: Focus, node: number) => tags?.find(([i]) => i === node)?.[1];

/** Return the attributes of a node that can be selected. */
export const nodeButton = (node: number) =>
  attrs({ "data-node": node, role: "button", tabindex: 0 });

export const updateNodeButton = (el: Element, node: number, { selected, hovered }: Frame) =>
  updateAttributes(el, {
    "aria-pressed": selected?.node === node,
    "data-hovered": hovered?.node === node,
  });
