/* The events that can happen next, as buttons. Faults are in groups that start out folded. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { getMoveKey } from "../player/branches.ts";
import type { EnabledEvent } from "../scene/enabled_events.ts";
import { formatMessage, remainingBudget, type Run } from "../scene/run.ts";
import type { EventRequest } from "../scene/types.ts";
import { useKeptFocus } from "../ui/hooks.ts";
import { Icon, NodeIcon, Swatch } from "../ui/icons.tsx";
import type { Tasks } from "../ui/tasks.ts";
import { Text } from "../ui/text.tsx";
import type { Target } from "../views/view.ts";
import { toTarget } from "./picture.tsx";

/**
 * The title of each group. Events without a group are listed first, and never folded.
 * `getEnabledEvents` assigns the groups. Each key is also the kind of event whose budget the group
 * shows, except "again", which delivers a message that is no longer in flight and has no budget.
 */
const GROUPS = {
  again: "Deliver again",
  drop: "Drop",
  duplicate: "Duplicate",
  crash: "Crash",
  restart: "Restart",
};

interface Props {
  run: Run;
  k: number;
  events: EnabledEvent[];
  tasks: Tasks;
  onMove(move: EventRequest): void;
  onHover?(target: Target | null): void;
  /** Return what to add to a move's button. */
  annotate?(move: EventRequest): ComponentChildren;
}

export function MoveList(props: Props) {
  const { run, k, events, onHover } = props;
  const ref = useKeptFocus<HTMLUListElement>();
  const hasTimers = run.states[k].some(
    ({ timers, state }) => timers?.length && state !== "crashed",
  );
  const canFireTimers = events.some(({ move }) => move.kind === "timeout");
  const hover = ({ target }: Event) => onHover?.(toTarget(target));
  return (
    <ul
      ref={ref}
      class="cl-moves"
      aria-label="What can happen next"
      onPointerOver={hover}
      onFocusIn={hover}
      onPointerLeave={() => onHover?.(null)}
    >
      {renderButtons(props)}
      {hasTimers && !canFireTimers && (
        <Remark text="Timers" reason={describeBudget(run, k, "timeout") || "can't be fired here"} />
      )}
      {Object.entries(GROUPS).map(([group, title]) => (
        <Group key={group} {...props} group={group} title={title} />
      ))}
    </ul>
  );
}

/** Describe what is left of a fault budget. An unlimited or zero budget needs no words. */
function describeBudget(run: Run, k: number, kind: string) {
  const max = run.budgets?.[kind];
  if (!max) return "";
  const remaining = remainingBudget(run, k, kind);
  return remaining > 0 ? `${remaining} left` : `none left of ${max}`;
}

/** A line that explains why some events are missing. */
const Remark = ({ text, reason }: { text: string; reason?: string }) => (
  <li class="ev exhausted">
    <Text class="tx">{text}</Text>
    <Text class="ef">{reason}</Text>
  </li>
);

function Group({ group, title, ...props }: Props & { group: string; title: string }) {
  const [isOpen, setOpen] = useState(false);
  const budget = describeBudget(props.run, props.k, group);
  const count = props.events.filter((event) => event.group === group).length;
  // An empty group is left out, unless its budget has run out, which the reader should be told.
  if (!count) return budget.startsWith("none") ? <Remark text={title} reason={budget} /> : null;
  return (
    <li>
      <button
        class="ev group"
        data-group={group}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        <Icon name="right" />
        <Text class="tx">{title}</Text>
        <Text class="ef num">{budget ? `${count}, ${budget}` : count}</Text>
      </button>
      {isOpen && <ul aria-label={title}>{renderButtons(props, group)}</ul>}
    </li>
  );
}

/** Render a group's moves. Their keys keep a button in place between a press and its release. */
function renderButtons({ run, events, tasks, onMove, annotate }: Props, group?: string) {
  const moves = events.filter((event) => event.group === group).map(({ move }) => move);
  return moves.map((move) => {
    const [glyph, label] = labelMove(run, move);
    return (
      <li key={getMoveKey(move)}>
        <button
          class="ev"
          title={label}
          data-move={JSON.stringify(move)}
          data-m={move.msg}
          data-at={move.node}
          aria-busy={tasks.isPending(getMoveKey(move)) || undefined}
          onClick={() => onMove(move)}
        >
          {glyph}
          <Text class="tx">{label}</Text>
          {annotate?.(move)}
        </button>
      </li>
    );
  });
}

/** Return the icon and the text of a move's button. */
function labelMove(
  run: Run,
  { kind, msg, node, name, value }: EventRequest,
): [ComponentChildren, string] {
  const { names } = run;
  if (msg !== undefined) {
    const message = run.messages[msg];
    const label = `${names[message.from]} → ${names[message.to]} ${formatMessage(message)}`;
    return [<Swatch slot={message.slot} />, label];
  }
  const who = names[node!];
  if (kind === "propose") return [<Swatch slot={run.slot(value)} />, `${who} proposes ${value}`];
  if (kind === "timeout")
    return [<NodeIcon shape="alarm" slot="none" />, `Timer ‘${name}’ of ${who} fires`];
  return [<NodeIcon shape={kind === "crash" ? "down" : "up"} slot="none" />, who];
}
