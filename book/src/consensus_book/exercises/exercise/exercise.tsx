/*
 * The editor for exercises, the playground and the chapters' listings: code, a Check button and
 * the result, whose run plays beside the code. Checking happens in Python.
 */

import { useMemo, useRef, useState } from "preact/hooks";
import { createStore } from "#widgets/shared/store.ts";
import { useSize } from "#widgets/ui/hooks.ts";
import { Icon } from "#widgets/ui/icons.tsx";
import type { Handle } from "#widgets/ui/mount.tsx";
import { type Check, useCheck } from "./check.ts";
import { CodeEditor } from "./code_editor.tsx";
import type { TracedLine } from "./codemirror.ts";
import { type Draft, openDraft, useDraftSync } from "./drafts.ts";
import { getDefaultSettings, SystemForm, TemplateForm } from "./form.tsx";
import type { ExercisePayload, Template } from "./payload.ts";
import { Prose } from "./prose.tsx";
import { Result } from "./result.tsx";
import { Toolbar } from "./toolbar.tsx";

/** It opens at the template named `start`, or else at the one that the reader chose last. */
export function Exercise({ payload, start }: { payload: ExercisePayload; start?: string }) {
  const { name, title, task, templates, follows, bounds, budgets, solution } = payload;
  const lastChoice = createStore("localStorage", `template ${name}`, (stored) => stored);
  const [template, setTemplate] = useState(() => {
    const wanted = start ?? lastChoice.read().name;
    return templates.find(({ name }) => name === wanted) ?? templates[0];
  });
  const [settings, setSettings] = useState(() => getDefaultSettings(payload, template));
  const draft = useMemo(() => openDraft(name, template, follows), [template]);
  const check = useCheck(payload, template, draft, settings);
  useDraftSync();

  function choose(chosen: Template) {
    setTemplate(chosen);
    setSettings({ ...settings, system: { ...settings.system, ...chosen.system } });
    if (start === undefined) lastChoice.write({ name: chosen.name });
  }
  return (
    <section class="cl-task" aria-label={title}>
      {templates.length > 1 ? (
        <TemplateForm
          payload={payload}
          template={template}
          draft={draft}
          onChoose={choose}
          onSubmit={() => check.start("check")}
        />
      ) : (
        <>
          <header class="cl-head">
            <h3 class="cl-title">{title}</h3>
          </header>
          <div class="cl-prose">
            <Prose text={task} />
            {bounds && (
              <details class="cl-bounds">
                <summary>What is checked</summary>
                <List items={bounds} />
              </details>
            )}
          </div>
        </>
      )}
      {budgets && <SystemForm budgets={budgets} settings={settings} onChange={setSettings} />}
      <Workspace payload={payload} draft={draft} check={check} />
      {solution && (
        <details class="cl-disclosure cl-solution">
          <summary>
            <Icon name="right" />
            Solution
          </summary>
          <div class="cl-prose">
            <Prose text={solution} />
          </div>
        </details>
      )}
    </section>
  );
}

const List = ({ items }: { items: string[] }) => (
  <ul>
    {items.map((text) => (
      <li>{text}</li>
    ))}
  </ul>
);

/** The code and its result, side by side if there is room. */
function Workspace({
  payload,
  draft,
  check,
}: {
  payload: ExercisePayload;
  draft: Draft;
  check: Check;
}) {
  const { name, title, original, scope, bounds } = payload;
  const checked = check.checked.value;
  const element = useRef<HTMLDivElement>(null);
  const figure = useRef<Handle>(null);
  const [trace, setTrace] = useState<TracedLine[]>([]);
  useSize(element); // The layout depends on the width.
  return (
    <div ref={element} class="cl-work">
      <div class="cl-left">
        <CodeEditor
          draft={draft}
          label={`Your code: ${title}`}
          original={original}
          checked={checked}
          trace={trace}
          onSubmit={() => check.start("check")}
          onUse={() => figure.current?.pause()} // A playing run scrolls the editor.
        />
        <Toolbar fileName={`${name}.py`} draft={draft} check={check} />
        {scope && <p class="cl-scope">{scope}</p>}
      </div>
      {checked && element.current ? (
        <Result
          key={checked}
          exercise={payload}
          check={check}
          checked={checked}
          isStale={checked.code !== draft.text.value}
          isBesideCode={getComputedStyle(element.current).display === "grid"}
          figure={figure}
          onTrace={setTrace}
        />
      ) : (
        <div class="cl-placeholder">
          {bounds ? "Press Check to test:" : "Press Check to see the result here."}
          {bounds && <List items={bounds} />}
        </div>
      )}
    </div>
  );
}
