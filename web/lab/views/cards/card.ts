/*
 * A node drawn as a card: a header with its name and status, and a row for each of its fields.
 *
 * While the node is in focus (see scene/focus.ts), the card marks the fields that its latest step
 * read or changed, and a tag on its top edge names that step. contents.ts decides its size.
 */

import { chipsText } from "../../scene/chips.ts";
import type { Focus, NodeState, Step } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { CHIP_HEIGHT, drawChips, LINE_HEIGHT } from "../chips.ts";
import {
  describeNode,
  formatId,
  getField,
  getTag,
  isFieldNamed,
  nodeButton,
  updateNodeButton,
} from "../nodes.ts";
import { attrs, g, svg, translate, updateAttributes } from "../svg.ts";
import { findViolation } from "../network/outline_selection.ts";
import type { Context, Frame } from "../view.ts";
import {
  fitBadge,
  fitFieldName,
  getGutter,
  getIndent,
  getStatus,
  isOnDisk,
  layOutHeader,
  PADDING,
  type CardSize,
  type Row,
} from "./contents.ts";
import { drawDisk } from "./disk.ts";

export const CORNER_RADIUS = 10;
const MIN_TAG_ROOM = 150; // A tag may be wider than a narrow card.

const printField = (state: NodeState, name: string) => chipsText(getField(state, name));

export class Card {
  readonly el: SVGElement;
  readonly #context: Context;
  readonly #node: number;
  readonly #size: CardSize;
  readonly #roomAbove: number;
  /** The parts that change from step to step. */
  readonly #content = g();
  readonly #cacheContent = createCache();

  constructor(context: Context, node: number, box: Box & CardSize, roomAbove = 0) {
    this.#roomAbove = roomAbove;
    this.#context = context;
    this.#node = node;
    this.#size = box;
    const { x, y, width, height, rows, fields } = box;
    const headerHeight = rows.length ? box.headerHeight - 2 : box.headerHeight;
    const { name, width: badgeWidth } = fitBadge(context, node, width);
    const id = formatId(context.run, node);
    this.el = g(
      nodeButton(node),
      attrs({ transform: translate(x - width / 2, y - height / 2) }),
      svg("rect.card-frame", attrs({ width, height, rx: CORNER_RADIUS })),
      svg("rect.card-header", attrs({ width, height: headerHeight, rx: CORNER_RADIUS })),
      svg("rect.card-badge", attrs({ x: 8, y: 6, width: badgeWidth, height: 26, rx: 13 })),
      svg("text.card-name", attrs({ x: 8 + badgeWidth / 2, y: 24.3 }), name),
      id ? svg("text.node-id", attrs({ x: badgeWidth + 13, y: 23.5 }), id) : null,
      this.#content,
      fields.note ? svg("text.more", attrs({ x: PADDING, y: height - 10 }), fields.note) : null,
    );
  }

  /** Show the node after step k. If it is in focus, mark what it read and changed. */
  showStep(k: number, focus: Focus) {
    const context = this.#context;
    const node = this.#node;
    const { rows, fields } = this.#size;
    const names = fields.getNames(k);
    const state = context.run.states[k][node];
    const { step, before } = this.#findLatestStep(k, focus);

    // With no narration to say why a field is outlined, only one that breaks a property is.
    const violation = context.isUnnarrated ? findViolation(context, k) : undefined;
    const evidence = violation?.violated === k ? violation.reads : undefined;
    const read = context.isUnnarrated
      ? evidence?.filter(([owner]) => owner === node).map(([_owner, name]) => name)
      : step?.read;
    const rowClasses = names.map((name) => {
      const hasChanged = printField(before, name) !== printField(state, name);
      const isRead = read?.includes(name) || isFieldNamed(focus.fields, node, name);
      return classes(hasChanged && "changed", isRead && "read");
    });
    const hasNewStatus = getStatus(context, node, before) !== getStatus(context, node, state);
    const tag = getTag(focus, node) ?? describeEvent(step);

    this.#describe(state, names, focus);
    this.#cacheContent([state, names, hasNewStatus, tag, ...rowClasses], () => {
      this.#content.replaceChildren(
        this.#drawHeader(state, hasNewStatus),
        ...rows.map((row, i) => this.#drawRow(state, names[i], row, rowClasses[i])),
      );
      if (tag) this.#content.append(this.#drawTag(tag));
    });
  }

  draw(frame: Frame) {
    updateNodeButton(this.el, this.#node, frame);
  }

  /**
   * Return the node's latest step in focus and its state before that, or else its current state.
   */
  #findLatestStep(k: number, focus: Focus): { step?: Step; before: NodeState } {
    const { steps, states } = this.#context.run;
    const node = this.#node;
    if (focus.nodes.includes(node)) {
      for (let i = k - 1; i >= focus.since; i--)
        if (steps[i].node === node) return { step: steps[i], before: states[i][node] };
    }
    return { before: states[k][node] };
  }

  /** Set the attributes that the stylesheet and screen readers use. */
  #describe(state: NodeState, names: string[], focus: Focus) {
    const { run } = this.#context;
    const node = this.#node;
    const values = names.map((name) => `${name}: ${printField(state, name)}`);
    if (this.#size.fields.note) values.push(this.#size.fields.note);
    updateAttributes(this.el, {
      class: classes(
        "node card-node",
        focus.nodes.includes(node) && "focus",
        run.clients?.includes(node) && "client",
        state.status === "leader" && "leader",
      ),
      "data-state": state.state,
      "aria-label": describeNode(run.names[node], state, values),
    });
  }

  #drawHeader(state: NodeState, hasNewStatus: boolean) {
    const context = this.#context;
    const { width } = this.#size;
    const header = layOutHeader(context, this.#node, state, width);
    const status = drawChips(context, header.status, header.room);
    const statusClass = classes("card-status", hasNewStatus && "changed");
    const top = header.top + 9;
    const term = drawChips(context, header.term);
    const termLeft = width - 9 - term.width;
    return g(
      g(attrs({ class: statusClass, transform: translate(header.left, top) }), status.el),
      svg("g.card-status", attrs({ transform: translate(termLeft, top) }), term.el),
    );
  }

  #drawRow(state: NodeState, name: string, { top, height }: Row, rowClass: string) {
    const { width } = this.#size;
    const isErased = this.#isErased(state, name);
    const value = isErased ? [{ word: "erased" }] : getField(state, name);
    const gutter = getGutter(this.#context, this.#node);
    const label = fitFieldName(this.#context, this.#node, name, width);
    const options = { indent: getIndent(label, gutter), alignRight: true };
    const chips = drawChips(this.#context, value, width - 2 * PADDING, options);
    const className = classes("field", rowClass, isErased && "erased");
    return g(
      attrs({ class: className, "data-field": name, transform: translate(0, top) }),
      svg("rect", attrs({ x: 5, width: width - 10, height, rx: 6 })),
      svg("text.field-name", attrs({ x: PADDING + gutter, y: 17 }), label),
      isOnDisk(this.#context, this.#node, name) &&
        g(attrs({ transform: translate(PADDING + 1, 12.5) }), drawDisk()),
      g(attrs({ transform: translate(PADDING, (LINE_HEIGHT + 1 - CHIP_HEIGHT) / 2) }), chips.el),
    );
  }

  /** Return whether a crash has lost a field's value, which a restart will reset. */
  #isErased(state: NodeState, name: string) {
    const { durable, budgets, nodes: initialStates } = this.#context.run;
    // In a game without restarts, the card is the record of a vote that still counts.
    if (this.#context.isGame && !budgets?.restart) return false;
    if (state.state !== "crashed" || durable[this.#node].includes(name)) return false;
    return printField(state, name) !== printField(initialStates[this.#node], name);
  }

  #drawTag(tag: string) {
    const { ruler } = this.#context;
    const { width } = this.#size;
    const text = ruler.truncate(tag, Math.max(width - 20, MIN_TAG_ROOM), 12, 650);
    const tagWidth = ruler.width(text, 12, 650) + 18;
    // A tag that is wider than its card rises clear of what is beside the card, if it can.
    const rise = tagWidth > width ? clamp(this.#roomAbove - 1, 13, 19) : 13;
    return svg(
      "g.card-event",
      attrs({ transform: translate(Math.max(0, width - 6 - tagWidth), -rise) }),
      svg("rect", attrs({ width: tagWidth, height: 18, rx: 9 })),
      svg("text", attrs({ x: 9, y: 13.2 }), text),
    );
  }
}

/** Describe a step that doesn't involve a message. */
function describeEvent(step?: Step) {
  if (step?.kind === "propose") return `proposes ${step.printed ?? step.value}`;
  if (step?.kind === "timeout") return `${step.name} timeout`;
  if (step?.kind === "restart") return "restarts";
}
