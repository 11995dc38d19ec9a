/* A node drawn as a card of its own variables. */

import { attrs, circle, g, s, translate, updateAttribute } from "../shared/dom.js";
import { clamp } from "../shared/values.js";
import { CHIP_HEIGHT, chipsText, drawChips, LINE_HEIGHT, wrapChips } from "./chips.js";

const MIN_WIDTH = 168;
const [HEADER_HEIGHT, PADDING] = [38, 11];
const NAME_CHARACTER_WIDTH = 7.6; // of the monospaced font in stage.css

/** @type {(name: string) => number} */
const getIndent = (name) => name.length * NAME_CHARACTER_WIDTH + 6;
/** @type {(view: View, name: string) => Chip[]} */
const getField = ({ fields }, name) => fields.find((field) => field[0] === name)?.[1] ?? [];

/**
 * Return the size that a node's card needs at every step of the run, and the place of each field.
 *
 * @param {Stage} stage
 * @param {number} node
 * @param {number} maxWidth
 */
export function measureCard(stage, node, maxWidth) {
  const { run, display, ruler } = stage;
  const views = [run.nodes[node], ...run.steps.flatMap(({ set }) => set?.[node] ?? [])];
  const fields = (display.fields?.[node] ?? run.shown[node])
    .map((name) => ({ name, values: views.map((view) => getField(view, name)) }))
    .filter(({ name }) => name !== "role") // it is in the header
    .filter(({ name }) => run.nodes[node].fields.some((field) => field[0] === name));
  const headers = new Set(
    views.map((view) => {
      const timer = findTimer(stage, view);
      return `${getStatus(stage, node, view)}${timer ? ` ${timer[0]} ()` : ""}`;
    }),
  );
  const widths = [
    ...fields.flatMap(({ name, values }) =>
      values.map((chips) => wrapChips(stage, chips, Infinity, getIndent(name))[0].width),
    ),
    ...[...headers].map((text) => getBadgeWidth(stage, node) + 26 + ruler.width(text, 13, 650)),
  ];
  const widest = widths.reduce((a, b) => Math.max(a, b));
  const width = Math.min(maxWidth, Math.max(MIN_WIDTH, Math.ceil(widest) + 2 * PADDING));
  const headerLines = views.reduce(
    (most, view) =>
      Math.max(most, wrapChips(stage, ...layOutStatus(stage, node, view, width)).length),
    1,
  );
  let top = HEADER_HEIGHT + (headerLines - 1) * LINE_HEIGHT;
  const rows = fields.map(({ name, values }) => {
    const lineCount = values.reduce(
      (most, chips) =>
        Math.max(most, wrapChips(stage, chips, width - 2 * PADDING, getIndent(name)).length),
      1,
    );
    const height = lineCount * LINE_HEIGHT + 1;
    return { name, height, top: (top += height + 1) - height - 1 };
  });
  return { width, height: top + (rows.length ? 5 : 0), rows };
}

/** @type {(stage: Stage, node: number) => number} */
const getBadgeWidth = ({ run, ruler }, node) =>
  clamp(ruler.width(run.names[node], 15, 650) + 14, 26, 92);

/**
 * Return the words in a card's header. The ring's "voted red" would only repeat a field.
 *
 * @type {(stage: Stage, node: number, view: View) => string}
 */
function getStatus({ display }, node, view) {
  if (view.state === "crashed" || view.state === "decided") return view.status;
  const role = chipsText(getField(view, "role"));
  return display.roles?.[node] || (role === "none" ? "" : role);
}

/**
 * Return the chips in a card's header, and the width that they may take.
 *
 * @type {(stage: Stage, node: number, view: View, cardWidth: number) => [Chip[], number]}
 */
function layOutStatus(stage, node, view, cardWidth) {
  const status = getStatus(stage, node, view);
  const [, verb, value] = status.match(/^(decided) (.*)/s) ?? [];
  const space = cardWidth - getBadgeWidth(stage, node) - (findTimer(stage, view) ? 40 : 20);
  return [verb ? [{ word: verb }, value] : [{ word: status }], space];
}

/**
 * Return the timer that is due first. A figure leaves out the timers unless one of them fires,
 * and once the node has decided.
 *
 * @type {(stage: Stage, view: View) => Timer | undefined}
 */
const findTimer = ({ run, isCompact }, { state, timers }) =>
  !isCompact() || (run.hasTimeouts && state !== "decided")
    ? timers?.toSorted((a, b) => (a[2] ?? 1e9) - (b[2] ?? 1e9))[0]
    : undefined;

/** @type {(step: Step) => string | undefined} */
const describeEvent = ({ kind, value, printed, name }) =>
  ({
    propose: `proposes ${printed ?? value}`,
    timeout: `${name} timeout`,
    crash: "crashes",
    restart: "restarts",
  })[/** @type {string} */ (kind)];

/**
 * @param {Stage} stage
 * @param {number} node
 * @param {import("./card_layout.js").Box & ReturnType<typeof measureCard>} box
 * @param {boolean} isOnTop whether events are written on the top edge or on the bottom one
 */
export function createCard(stage, node, { x, y, width, height, rows }, isOnTop) {
  const { run, ruler } = stage;
  const badgeWidth = getBadgeWidth(stage, node);
  const dial = circle("timer", 3.5, { pathLength: 1, "stroke-dasharray": 1, "stroke-width": 7 });
  const content = g();
  const el = g(
    attrs({
      "data-node": node,
      role: "button",
      tabindex: 0,
      transform: translate(x - width / 2, y - height / 2),
    }),
    s("rect.card-frame", attrs({ width, height, rx: 10 })),
    s("rect.card-badge", attrs({ x: 8, y: 6, width: badgeWidth, height: 26, rx: 13 })),
    s(
      "text.card-name",
      attrs({ x: 8 + badgeWidth / 2, y: 24.3 }),
      ruler.truncate(run.names[node], 80, 15, 650),
    ),
    content,
  );
  /** @type {Timer | undefined} */
  let timer;
  let drawn = "";

  /** @type {(view: View, isNew: boolean) => Element[]} */
  function drawHeader(view, isNew) {
    const left = badgeWidth + 14;
    const [chips, space] = layOutStatus(stage, node, view, width);
    const words = drawChips(stage, chips, space);
    const name = timer && ruler.width(timer[0], 12) + 10 < space - words.width && timer[0];
    return [
      g(
        attrs({ class: `card-status${isNew ? " changed" : ""}`, transform: translate(left, 9) }),
        words.el,
      ),
      timer &&
        g(
          attrs({ transform: translate(width - PADDING - 7, 19) }),
          name && s("text.card-timer", attrs({ x: -12, y: 4 }), name),
          g(attrs({ transform: "rotate(-90)" }), circle("timer0", 7), dial),
        ),
    ];
  }
  /** @type {(view: View, row: (typeof rows)[0], mark: string) => Element} */
  function drawRow(view, { name, top, height }, mark) {
    const options = { indent: getIndent(name), alignRight: true };
    const chips = drawChips(stage, getField(view, name), width - 2 * PADDING, options);
    const inset = (LINE_HEIGHT + 1 - CHIP_HEIGHT) / 2;
    return g(
      attrs({ class: `field ${mark}`, "data-field": name, transform: translate(0, top) }),
      s("rect", attrs({ x: 5, width: width - 10, height, rx: 6 })),
      s("text.field-name", attrs({ x: PADDING, y: 17 }), name),
      g(attrs({ transform: translate(PADDING, inset) }), chips.el),
    );
  }
  /** @param {string} event */
  function drawEvent(event) {
    const text = ruler.truncate(event, width - 28, 12, 650);
    const tagWidth = ruler.width(text, 12, 650) + 18;
    const transform = translate(width - 6 - tagWidth, isOnTop ? -13 : height - 5);
    return g(
      attrs({ class: "card-event", transform }),
      s("rect", attrs({ width: tagWidth, height: 19, rx: 9.5 })),
      s("text", attrs({ x: 9, y: 13.6 }), text),
    );
  }

  /**
   * Draw the node after step k. If it is in focus, mark what it read and changed.
   *
   * @param {number} k
   * @param {Focus} focus
   */
  function show(k, { nodes, messages, fields, since }) {
    const view = run.states[k][node];
    const isInFocus = nodes.includes(node);
    const steps = isInFocus ? run.steps.slice(since, k) : [];
    const last = steps.findLastIndex((step) => step.node === node);
    const event = steps[last] && describeEvent(steps[last]);
    const before = steps[last] ? run.states[since + last][node] : view;
    const read = [
      ...(steps[last]?.read ?? []),
      ...fields.flatMap(([i, name]) => (i === node ? [name] : [])),
    ];
    const marks = rows.map(({ name }) => {
      const isChanged = chipsText(getField(before, name)) !== chipsText(getField(view, name));
      return `${isChanged ? "changed" : ""} ${read.includes(name) ? "read" : ""}`;
    });
    timer = findTimer(stage, view);
    const hasNewStatus = getStatus(stage, node, before) !== getStatus(stage, node, view);
    const emphasis = isInFocus ? "focus" : nodes.length || messages.length ? "recedes" : "";
    updateAttribute(
      el,
      "class",
      `node card-node ${emphasis} ${timer?.[2] === null || run.seed === null ? "anytime" : ""} ${timer ? "armed" : ""}`,
    );
    const values = rows.map(({ name }) => `. ${name}: ${chipsText(getField(view, name))}`).join("");
    const key = `${view.status} ${values} ${marks} ${hasNewStatus} ${event} ${timer?.[0]}`;
    if (key === drawn) return;
    drawn = key;
    updateAttribute(el, "data-state", view.state);
    updateAttribute(el, "aria-label", `${run.names[node]}: ${view.status}${values}`);
    const fieldRows = rows.map((row, i) => drawRow(view, row, marks[i]));
    content.replaceChildren(
      g(drawHeader(view, hasNewStatus), fieldRows, event && drawEvent(event)),
    );
  }
  /** Show how much of the timer is left at display time u. A scripted run has no clock. @param {number} u */
  function tick(u) {
    if (!timer || timer[2] === null || run.seed === null) return;
    const [from, due] = [timer[1], timer[2]].map(run.toDisplayTime);
    const elapsed = clamp((u - from) / (due - from || 1), 0, 1);
    updateAttribute(dial, "stroke-dashoffset", elapsed.toFixed(3));
  }
  return { el, show, tick };
}
