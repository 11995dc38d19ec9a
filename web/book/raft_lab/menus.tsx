/* The contents of the menus that open when a server or a message is clicked. */

import { chipsText } from "#lab/scene/chips.ts";
import type { Field, Message } from "#lab/scene/types.ts";
import { Button } from "#lab/ui/controls.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { LiveRun } from "./live_run.ts";
import type { Action } from "./types.ts";

interface MenuProps {
  live: LiveRun;
  onAction(action: Action): void;
}

export function ServerMenu({ live, node, onAction }: MenuProps & { node: number }) {
  const run = live.run.value;
  const network = live.network.value;
  const { state, status, fields } = run.states[live.k.value][node];
  const isDown = state === "crashed";
  const isIsolated = network.isolated.includes(node);
  const act = (kind: Action["kind"], to?: number) => () => onAction({ kind, node, to });
  const renderLink = (name: string, to: number) => {
    const isBlocked = network.blocked.some(
      ([sender, receiver]) => sender === node && receiver === to,
    );
    return (
      <button
        aria-pressed={isBlocked}
        aria-label={`Block messages to ${name}`}
        onClick={act(isBlocked ? "unblock" : "block", to)}
      >
        {name}
      </button>
    );
  };
  return (
    <>
      <b>
        <Text>
          {run.names[node]}: {status}
        </Text>
      </b>
      <div class="cl-actions">
        <Button text={isDown ? "Restart" : "Crash"} onClick={act(isDown ? "restart" : "crash")} />
        <Button
          text={isIsolated ? "Reconnect" : "Cut off"}
          onClick={act(isIsolated ? "reconnect" : "isolate")}
        />
        <Button text="Time out now" disabled={isDown} onClick={act("timeout")} />
        <Button text="Send it a command" disabled={isDown} onClick={act("command")} />
      </div>
      <div class="cl-links">
        <Text>Block messages to</Text>
        {run.names.map((name, to) => to !== node && renderLink(name, to))}
      </div>
      <details>
        <summary>
          <Text>Fields</Text>
        </summary>
        <Fields fields={fields} />
      </details>
    </>
  );
}

export function MessageMenu({ live, message, onAction }: MenuProps & { message: Message }) {
  const { from, to, label, fields } = message;
  const { names } = live.run.value;
  const link = `from ${names[from]} to ${names[to]}`;
  return (
    <>
      <b>
        {label} {link}
      </b>
      <button onClick={() => onAction({ kind: "drop", node: from, to })}>
        <Text>Drop what's in flight {link}</Text>
      </button>
      <Fields fields={fields} />
    </>
  );
}

function Fields({ fields }: { fields: Field[] }) {
  return (
    <dl>
      {fields.map(([name, value]) => (
        <>
          <dt>{name}</dt>
          <dd>{chipsText(value)}</dd>
        </>
      ))}
    </dl>
  );
}
