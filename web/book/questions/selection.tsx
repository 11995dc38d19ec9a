/* A prediction that is answered by selecting a message or a step in a figure. */

import { useRef } from "preact/hooks";
import { Figure } from "#lab/figure/figure.tsx";
import type { FigurePayload } from "#lab/figure/payload.ts";
import type { Scene } from "#lab/scene/types.ts";
import { useUnpacked } from "#lab/ui/hooks.ts";
import type { Target } from "#lab/views/view.ts";
import { PillButton } from "./choices.tsx";
import { grade } from "./feedback.tsx";
import type { PredictPayload, Selection } from "./payload.ts";

const HINTS = {
  msg: "Click a message in the figure.",
  step: "Go to the step with the arrows or the slider.",
};

interface SelectionFieldProps {
  payload: PredictPayload;
  selection: Selection;
  guess: number | null;
  onAnswer(answer: number): void;
}

export function SelectionField({ payload, selection, guess, onAnswer }: SelectionFieldProps) {
  const { kind } = selection;
  const figure = useUnpacked<Record<string, FigurePayload>>(payload.packed)?.[""];
  const scene = figure?.entries[0].seeds[0][0];
  const step = useRef(0);
  const isRefuted = guess !== null && !!grade(payload, guess).wrong;
  const picked = guess !== null && kind === "msg" ? { msg: guess } : undefined;

  function onSelect({ msg }: Target) {
    if (guess === null && kind === "msg" && msg !== undefined) onAnswer(msg);
  }

  return (
    <>
      <div class="cl-question-stage" hidden={isRefuted}>
        <p class="cl-selection">{HINTS[kind]}</p>
        <div class="cl-stage">
          {figure && (
            <Figure
              payload={figure}
              selected={picked}
              onSelect={onSelect}
              onStep={(k) => (step.current = k)}
            />
          )}
        </div>
      </div>
      <div class="cl-field">
        {guess !== null && scene && (
          <p class="cl-selection">You picked {describe(scene, kind, guess)}.</p>
        )}
        {guess === null && kind === "step" && (
          <PillButton
            action="pick-step"
            text="Pick the current step"
            onClick={() => onAnswer(step.current)}
          />
        )}
      </div>
    </>
  );
}

function describe({ names, messages }: Scene, kind: Selection["kind"], answer: number) {
  if (kind === "step") return `step ${answer}`;
  const [from, to, label] = messages[answer];
  return `${label}, from ${names[from]} to ${names[to]}`;
}
