/* The inspector: the fields of the selected node or message, and the actions available for it. */

import { attrs, h } from "../../shared/dom.js";
import { isPresent } from "../../shared/values.js";
import { icon, nodeIcon, swatch } from "../../shared/glyphs.js";
import { chipsHtml, chipsText } from "../chips.js";
import { isInFlight, remainingBudget } from "../model.js";

/** Name, value, and whether it changed in this step. */
/** @typedef {[string, string | Chips, boolean?]} Row */
/** Event kind, label, whether it is disabled, and timer name. */
/** @typedef {[string, string, boolean, string?]} Action */
/** @typedef {{ glyph: Element, title: string, subtitle: string, rows: Row[], actions: Action[] }} Content */

/**
 * Return whether the run's fault model allows events of this kind.
 *
 * @param {Run} run
 * @param {string} kind
 */
const isAllowed = ({ network, budgets = {} }, kind) =>
  ["propose", "deliver"].includes(kind) ||
  kind in budgets ||
  (["drop", "duplicate"].includes(kind) && network === "lossy");
/** @param {Timer} timer */
const describeDueTime = ([, , due]) =>
  isPresent(due) ? `due at ${due.toFixed(2)}` : "may fire at any moment";
/**
 * @param {Run} run
 * @param {number} i
 * @param {number} k
 * @returns {Content}
 */
function nodeContent(run, i, k) {
  const view = run.states[k][i];
  const old = run.states[Math.max(0, k - 1)][i];
  const previous = new Map(old.fields);
  const { timers: armed = [] } = view;
  /** @type {Map<string, [string, string?]>} timer name -> current and previous status */
  const timers = new Map();
  for (const timer of old.timers ?? []) timers.set(timer[0], ["off", describeDueTime(timer)]);
  const isCrashed = view.state === "crashed";
  for (const timer of armed)
    timers.set(timer[0], [describeDueTime(timer), timers.get(timer[0])?.[1]]);
  return {
    glyph: nodeIcon(view.state, run.slot(view.value), 18),
    title: `Node ${run.names[i]}`,
    subtitle: view.status,
    rows: [
      ...view.fields.map(
        ([name, value]) =>
          /** @type {Row} */ ([
            name,
            value,
            chipsText(previous.get(name) ?? []) !== chipsText(value),
          ]),
      ),
      ...[...timers].map(
        ([name, [status, before]]) =>
          /** @type {Row} */ ([`timer ${name}`, status, status !== before]),
      ),
    ],
    actions: [
      ["crash", "Crash", isCrashed],
      ["restart", "Restart", !isCrashed],
      ["propose", "Propose…", isCrashed],
      ...armed.map(
        ([name]) => /** @type {Action} */ (["timeout", `Fire ${name}`, isCrashed, name]),
      ),
    ],
  };
}
/**
 * @param {Run} run
 * @param {StageMessage} m
 * @param {number} k
 * @returns {Content}
 */
function messageContent(run, m, k) {
  const isPending = isInFlight(m, k);
  const isCrashed = run.states[k][m.to].state === "crashed";
  const outcome = m.fate === "drop" ? "lost" : "delivered";
  const status = isPending
    ? isCrashed
      ? "waiting: receiver is down"
      : "in flight"
    : k < m.sent
      ? "not sent yet"
      : `${outcome} at step ${m.end}`;
  return {
    glyph: swatch(m.slot),
    title: m.label,
    subtitle: `${run.names[m.from]} → ${run.names[m.to]}`,
    rows: [...m.fields, ["sent", m.sent ? `step ${m.sent}` : "at the start"], ["now", status]],
    actions: [
      ["deliver", "Deliver now", !isPending || isCrashed],
      ["drop", "Drop", !isPending],
      ["duplicate", "Duplicate", !isPending],
    ],
  };
}
/** @param {Run} run */
const createProposalForm = (run) =>
  h(
    "form.cl-acts",
    (run.proposals ?? run.values.map(([value]) => value)).map((value) =>
      h(
        "button",
        attrs({ type: "button", "data-act": "propose", "data-value": value }),
        swatch(run.slot(value)),
        value,
      ),
    ),
    h(
      "input",
      attrs({
        name: "value",
        maxlength: 60,
        placeholder: "another value",
        "aria-label": "Another value",
        autocomplete: "off",
      }),
    ),
    h("button", "Propose"),
  );

/** @param {Stage} stage */
export function createInspector(stage) {
  const el = h(
    "div.cl-inspector",
    attrs({ role: "group", "aria-label": "Inspector", hidden: true }),
  );
  let renderedKey = "";
  let isProposing = false;

  function update() {
    const { run, selected, k } = stage;
    el.hidden = !selected;
    if (!selected) {
      renderedKey = "";
      isProposing = false;
      return;
    }
    const isNode = isPresent(selected.node);
    const { glyph, title, subtitle, rows, actions } = isPresent(selected.node)
      ? nodeContent(run, selected.node, k)
      : messageContent(run, run.messages[selected.msg ?? 0], k);
    const allowed = actions
      .filter(([kind]) => isAllowed(run, kind))
      .map(([kind, text, disabled, name]) => {
        const isExhausted = remainingBudget(run, k, kind) <= 0;
        const reason = isExhausted && `None left: the limit is ${run.budgets?.[kind]}`;
        return { kind, text, disabled: disabled || isExhausted, name, reason };
      });
    const key = JSON.stringify([selected, title, subtitle, rows, allowed, isProposing]);
    if (key === renderedKey) return;
    renderedKey = key;
    const focused = el.contains(stage.focused()) && stage.focused().dataset;
    const inputValue = el.querySelector("input")?.value;
    el.replaceChildren(
      h(
        "header",
        glyph,
        h("b.t", attrs({ title }), title),
        h("span", attrs({ title: subtitle }), subtitle),
        h(
          "button",
          attrs({ "data-do": "close", "aria-label": "Close the inspector" }),
          icon("close"),
        ),
      ),
      h(
        "dl",
        rows.map(([name, value, isNew]) =>
          h(
            isNew ? "div.row.new" : "div.row",
            h("dt", name),
            h("dd", typeof value === "string" ? value : chipsHtml(run, value)),
          ),
        ),
      ),
      h(
        "div.cl-acts",
        allowed.map(({ kind: act, text, disabled, name, reason: title }) => {
          const expansion = act === "propose" && { "aria-expanded": isProposing };
          return h(
            "button",
            attrs({ "data-act": act, "data-name": name, disabled, title, ...expansion }),
            text,
          );
        }),
      ),
      ...(isProposing && isNode ? [createProposalForm(run)] : []),
    );
    const field = el.querySelector("input");
    if (field && inputValue) field.value = inputValue;
    const sameButton =
      focused && el.querySelector(`[data-act="${focused.act}"]:not(:disabled, [data-value])`);
    if (focused) (sameButton ?? el.querySelector("header button")).focus();
  }
  /** @param {boolean} open */
  function propose(open) {
    isProposing = open;
    update();
    el.querySelector(open ? "form button, form input" : '[data-act="propose"]')?.focus();
  }
  return {
    el,
    update,
    propose,
    isProposing: () => isProposing,
    reset() {
      isProposing = false;
    },
  };
}
