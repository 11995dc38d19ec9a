/*
 * The editor for exercises, the playground and the chapters' listings: code, a Check button and
 * the result, whose run plays beside the code. Checking happens in Python.
 *
 * This is the top component. It creates the editor's state (model.ts) and hands it to the parts:
 * the task or the forms, and the workspace, which has the code, the toolbar and the result.
 */

import { useEffect, useMemo } from "preact/hooks";
import { useServices } from "#lab/ui/services.ts";
import { useTasks } from "#lab/ui/tasks.ts";
import { Text } from "#lab/ui/text.tsx";
import { useDraftSync } from "./draft_storage.ts";
import { SystemForm, TemplateForm } from "./form.tsx";
import { createModel } from "./model.ts";
import { canStoreIn } from "./notebook_slot.ts";
import { type RunOffer, RunOfferContext } from "./pass.tsx";
import type { ExercisePayload } from "./payload.ts";
import { Disclosure, Prose } from "./prose.tsx";
import { Task } from "./task.tsx";
import { ExpandableWorkspace, Workspace } from "./workspace.tsx";

export interface ExerciseEditorProps {
  payload: ExercisePayload;
  /** The name of the template to open. */
  start?: string;
  /** Shown after a pass, if the exercise says how to run its code. */
  runOffer?: RunOffer;
}

export function ExerciseEditor({ payload, start, runOffer }: ExerciseEditorProps) {
  const { title, templates, budgets, solution } = payload;
  const { isNotebook, notebook, preload } = useServices();
  const tasks = useTasks();
  const model = useMemo(() => createModel(payload, tasks, start, notebook), []);
  useDraftSync();
  useEffect(() => {
    const isPlayground = !!budgets;
    if (isPlayground) preload?.();
  }, []);
  const hasTemplateMenu = templates.length > 1; // A listing or the playground, not an exercise.
  return (
    <section class="cl-task" aria-label={title}>
      {hasTemplateMenu ? <TemplateForm model={model} /> : <Task model={model} />}
      {budgets && <SystemForm model={model} />}
      <RunOfferContext.Provider value={runOffer}>
        {hasTemplateMenu ? <Workspace model={model} /> : <ExpandableWorkspace model={model} />}
      </RunOfferContext.Provider>
      {isNotebook && !canStoreIn(notebook) && payload.class_name && <CellAdvice {...payload} />}
      {solution && (
        <Disclosure label="Solution" class="cl-solution">
          <div class="cl-prose">
            <Prose text={solution} />
          </div>
        </Disclosure>
      )}
    </section>
  );
}

/** In a notebook that can't keep the editor's code, how to keep an answer in a cell. */
const CellAdvice = ({ name, class_name }: ExercisePayload) => (
  <div class="cl-prose cl-advice">
    <p>
      <Text>
        This editor saves your code in the browser, not in the notebook. To save it or hand it in,
        copy all of it into a new cell. End the cell with these lines, naming your own class if it
        differs:
      </Text>
    </p>
    <pre tabindex={0}>
      {`from consensus_book.exercises import CATALOG\nCATALOG[${JSON.stringify(name)}].check(${class_name})`}
    </pre>
  </div>
);
