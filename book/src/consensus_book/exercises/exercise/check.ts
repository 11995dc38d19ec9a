/* Asks Python to check a draft, and holds the latest result. */

import { signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { type Ask, useTasks } from "#widgets/ui/tasks.ts";
import type { Request } from "#widgets/ui/services.ts";
import type { Draft } from "./drafts.ts";
import type { Settings } from "./form.tsx";
import type { CheckResult, ExercisePayload, Template } from "./payload.ts";

/** "resume" continues the previous check, and "fuzz" continues it with random schedules only. */
const MODES = { check: "Checking", resume: "Searching further", fuzz: "Fuzzing" };
type Mode = keyof typeof MODES;

export interface Checked {
  result: CheckResult;
  code: string;
}
export type Check = ReturnType<typeof useCheck>;

/** Python replies after each requirement, so that it can report its progress. */
async function askStepwise(ask: Ask, request: Request, label: string): Promise<CheckResult> {
  const reply = await ask<{ check: CheckResult; progress?: string }>(request, `${label}…`);
  if (!reply.progress) return reply.check;
  return askStepwise(ask, { ...request, resume: true }, reply.progress);
}

export function useCheck(
  payload: ExercisePayload,
  template: Template,
  draft: Draft,
  settings: Settings,
) {
  const tasks = useTasks();
  const checked = useMemo(() => {
    const { result, code } = template; // A suggested edit comes with its result.
    return signal<Checked | null>(result && code === draft.text.peek() ? { result, code } : null);
  }, [draft]);
  useLayoutEffect(() => () => tasks.reset(), [draft]);

  const createRequest = (mode: Mode) => ({
    type: "check",
    exercise: payload.name,
    original: payload.original,
    code: draft.text.value,
    resume: mode !== "check",
    fuzz_only: mode === "fuzz",
    stepwise: true,
    seconds: settings.seconds,
    ...(payload.budgets && { system: settings.system, property: draft.property.value }),
  });

  /** Check the draft as it is now. Any request that differs from the pending ones waits its turn. */
  function start(mode: Mode) {
    const request = createRequest(mode);
    const key = JSON.stringify(request);
    tasks.run(key, "check your code", async (ask) => {
      try {
        checked.value = {
          result: await askStepwise(ask, request, MODES[mode]),
          code: request.code,
        };
      } catch (error) {
        if (tasks.isPending(key)) checked.value = null; // It failed, rather than being canceled.
        throw error;
      }
    });
  }
  const isPending = (mode: Mode) => tasks.isPending(JSON.stringify(createRequest(mode)));
  return { tasks, checked, start, isPending };
}
