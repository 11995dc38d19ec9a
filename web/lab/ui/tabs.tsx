/* A row of tabs over one panel, which the arrow keys also switch between. */

import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import { createId } from "../shared/values.ts";
import { Text } from "./text.tsx";

const DIRECTIONS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 };

interface Props {
  label: string;
  panels: Record<string, ComponentChildren>;
  /** The label of the panel to show first. */
  initial?: string;
  onChoose?(label: string): void;
}

/** Panels by label, of which one is rendered at a time. Absent panels get no tab. */
export function Tabs(props: Props) {
  const id = useMemo(createId, []);
  const labels = Object.keys(props.panels).filter((label) => props.panels[label]);
  const [chosen, setChosen] = useState(props.initial ?? "");
  const index = Math.max(labels.indexOf(chosen), 0);

  function choose(label: string) {
    setChosen(label);
    props.onChoose?.(label);
  }
  function handleKey(event: KeyboardEvent & { currentTarget: HTMLElement }) {
    if (!DIRECTIONS[event.key] || event.altKey) return;
    const next = (index + DIRECTIONS[event.key] + labels.length) % labels.length;
    event.preventDefault();
    choose(labels[next]);
    (event.currentTarget.children[next] as HTMLElement).focus();
  }

  return (
    <div class="cl-tabs">
      <div role="tablist" aria-label={props.label} onKeyDown={handleKey}>
        {labels.map((label, i) => (
          <button
            role="tab"
            id={`${id}-${i}`}
            aria-selected={i === index}
            aria-controls={id}
            tabindex={i === index ? 0 : -1}
            onClick={() => choose(label)}
          >
            <Text>{label}</Text>
          </button>
        ))}
      </div>
      <div role="tabpanel" id={id} aria-labelledby={`${id}-${index}`}>
        {props.panels[labels[index]]}
      </div>
    </div>
  );
}
