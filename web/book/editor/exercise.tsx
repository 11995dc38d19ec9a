/*
 * The editor for exercises, the playground and the chapters' listings: code, a Check button and
 * the result, whose run plays beside the code. Checking happens in Python.
 */

import type { ComponentChildren } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { Button } from "#lab/ui/controls.tsx";
import { Dialog } from "#lab/ui/dialog.tsx";
import { NO_SCROLL, useAfterRender, useSize } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { useServices } from "#lab/ui/services.ts";
import { Tabs } from "#lab/ui/tabs.tsx";
import { useTasks } from "#lab/ui/tasks.ts";
import { CodeEditor } from "./code_editor.tsx";
import { useDraftSync } from "./drafts.ts";
import { SystemForm, TemplateForm } from "./form.tsx";
import { createModel, type ModelProps } from "./model.ts";
import { PassActions, type RunOffer, RunOfferContext, showNextExercise } from "./pass.tsx";
import type { ExercisePayload } from "./payload.ts";
import { Disclosure, Prose } from "./prose.tsx";
import { Result } from "./result.tsx";
import { Toolbar } from "./toolbar.tsx";

export interface ExerciseEditorProps {
  payload: ExercisePayload;
  /** The name of the template to open. */
  start?: string;
  /** Shown after a pass, if the exercise says how to run its code. */
  runOffer?: RunOffer;
}

export function ExerciseEditor({ payload, start, runOffer }: ExerciseEditorProps) {
  const { title, templates, budgets, solution } = payload;
  const { isNotebook } = useServices();
  const tasks = useTasks();
  const model = useMemo(() => createModel(payload, tasks, start), []);
  useDraftSync();
  return (
    <section class="cl-task" aria-label={title}>
      {templates.length > 1 ? <TemplateForm model={model} /> : <Task model={model} />}
      {budgets && <SystemForm model={model} />}
      <RunOfferContext.Provider value={runOffer}>
        {templates.length > 1 ? <Workspace model={model} /> : <ExpandableWorkspace model={model} />}
      </RunOfferContext.Provider>
      {isNotebook && payload.class_name && <CellAdvice {...payload} />}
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

const renderItems = (items: string[] = []) => items.map((text) => <li>{text}</li>);

const Task = ({ model: { payload, draft } }: ModelProps) => (
  <>
    <header class="cl-head">
      <h3 class="cl-title">{payload.title}</h3>
      {draft.value.hasPassed.value && (
        <span class="cl-passed">
          <Icon name="check" />
          Passed
        </span>
      )}
    </header>
    <div class="cl-prose">
      <Prose text={payload.task} />
      <details class="cl-bounds">
        <summary>What is checked</summary>
        <ul>{renderItems(payload.bounds)}</ul>
      </details>
    </div>
  </>
);

const CellAdvice = ({ name, class_name }: ExercisePayload) => (
  <div class="cl-prose cl-advice">
    <p>
      This editor saves your code in the browser, not in the notebook. To save it or hand it in,
      copy all of it into a new cell. End the cell with these lines, naming your own class if it
      differs:
    </p>
    <pre tabindex={0}>
      {`from consensus_book.exercises import CATALOG\nCATALOG[${JSON.stringify(name)}].check(${class_name})`}
    </pre>
  </div>
);

/** It opens in another tab. A notebook's files have addresses only if the notebook itself has one. */
function ReferenceLink({ reference }: ExercisePayload) {
  const { isNotebook } = useServices();
  if (!reference || (isNotebook && !location.pathname.endsWith(".ipynb"))) return null;
  const [title, path] = reference;
  return (
    <a class="cl-reference" href={`./${path}.${isNotebook ? "md" : "html"}`} target="_blank">
      {title}
    </a>
  );
}

/** A workspace that can move to a dialog that fills the window. The page keeps its place meanwhile. */
function ExpandableWorkspace({ model }: ModelProps) {
  const place = useRef<HTMLDivElement>(null);
  const button = useRef<HTMLButtonElement>(null);
  const afterRender = useAfterRender();
  const [height, setHeight] = useState<number | null>(null); // of its place, while it is away
  const isMovingOn = useRef(false);
  const showNext = () => showNextExercise(place.current!);

  function close() {
    setHeight(null);
    // Leaving the dialog's history entry restores the scroll position, so wait for that.
    if (isMovingOn.current) afterRender(() => requestAnimationFrame(showNext));
    else afterRender(() => button.current?.focus(NO_SCROLL));
    isMovingOn.current = false;
  }
  function closeAndShowNext() {
    isMovingOn.current = true;
    place.current!.querySelector("dialog")!.close();
  }
  return (
    <div ref={place} style={{ minHeight: height }}>
      {height === null ? (
        <Workspace model={model} onNext={showNext}>
          <Button
            icon="full"
            text="Full window"
            ref={button}
            onClick={() => setHeight(place.current!.offsetHeight)}
          />
        </Workspace>
      ) : (
        <Dialog
          class="cl-workspace"
          label={model.payload.title}
          backLabel="Back to the text"
          barContent={<ReferenceLink {...model.payload} />}
          onClose={close}
        >
          <Workspace model={model} onNext={closeAndShowNext} hasTask />
        </Dialog>
      )}
    </div>
  );
}

interface WorkspaceProps extends ModelProps {
  /** Whether the task shares the result's side, in a tab. */
  hasTask?: boolean;
  /** Go on to the next exercise. */
  onNext?(): void;
  /** More buttons for the toolbar. */
  children?: ComponentChildren;
}

/** The code and its result, side by side if there is room. */
function Workspace({ model, hasTask, onNext, children }: WorkspaceProps) {
  const { scope, bounds } = model.payload;
  const checked = model.checked.value;
  const { ref: element, width } = useSize();
  const isWide = width > 0 && getComputedStyle(element.current!).display === "grid";
  const actions = model.draft.value.hasPassed.value && (
    <PassActions model={model} onNext={onNext} />
  );
  let result: ComponentChildren = null;
  if (actions && model.isStale.value) {
    result = (
      <div class="cl-earlier-pass">
        <p>This code has passed. Press Check to see its result again.</p>
        {actions}
      </div>
    );
  } else if (checked && width > 0) {
    result = (
      <Result key={checked} model={model} checked={checked} isBesideCode={isWide}>
        {actions}
      </Result>
    );
  }
  const panels = {
    Task: (
      <div class="cl-brief" tabindex={0}>
        <Task model={model} />
      </div>
    ),
    Result: result,
  };
  return (
    <div ref={element} class="cl-work">
      <div class="cl-left">
        <CodeEditor model={model} />
        <Toolbar model={model}>{children}</Toolbar>
        {scope && <p class="cl-scope">{scope}</p>}
      </div>
      {hasTask ? (
        <Tabs key={checked} label="Task and result" panels={panels} initial="Result" />
      ) : (
        result || (
          <div class="cl-placeholder">
            {bounds ? "Press Check to test:" : "Press Check to see the result here."}
            {bounds && <ul>{renderItems(bounds)}</ul>}
          </div>
        )
      )}
    </div>
  );
}
