/* The inspector: the fields of a node or a message, and what the reader can do to it. */

import { useState } from "preact/hooks";
import { getMoveKey } from "../player/branches.ts";
import { chipsText } from "../scene/chips.ts";
import { isInFlight, remainingBudget, type Run } from "../scene/run.ts";
import type { Chip, Move, NodeState } from "../scene/types.ts";
import { classes } from "../shared/values.ts";
import { Chips } from "../ui/chips.tsx";
import { Button } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { NodeIcon, Swatch } from "../ui/icons.tsx";
import { Notice } from "../ui/notice.tsx";
import { Popup } from "../ui/popup.tsx";
import type { Tasks } from "../ui/tasks.ts";
import type { Target } from "../views/view.ts";

type Row = [name: string, value: string | Chip[], isChanged?: boolean];
type Action = [label: string, move: Move, isPossible: boolean];

const describeTimers = ({ timers = [] }: NodeState) =>
  new Map(
    timers.map(([name, , due]) => [
      name,
      due === null ? "may fire at any moment" : `due at ${due.toFixed(2)}`,
    ]),
  );

function inspectNode(run: Run, k: number, node: number) {
  const [before, now] = [Math.max(k - 1, 0), k].map((j) => run.states[j][node]);
  const [oldFields, oldTimers] = [new Map(before.fields), describeTimers(before)];
  const timers = describeTimers(now);
  const isUp = now.state !== "crashed";
  const rows = [
    ...now.fields.map(([name, value]): Row => {
      return [name, value, chipsText(oldFields.get(name) ?? []) !== chipsText(value)];
    }),
    ...[...new Set([...oldTimers.keys(), ...timers.keys()])].map((name): Row => {
      return [`timer ${name}`, timers.get(name) ?? "off", timers.get(name) !== oldTimers.get(name)];
    }),
  ];
  const actions: Action[] = [
    ["Crash", { kind: "crash", node }, isUp],
    ["Restart", { kind: "restart", node }, !isUp],
    ["Propose…", { kind: "propose", node }, isUp],
  ];
  for (const name of timers.keys())
    actions.push([`Fire ${name}`, { kind: "timeout", node, name }, isUp]);
  const glyph = <NodeIcon shape={now.state} slot={run.slot(now.value)} size={18} />;
  return { glyph, title: `Node ${run.names[node]}`, subtitle: now.status, rows, actions };
}

function inspectMessage(run: Run, k: number, msg: number) {
  const m = run.messages[msg];
  const isPending = isInFlight(m, k);
  const isUp = run.states[k][m.to].state !== "crashed";
  const fate = `${m.fate === "drop" ? "lost" : "delivered"} at step ${m.end}`;
  const flight = isUp ? "in flight" : "waiting: receiver is down";
  const rows: Row[] = [
    ...m.fields,
    ["sent", m.sent ? `step ${m.sent}` : "at the start"],
    ["now", isPending ? flight : k < m.sent ? "not sent yet" : fate],
  ];
  const actions: Action[] = [
    ["Deliver now", { kind: "deliver", msg }, isPending && isUp],
    ["Drop", { kind: "drop", msg }, isPending],
    ["Duplicate", { kind: "duplicate", msg }, isPending],
  ];
  const subtitle = `${run.names[m.from]} → ${run.names[m.to]}`;
  return { glyph: <Swatch slot={m.slot} />, title: m.label, subtitle, rows, actions };
}

/** Return whether the run's fault model has events of this kind. */
const isAllowed = ({ network, budgets = {} }: Run, kind: string) =>
  ["propose", "deliver"].includes(kind) ||
  kind in budgets ||
  (["drop", "duplicate"].includes(kind) && network === "lossy");

interface Props {
  run: Run;
  k: number;
  target: Target;
  tasks: Tasks;
  anchor(): Element | null;
  onMove(move: Move): void;
  onClose(): void;
}

export function Inspector(props: Props) {
  const { run, k, target, tasks, anchor, onClose } = props;
  const { glyph, title, subtitle, rows, actions } =
    target.msg === undefined
      ? inspectNode(run, k, target.node)
      : inspectMessage(run, k, target.msg);
  return (
    <Popup class="cl-inspector" label="Inspector" anchor={anchor} onClose={onClose}>
      <header>
        {glyph}
        <b class="t" title={title}>
          {title}
        </b>
        <span title={subtitle}>{subtitle}</span>
        <Button icon="close" label="Close the inspector" onClick={onClose} />
      </header>
      <dl tabindex={0}>
        {rows.map(([name, value, isChanged]) => (
          <div class={classes("row", isChanged && "new")}>
            <dt>{name}</dt>
            <dd>{typeof value === "string" ? value : <Chips run={run} chips={value} />}</dd>
          </div>
        ))}
      </dl>
      <Actions {...props} actions={actions.filter(([, { kind }]) => isAllowed(run, kind))} />
      <Notice tasks={tasks} />
    </Popup>
  );
}

function Actions({ run, k, target, tasks, actions, onMove }: Props & { actions: Action[] }) {
  const ref = useKeptFocus();
  const [isProposing, setProposing] = useState(false);
  function propose(value: string) {
    setProposing(false);
    onMove({ kind: "propose", node: target.node, value });
  }
  return (
    <div ref={ref}>
      <div class="cl-acts">
        {actions.map(([label, move, isPossible]) => {
          const isExhausted = remainingBudget(run, k, move.kind) <= 0;
          const isEnabled = isPossible && !isExhausted;
          const opensForm = move.kind === "propose";
          return (
            <button
              key={label}
              data-act={move.kind}
              title={isExhausted ? `None left: the limit is ${run.budgets?.[move.kind]}` : ""}
              aria-disabled={!isEnabled}
              aria-busy={tasks.isPending(getMoveKey(move)) || undefined}
              aria-expanded={opensForm ? isProposing : undefined}
              onClick={() => isEnabled && (opensForm ? setProposing(!isProposing) : onMove(move))}
            >
              {label}
            </button>
          );
        })}
      </div>
      {isProposing && <ProposalForm run={run} onPropose={propose} />}
    </div>
  );
}

function ProposalForm({ run, onPropose }: { run: Run; onPropose(value: string): void }) {
  function submit(event: Event & { currentTarget: HTMLFormElement }) {
    event.preventDefault();
    const text = event.currentTarget.proposal.value.trim();
    if (text) onPropose(text);
  }
  return (
    <form class="cl-acts" onSubmit={submit}>
      {(run.proposals ?? run.values.map(([value]) => value)).map((value) => (
        <button type="button" onClick={() => onPropose(value)}>
          <Swatch slot={run.slot(value)} />
          {value}
        </button>
      ))}
      <input
        name="proposal"
        required
        maxlength={60}
        placeholder="another value"
        aria-label="Another value"
        autocomplete="off"
      />
      <button>Propose</button>
    </form>
  );
}
