/* Plays a checked run, and reports the step that it is at. */

import { useMemo, useState } from "preact/hooks";
import { Figure } from "#lab/figure/figure.tsx";
import { createFigurePayload, stopAtEveryStep } from "#lab/figure/payload.ts";
import type { Scene } from "#lab/scene/types.ts";
import { type SendRequest, ServicesContext, useServices } from "#lab/ui/services.ts";
import type { Checked, ResultProps } from "./model.ts";
import { findOwnRows } from "./trace.tsx";

/** Return a scene in which each step that ran an edited line is about that line. */
function emphasizeEdits(scene: Scene, own: Set<number>, original: string): Scene {
  const printed = new Set(original.split("\n").map((line) => line.trim()));
  const isEdited = (row: number) => own.has(row) && !printed.has(scene.code![row][1].trim());
  const steps = scene.steps.map((step) => ({
    ...step,
    line: step.lines?.find(([row]) => isEdited(row))?.[0] ?? step.line,
  }));
  return { ...scene, steps };
}

function createPayload({ model, checked, isBesideCode }: ReplayProps, index: number) {
  const [{ original }, runs, code] = [model.payload, checked.stage!, checked.code];
  const { step = 0, fields, ...entry } = runs.entries[index];
  const [[first, ...branches]] = entry.seeds;
  const own = findOwnRows(first.code ?? [], code);
  const scene = emphasizeEdits(first, own, original ?? code);
  const isAllInEditor = scene.steps.every(({ lines = [] }) => lines.every(([row]) => own.has(row)));
  return createFigurePayload(entry.id, scene, {
    entries: [{ ...entry, seeds: [[scene, ...branches]] }],
    fields,
    roles: runs.roles,
    moments: stopAtEveryStep(scene),
    code: !(isBesideCode && isAllInEditor),
    open: { step: step || (checked.kind === "passed" ? 1 : scene.steps.length) },
  });
}

export interface ReplayProps extends ResultProps {
  checked: Checked;
  /** Whether the editor is in view, and so can replace the figure's code strip. */
  isBesideCode: boolean;
}

/** Opens where things went wrong, or plays a correct run. With `isTitled`, even a single run is named. */
export function Replay(props: ReplayProps & { isTitled: boolean }) {
  const { model, checked, isBesideCode, isTitled } = props;
  const { figure } = model;
  const [{ entries }, code, position] = [checked.stage!, checked.code, model.position.value];
  const [index, setIndex] = useState(0);
  const { step = 0 } = entries[index];
  const hasPassed = checked.kind === "passed";
  const payload = useMemo(() => createPayload(props, index), [index, isBesideCode]);

  const { request, load } = useServices();
  const services = useMemo(() => {
    const requestWithCode: SendRequest = (inner, options) =>
      request!({ type: "with", exercise: model.payload.name, code, request: inner }, options);
    return { request: request && code ? requestWithCode : request, load }; // The kernel has a cell's.
  }, []);

  return (
    <div class="cl-scene">
      <div class="cl-runs">
        {(isTitled || entries.length > 1) && (
          <select
            aria-label="Run"
            onChange={(event) => setIndex(event.currentTarget.selectedIndex)}
          >
            {entries.map(({ title }) => (
              <option>{title}</option>
            ))}
          </select>
        )}
        {step > 0 && !hasPassed && (
          <StepButton model={model} step={step} label={`Where it went wrong: step ${step}`} />
        )}
        <span class="cl-position">
          {position && `${position.k} of ${position.run.steps.length}`}
        </span>
      </div>
      <ServicesContext.Provider value={services}>
        <div class="cl-stage">
          <Figure
            key={index}
            payload={payload}
            handle={figure}
            isRequested={hasPassed && !step}
            onStep={(k, run) => model.reportPosition({ checked, run, k })}
          />
        </div>
      </ServicesContext.Provider>
    </div>
  );
}

export function StepButton({ model, step, label }: ResultProps & { step: number; label: string }) {
  function show({ currentTarget }: { currentTarget: HTMLElement }) {
    model.figure.current?.pause();
    model.figure.current?.goTo(step);
    const scene = currentTarget.closest(".cl-result")!.querySelector(".cl-scene")!;
    scene.scrollIntoView({ block: "nearest" });
  }
  return (
    <button class="cl-step" onClick={show}>
      {label}
    </button>
  );
}
