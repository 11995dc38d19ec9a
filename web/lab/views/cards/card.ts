/* A node drawn as a card of its own variables. */

import { chipsText } from "../../scene/chips.ts";
import type { Focus, NodeState, Step } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { CHIP_HEIGHT, drawChips, LINE_HEIGHT } from "../chips.ts";
import { getField, getTag, nodeButton, updateNodeButton } from "../nodes.ts";
import { attrs, g, s, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { getBadgeWidth, getIndent, getStatus } from "./contents.ts";
import { layOutHeader, PADDING, type CardSize, type Row } from "./contents.ts";
import { drawDisk } from "./disk.ts";

const MIN_TAG_ROOM = 150; // a tag may be wider than a narrow card

export class Card {
  readonly el: SVGElement;
  readonly #context: Context;
  readonly #node: number;
  readonly #box: Box & CardSize;
  readonly #content = g();
  readonly #cacheContent = createCache();

  constructor(context: Context, node: number, box: Box & CardSize) {
    this.#context = context;
    this.#node = node;
    this.#box = box;
    const { x, y, width, height } = box;
    const badgeWidth = getBadgeWidth(context, node);
    const name = context.ruler.truncate(context.run.names[node], 80, 15, 650);
    this.el = g(
      nodeButton(node),
      attrs({ transform: translate(x - width / 2, y - height / 2) }),
      s("rect.card-frame", attrs({ width, height, rx: 10 })),
      s("rect.card-header", attrs({ width, height: box.rows.length ? 36 : 38, rx: 10 })),
      s("rect.card-badge", attrs({ x: 8, y: 6, width: badgeWidth, height: 26, rx: 13 })),
      s("text.card-name", attrs({ x: 8 + badgeWidth / 2, y: 24.3 }), name),
      this.#content,
    );
  }

  /** Show the node after step k. If it is in focus, mark what it read and changed. */
  showStep(k: number, focus: Focus) {
    const [context, node, { rows }] = [this.#context, this.#node, this.#box];
    const { run } = context;
    const state = run.states[k][node];
    const isInFocus = focus.nodes.includes(node);
    const steps = isInFocus ? run.steps.slice(focus.since, k) : [];
    const last = steps.findLastIndex((step) => step.node === node);
    const step: Step | undefined = steps[last];
    const before = step ? run.states[focus.since + last][node] : state;

    const print = (from: NodeState, name: string) => chipsText(getField(from, name));
    const isRead = (name: string) =>
      step?.read?.includes(name) || focus.fields.some(([i, field]) => i === node && field === name);
    const marks = rows.map(({ name }) =>
      classes(print(before, name) !== print(state, name) && "changed", isRead(name) && "read"),
    );
    const hasNewStatus = getStatus(context, node, before) !== getStatus(context, node, state);
    const event = getTag(focus, node) ?? (step && describeEvent(step));
    const values = rows.map(({ name }) => `. ${name}: ${print(state, name)}`).join("");

    updateAttributes(this.el, {
      class: classes(
        "node card-node",
        isInFocus && "focus",
        run.clients?.includes(node) && "client",
        state.status === "leader" && "leader",
      ),
      "data-state": state.state,
      "aria-label": `${run.names[node]}: ${state.status}${values}`,
    });
    this.#cacheContent([state, hasNewStatus, event, ...marks], () =>
      this.#content.replaceChildren(
        this.#drawHeader(state, hasNewStatus),
        ...rows.map((row, i) => this.#drawRow(state, row, marks[i])),
        ...(event ? [this.#drawEvent(event)] : []),
      ),
    );
  }

  draw(frame: Frame) {
    updateNodeButton(this.el, this.#node, frame);
  }

  #drawHeader(state: NodeState, isNew: boolean) {
    const [context, { width }] = [this.#context, this.#box];
    const { chips, term, taken } = layOutHeader(context, this.#node, state);
    const transform = translate(getBadgeWidth(context, this.#node) + 13, 9);
    const words = drawChips(context, chips, width - taken);
    const termChip = drawChips(context, term);
    return g(
      g(attrs({ class: classes("card-status", isNew && "changed"), transform }), words.el),
      s(
        "g.card-status",
        attrs({ transform: translate(width - 9 - termChip.width, 9) }),
        termChip.el,
      ),
    );
  }

  #drawRow(state: NodeState, row: Row, marks: string) {
    const [{ run }, { width }, { name, top, height }] = [this.#context, this.#box, row];
    const [value, initial] = [state, run.nodes[this.#node]].map((from) => getField(from, name));
    const isVolatile = !run.durable[this.#node].includes(name);
    const isErased =
      state.state === "crashed" && isVolatile && chipsText(value) !== chipsText(initial);
    const options = { indent: getIndent(row), alignRight: true };
    const shown = isErased ? [{ word: "erased" }] : value;
    const chips = drawChips(this.#context, shown, width - 2 * PADDING, options);
    const style = classes("field", marks, isErased && "erased");
    return g(
      attrs({ class: style, "data-field": name, transform: translate(0, top) }),
      s("rect", attrs({ x: 5, width: width - 10, height, rx: 6 })),
      s("text.field-name", attrs({ x: PADDING, y: 17 }), name),
      row.isOnDisk && g(attrs({ transform: translate(0, 12.5) }), drawDisk()),
      g(attrs({ transform: translate(PADDING, (LINE_HEIGHT + 1 - CHIP_HEIGHT) / 2) }), chips.el),
    );
  }

  #drawEvent(event: string) {
    const [{ ruler }, { width }] = [this.#context, this.#box];
    const text = ruler.truncate(event, Math.max(width - 20, MIN_TAG_ROOM), 12, 650);
    const tagWidth = ruler.width(text, 12, 650) + 18;
    return s(
      "g.card-event",
      attrs({ transform: translate(Math.max(0, width - 6 - tagWidth), -13) }),
      s("rect", attrs({ width: tagWidth, height: 18, rx: 9 })),
      s("text", attrs({ x: 9, y: 13.2 }), text),
    );
  }
}

/** Describe a step that doesn't involve a message. */
function describeEvent({ kind, value, printed, name }: Step) {
  if (kind === "propose") return `proposes ${printed ?? value}`;
  if (kind === "timeout") return `${name} timeout`;
  if (kind === "restart") return "restarts";
}
