/* A run's events, as a list in which the current step is selected. */

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import { classes, createId } from "../shared/values.ts";
import { NodeIcon } from "../ui/icons.tsx";
import { Text } from "../ui/text.tsx";
import { MARK_SHAPES } from "../views/glyphs.ts";
import type { Target } from "../views/view.ts";
import { toTarget } from "./picture.tsx";

const DIRECTIONS: Record<string, number> = { ArrowUp: -1, ArrowDown: 1 };

interface RowProps {
  run: Run;
  /** The step that the row describes. */
  k: number;
  /** The ID of the list. */
  id: string;
  when: "past" | "now" | "future";
}

function Row({ run, k, id, when }: RowProps) {
  const { text, effect, mark, msg, node, kind, by } = run.steps[k - 1];
  return (
    <div
      id={`${id}-${k}`}
      class={classes("ev num", when, mark && mark !== "vote" && "major")}
      role="option"
      aria-selected={when === "now"}
      data-k={k}
      data-m={msg}
    >
      <span class="n">{k}</span>
      <Text class="tx">{text}</Text>
      <span class="ef">
        {MARK_SHAPES[mark] && (
          <NodeIcon shape={MARK_SHAPES[mark]} slot={run.slot(run.states[k][node]?.value)} />
        )}
        <Text>{by === "reader" ? `you: ${effect || kind}` : effect}</Text>
      </span>
    </div>
  );
}

interface Props {
  run: Run;
  k: number;
  onGoTo(k: number): void;
  onHover(target: Target | null): void;
}

export function EventList({ run, k, onGoTo, onHover }: Props) {
  const ref = useRef<HTMLDivElement>(null);
  const id = useMemo(createId, []);
  // Each row is created once as past and once as future. Preact skips an element that is the same
  // object as in the last render, so a step renders only the rows that change, even in a long run.
  const createRows = (when: RowProps["when"]) =>
    run.steps.map((_, i) => <Row run={run} k={i + 1} id={id} when={when} />);
  const pastRows = useMemo(() => createRows("past"), [run]);
  const futureRows = useMemo(() => createRows("future"), [run]);
  function getRow(step: number) {
    if (step === k) return <Row run={run} k={k} id={id} when="now" />;
    return step < k ? pastRows[step - 1] : futureRows[step - 1];
  }

  useLayoutEffect(() => {
    const list = ref.current!;
    const top = (list.children[k - 1] as HTMLElement | undefined)?.offsetTop ?? 0;
    const position = (top - list.scrollTop) / list.clientHeight;
    // Scroll only if the row is above the view or near its bottom, to just above the middle.
    if (position < 0 || position > 0.8) list.scrollTop = top - 0.4 * list.clientHeight;
  }, [run, k]);

  function handleKey(event: KeyboardEvent) {
    if (!DIRECTIONS[event.key]) return;
    event.preventDefault();
    onGoTo(k + DIRECTIONS[event.key]);
  }
  function handleClick({ target }: MouseEvent) {
    const row = (target as Element).closest<HTMLElement>("[data-k]");
    if (row) onGoTo(Number(row.dataset.k));
  }

  return (
    <div
      ref={ref}
      class="cl-list"
      role="listbox"
      aria-label="Events of the run"
      aria-activedescendant={k ? `${id}-${k}` : undefined}
      tabindex={0}
      onKeyDown={handleKey}
      onClick={handleClick}
      onPointerOver={({ target }) => onHover(toTarget(target))}
      onPointerLeave={() => onHover(null)}
    >
      {run.steps.map((_, i) => getRow(i + 1))}
    </div>
  );
}
