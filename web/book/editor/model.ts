/*
 * The state of one editor: its template and draft, the system to check, and the latest result.
 *
 * The state is in signals, so a component that reads one renders again when it changes. Every part
 * of the editor receives this model, and only the model sends the "check" request.
 *
 * A template is code to start from, and a draft is the reader's version of it (see drafts.ts). The
 * payload's `budgets` are the menus of the playground's form, so only the playground has them.
 */

import { batch, computed, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { createRef } from "preact";
import type { Run } from "#lab/scene/run.ts";
import { createStore } from "#lab/shared/store.ts";
import type { Handle } from "#lab/ui/mount.tsx";
import type { Notebook, Request } from "#lab/ui/services.ts";
import type { Ask, Tasks } from "#lab/ui/tasks.ts";
import { isAnswered, isEdited, openDraft } from "./drafts.ts";
import type { CheckReply, CheckResult, ExercisePayload, Template } from "./payload.ts";
import { createMenus, TIME_LIMIT } from "./settings.ts";
import { listTracedLines } from "./trace.tsx";

/** "resume" continues the previous check, and "fuzz" continues it with random schedules only. */
const MODE_LABELS = { check: "Checking", resume: "Searching further", fuzz: "Fuzzing" };
type Mode = keyof typeof MODE_LABELS;

const EXERCISE_SECONDS = 30; // A correct solution must pass on slow machines too.

/** A result, and the code and settings that it is for. */
export interface Checked extends CheckResult {
  code: string;
  /** The playground's custom property. */
  property?: string;
  settings?: string;
  isSuggested?: boolean;
  /** The same result with the lines that came later. They must not restart its figure. */
  latest?: Signal<CheckResult>;
}
/** Step k of one of a result's runs. */
type Position = { checked: Checked; run: Run; k: number };
type Model = ReturnType<typeof createModel>;
export type ModelProps = { model: Model };

/**
 * The part of a model that a result needs. A class that was checked in a notebook cell has no
 * editor, so outcome_view.tsx builds only this part.
 */
interface ResultModel extends ReturnType<typeof createReplayState> {
  payload: Partial<ExercisePayload>;
  hasNewCode: Model["hasNewCode"];
  hasNewSettings: Model["hasNewSettings"];
  check: Model["check"];
  isPending: Model["isPending"];
}
export type ResultProps = { model: ResultModel };

/** Return a handle for the figure that plays a result, and the run and the step that it shows. */
export function createReplayState(checked: ReadonlySignal<Checked | null>) {
  const reported = signal<Position | null>(null);
  const chosen = signal<{ checked: Checked | null; index: number } | null>(null);
  return {
    figure: createRef<Handle>(),
    /** The index of the result's run that the figure plays. */
    runIndex: computed(() => (chosen.value?.checked === checked.value ? chosen.value.index : 0)),
    chooseRun(index: number) {
      chosen.value = { checked: checked.value, index };
    },
    /** Null until the figure of the current result has reported a step. */
    position: computed(() => (reported.value?.checked === checked.value ? reported.value : null)),
    reportPosition(shown: Position) {
      reported.value = shown;
    },
  };
}

/**
 * Run a check, and yield its result so far whenever there is one. Python pauses before each
 * requirement, and its progress labels the request that resumes it. See grading/editor/checking.py.
 */
async function* askStepwise(ask: Ask, request: Request, label: string): AsyncIterable<CheckResult> {
  const { check, progress } = await ask<CheckReply>(request, `${label}…`);
  if (check) yield check;
  if (progress) yield* askStepwise(ask, { ...request, resume: true }, progress);
}

/**
 * Create the model. It opens at the template named `start`, or else at the reader's last choice. If
 * the notebook has answers for other templates only, it opens at one of those, preferably with code.
 */
export function createModel(
  payload: ExercisePayload,
  tasks: Tasks,
  start?: string,
  notebook?: Notebook,
) {
  const { name, templates, follows, original, budgets } = payload;
  const lastChoice = createStore("localStorage", `template ${name}`, (stored) => stored);
  const isExercise = !!payload.class_name; // Elsewhere, a pass completes no task.
  const template = signal(templates[0]);
  const draft = computed(() => openDraft(name, template.value, follows, notebook));
  const menus = createMenus(template, draft, budgets);
  const { system } = menus;
  // What a result in the playground depends on besides the code, as text that can be compared.
  const settings = computed(() =>
    budgets ? JSON.stringify([system.value, draft.value.property.value]) : undefined,
  );
  const checked = signal<Checked | null>(null);
  const replay = createReplayState(checked);

  function open(chosen: Template) {
    template.value = chosen;
    // A suggested edit comes with its result, which holds until the reader changes the code.
    const { result, code } = chosen;
    const isUnchanged = code === draft.peek().text.peek();
    checked.value = result && isUnchanged ? { ...result, code, isSuggested: true } : null;
  }
  const firstName = start ?? lastChoice.read().name;
  const answered = templates.filter((other) => isAnswered(name, other, notebook));
  const candidates = answered.length ? answered : templates;
  const withCode = answered.find((other) => isEdited(name, other, notebook));
  open(candidates.find(({ name }) => name === firstName) ?? withCode ?? candidates[0]);

  function createRequest(mode: Mode) {
    const request = {
      type: "check",
      exercise: name,
      original,
      code: draft.value.text.value,
      resume: mode !== "check",
      fuzz_only: mode === "fuzz",
      stepwise: true,
      seconds: budgets ? menus.get(TIME_LIMIT) : EXERCISE_SECONDS,
    };
    if (!budgets) return request;
    return { ...request, system: system.value, property: draft.value.property.value };
  }

  return {
    payload,
    tasks,
    notebook,
    template,
    draft,
    menus,
    checked,
    /** Whether the code has changed since it was checked. Also true if there is no result. */
    hasNewCode: computed(() => checked.value?.code !== draft.value.text.value),
    /** Whether the playground's system or custom property has changed since the check. */
    hasNewSettings: computed(() => checked.value?.settings !== settings.value),
    ...replay,
    /** The lines that ran in the step that is shown. */
    trace: computed(() => {
      const shown = replay.position.value;
      return shown ? listTracedLines(shown.run, shown.k, shown.checked.code) : [];
    }),
    /** Switch to another template and its draft. */
    choose(chosen: Template) {
      tasks.reset();
      batch(() => open(chosen));
      if (start === undefined) lastChoice.write({ name: chosen.name });
    },
    /** Check the draft as it is now. A request that differs from the pending ones waits its turn. */
    check(mode: Mode = "check") {
      draft.value.storeInNotebook();
      const request = createRequest(mode);
      const property = draft.value.property.value;
      const subject = { code: request.code, property, settings: settings.value };
      // The request is its own task key, so pressing Check again for the same code does nothing.
      const key = JSON.stringify(request);
      tasks.run(key, "check your code", async (ask) => {
        let shown: Checked | undefined;
        try {
          for await (const result of askStepwise(ask, request, MODE_LABELS[mode])) {
            if (shown?.why === result.why) shown.latest!.value = result;
            else checked.value = shown = { ...result, ...subject, latest: signal(result) };
          }
          if (isExercise) draft.value.recordCheck(request.code, shown?.kind === "passed");
        } catch (error) {
          // Canceling removes the task at once, so one that is still pending has failed. Only a
          // failure clears the previous result.
          if (tasks.isPending(key)) checked.value = shown ?? null;
          throw error;
        }
      });
    },
    isPending: (mode: Mode) => tasks.isPending(JSON.stringify(createRequest(mode))),
  };
}
