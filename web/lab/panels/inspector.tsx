/* The inspector: the fields of a node or a message, and what the reader can do to it. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { getMoveKey } from "../player/branches.ts";
import { chipsText } from "../scene/chips.ts";
import { isInFlight, remainingBudget, type Run } from "../scene/run.ts";
import type { Chip, EventRequest, NodeState } from "../scene/types.ts";
import { classes } from "../shared/values.ts";
import { Chips } from "../ui/chips.tsx";
import { Button } from "../ui/controls.tsx";
import { NO_SCROLL, useKeptFocus } from "../ui/hooks.ts";
import { NodeIcon, Swatch } from "../ui/icons.tsx";
import { Notice } from "../ui/notice.tsx";
import { Popup } from "../ui/popup.tsx";
import { useServices } from "../ui/services.ts";
import type { Tasks } from "../ui/tasks.ts";
import { Text } from "../ui/text.tsx";
import type { Target } from "../views/view.ts";

interface Row {
  name: string;
  value: string | Chip[];
  /** Whether the current step changed it. */
  isChanged?: boolean;
}

interface Action {
  label: string;
  move: EventRequest;
  /** Why the node or message is in the wrong state for it, if so, whatever the budgets say. */
  obstacle?: string;
}

/** What the inspector shows for a node or a message. */
interface Inspection {
  glyph: ComponentChildren;
  title: string;
  subtitle: string;
  rows: Row[];
  actions: Action[];
}

/** Return a description of each running timer, by name. */
function describeTimers({ timers = [] }: NodeState) {
  const descriptions = new Map<string, string>();
  for (const [name, , due] of timers)
    descriptions.set(name, due === null ? "may fire at any moment" : `due at ${due.toFixed(2)}`);
  return descriptions;
}

function listFieldRows(before: NodeState, now: NodeState): Row[] {
  const oldValues = new Map(before.fields);
  return now.fields.map(([name, value]) => {
    const isChanged = chipsText(oldValues.get(name) ?? []) !== chipsText(value);
    return { name, value, isChanged };
  });
}

/** Return a row for each timer that is running, or has just stopped. */
function listTimerRows(before: NodeState, now: NodeState): Row[] {
  const oldTimers = describeTimers(before);
  const timers = describeTimers(now);
  const names = new Set([...oldTimers.keys(), ...timers.keys()]);
  return [...names].map((name) => ({
    name: `timer ${name}`,
    value: timers.get(name) ?? "off",
    isChanged: timers.get(name) !== oldTimers.get(name),
  }));
}

export function canPropose({ clients, proposers, properties }: Run, node: number) {
  if (proposers && !proposers.includes(node)) return false;
  // A server's own write isn't in the clients' history, so a correct read of it would look wrong.
  if (!clients || clients.includes(node)) return true;
  return !properties.some(({ name }) => name === "Linearizable");
}

function inspectNode(run: Run, k: number, node: number): Inspection {
  const before = run.states[Math.max(k - 1, 0)][node];
  const now = run.states[k][node];
  const isUp = now.state !== "crashed";
  const forGood = isAllowed(run, "restart") ? "" : ", and nodes don’t restart in this run";
  const ifDown = isUp ? undefined : `${run.names[node]} is down${forGood}.`;
  const ifUp = isUp ? "Only a crashed node can restart." : undefined;
  const actions: Action[] = [
    { label: "Crash", move: { kind: "crash", node }, obstacle: ifDown },
    { label: "Restart", move: { kind: "restart", node }, obstacle: ifUp },
  ];
  if (canPropose(run, node))
    actions.push({ label: "Propose…", move: { kind: "propose", node }, obstacle: ifDown });
  for (const name of describeTimers(now).keys())
    actions.push({
      label: `Fire ${name}`,
      move: { kind: "timeout", node, name },
      obstacle: ifDown,
    });
  return {
    glyph: <NodeIcon shape={now.state} slot={run.slot(now.value)} size={18} />,
    title: `Node ${run.names[node]}`,
    subtitle: now.status,
    rows: [...listFieldRows(before, now), ...listTimerRows(before, now)],
    actions,
  };
}

function inspectMessage(run: Run, k: number, msg: number): Inspection {
  const message = run.messages[msg];
  const isPending = isInFlight(message, k);
  const isReceiverUp = run.states[k][message.to].state !== "crashed";
  const ifGone = isPending ? undefined : "This message isn’t in flight. Go to a step where it is.";
  const ifDown = isReceiverUp
    ? undefined
    : `${run.names[message.to]} is down, so it can’t receive.`;
  function describeWhereabouts() {
    if (isPending) return isReceiverUp ? "in flight" : "waiting: receiver is down";
    if (k < message.sent) return "not sent yet";
    return `${message.fate === "drop" ? "lost" : "delivered"} at event ${message.end}`;
  }
  return {
    glyph: <Swatch slot={message.slot} />,
    title: message.label,
    subtitle: `${run.names[message.from]} → ${run.names[message.to]}`,
    rows: [
      ...message.fields.map(([name, value]) => ({ name, value })),
      { name: "sent", value: message.sent ? `event ${message.sent}` : "at the start" },
      { name: "now", value: describeWhereabouts() },
    ],
    actions: [
      { label: "Deliver now", move: { kind: "deliver", msg }, obstacle: ifGone ?? ifDown },
      { label: "Drop", move: { kind: "drop", msg }, obstacle: ifGone },
      { label: "Duplicate", move: { kind: "duplicate", msg }, obstacle: ifGone },
    ],
  };
}

/**
 * Return whether the run's fault model has events of this kind. `budgets` has a key for each kind
 * of fault or timeout whose limit isn't zero. A lossy network drops and duplicates without one.
 */
function isAllowed({ network, budgets = {} }: Run, kind: string) {
  if (kind === "propose" || kind === "deliver" || kind in budgets) return true;
  return network === "lossy" && (kind === "drop" || kind === "duplicate");
}

/** Return a sentence that says why an action is disabled after k steps, or "" if it isn't. */
function explainDisabled(run: Run, k: number, { move: { kind }, obstacle }: Action) {
  if (obstacle) return obstacle;
  if (remainingBudget(run, k, kind) > 0) return "";
  return `No ${kind} is left: this run allows ${run.budgets![kind]}.`;
}

interface Props {
  run: Run;
  k: number;
  target: Target;
  tasks: Tasks;
  /** Return the element to open beside. */
  anchor(): Element | null;
  /** Return an element to leave uncovered. */
  avoid?(): Element | null | undefined;
  onMove(move: EventRequest): void;
  onClose(): void;
}

export function Inspector(props: Props) {
  const { run, k, target, tasks, anchor, avoid, onClose } = props;
  const { isReadOnly } = useServices();
  const { glyph, title, subtitle, rows, actions } =
    target.msg === undefined
      ? inspectNode(run, k, target.node)
      : inspectMessage(run, k, target.msg);
  return (
    <Popup class="cl-inspector" label="Inspector" anchor={anchor} avoid={avoid} onClose={onClose}>
      <header>
        {glyph}
        <b class="t" title={title}>
          {title}
        </b>
        <span title={subtitle}>{subtitle}</span>
        <Button icon="close" label="Close the inspector" onClick={onClose} />
      </header>
      <dl tabindex={0}>
        {rows.map(({ name, value, isChanged }) => (
          <div class={classes("row", isChanged && "new")}>
            <dt>{name}</dt>
            <dd>{typeof value === "string" ? value : <Chips run={run} chips={value} />}</dd>
          </div>
        ))}
      </dl>
      {!isReadOnly && (
        <Actions {...props} actions={actions.filter(({ move }) => isAllowed(run, move.kind))} />
      )}
      <Notice tasks={tasks} />
    </Popup>
  );
}

function Actions({ run, k, target, tasks, actions, onMove }: Props & { actions: Action[] }) {
  const ref = useKeptFocus();
  const [isProposing, setProposing] = useState(false);
  const reasons = actions.map((action) => explainDisabled(run, k, action));
  const explanation = [...new Set(reasons)].filter(Boolean).join(" ");
  function propose(value: string) {
    setProposing(false);
    onMove({ kind: "propose", node: target.node, value });
  }
  return (
    <div ref={ref}>
      <div class="cl-acts">
        {actions.map(({ label, move }, i) => {
          const isEnabled = !reasons[i];
          const opensForm = move.kind === "propose";
          function act() {
            if (!isEnabled) return;
            if (opensForm) setProposing(!isProposing);
            else onMove(move);
          }
          return (
            <button
              key={label}
              data-act={move.kind}
              title={reasons[i]}
              aria-disabled={!isEnabled}
              aria-busy={tasks.isPending(getMoveKey(move)) || undefined}
              aria-expanded={opensForm ? isProposing : undefined}
              onClick={act}
            >
              <Text>{label}</Text>
            </button>
          );
        })}
      </div>
      {explanation && (
        <p class="cl-why-not">
          <Text>{explanation}</Text>
        </p>
      )}
      {isProposing && <ProposalForm run={run} onPropose={propose} />}
    </div>
  );
}

function ProposalForm({ run, onPropose }: { run: Run; onPropose(value: string): void }) {
  const suggestions = run.proposals ?? run.values.map(([value]) => value);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    // On a phone, the keyboard would cover the suggestions.
    if (!matchMedia("(pointer: coarse)").matches) input.current?.focus(NO_SCROLL);
  }, []);
  function submit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const text = event.currentTarget.proposal.value.trim();
    if (text) onPropose(text);
  }
  /** JupyterLab cancels the input event by which Enter would submit the form. */
  function submitOnEnter(event: KeyboardEvent) {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
    event.preventDefault();
    input.current!.form!.requestSubmit();
  }
  return (
    <form class="cl-acts" onSubmit={submit}>
      {suggestions.map((value) => (
        <button type="button" onClick={() => onPropose(value)}>
          <Swatch slot={run.slot(value)} />
          {value}
        </button>
      ))}
      {!run.run.commands && (
        <>
          <input
            ref={input}
            name="proposal"
            required
            maxlength={60}
            placeholder="another value"
            aria-label="Another value"
            autocomplete="off"
            onKeyDown={submitOnEnter}
          />
          <button>
            <Text>Propose</Text>
          </button>
        </>
      )}
    </form>
  );
}
