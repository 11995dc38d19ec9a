/* The contents of the menus that open when a server or a message is clicked. */

import { attrs, h } from "#widgets/shared/dom.js";
import { chipsText } from "#widgets/stage/chips.js";

/** @typedef {import("./cluster.js").Snapshot} Snapshot */

/** @type {(text: string, action: RaftAction, attributes?: object) => HTMLElement} */
const actionButton = (text, action, attributes) =>
  h("button", attrs({ "data-action": JSON.stringify(action), ...attributes }), text);

/** @param {Field[]} fields */
const listFields = (fields) =>
  h(
    "dl",
    fields.map(([name, value]) => [h("dt", name), h("dd", chipsText(value))]),
  );

/** @type {(snapshot: Snapshot, node: number) => HTMLElement[]} */
export function serverMenu({ run, k, network }, node) {
  const { state, status, fields } = run.states[k][node];
  const disabled = state === "crashed";
  const links = run.names.map((name, to) => {
    const isBlocked = network.blocked.some(([a, b]) => a === node && b === to);
    const action = { kind: isBlocked ? "unblock" : "block", node, to };
    return (
      to !== node &&
      actionButton(name, action, {
        "aria-pressed": isBlocked,
        "aria-label": `Block messages to ${name}`,
      })
    );
  });
  return [
    h("b", `${run.names[node]}: ${status}`),
    h(
      "div.cl-actions",
      disabled
        ? actionButton("Restart", { kind: "restart", node })
        : actionButton("Crash", { kind: "crash", node }),
      network.isolated.includes(node)
        ? actionButton("Reconnect", { kind: "reconnect", node })
        : actionButton("Cut off", { kind: "isolate", node }),
      actionButton("Time out now", { kind: "timeout", node }, { disabled }),
      actionButton("Send it a command", { kind: "command", node }, { disabled }),
    ),
    h("div.cl-links", "Block messages to", links),
    listFields(fields),
  ];
}

/** @type {(snapshot: Snapshot, id: number) => HTMLElement[]} */
export function messageMenu({ run }, id) {
  const { from, to, label, fields } = run.messages[id];
  const link = `from ${run.names[from]} to ${run.names[to]}`;
  return [
    h("b", `${label} ${link}`),
    actionButton(`Drop what's in flight ${link}`, { kind: "drop", node: from, to }),
    listFields(fields),
  ];
}
