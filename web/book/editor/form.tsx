/* The settings above the editor: the template, a custom property and the system to check. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { Select } from "#lab/ui/controls.tsx";
import { NO_SCROLL } from "#lab/ui/hooks.ts";
import { isEdited } from "./drafts.ts";
import type { ModelProps } from "./model.ts";
import { readInput } from "./spaces.ts";

const TIME_LIMITS = [5, 10, 20, 30]; // seconds

export function TemplateForm({ model }: ModelProps) {
  const { name, templates, original, example } = model.payload;
  const [template, draft] = [model.template.value, model.draft.value];
  const menu = useRef<HTMLSelectElement>(null);
  useLayoutEffect(() => {
    if (original) menu.current!.focus(NO_SCROLL); // A listing's dialog has just opened.
  }, []);
  return (
    <div class="cl-settings">
      <label>
        <span>Start from</span>
        <Select
          ref={menu}
          choices={templates}
          format={(option) => `${option.title}${isEdited(name, option) ? " (edited)" : ""}`}
          value={template}
          onChange={model.choose}
        />
      </label>
      {example && (
        <label>
          <span>Custom property</span>
          <input
            type="text"
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            placeholder={example}
            value={draft.property.value}
            onInput={(event) => draft.setProperty(readInput(event.currentTarget, event))}
            onKeyDown={(event) => event.key === "Enter" && model.check()}
          />
        </label>
      )}
      {template.about && <p class="cl-about">{template.about}</p>}
    </div>
  );
}

export function SystemForm({ model: { payload, system, seconds } }: ModelProps) {
  return (
    <div class="cl-settings" role="group" aria-label="The system">
      {payload.budgets!.map((budget) => (
        <label>
          <span>{budget.label}</span>
          <Select
            choices={budget.choices}
            format={(_, i) => budget.labels[i]}
            value={system.value[budget.name]}
            onChange={(value) => (system.value = { ...system.value, [budget.name]: value })}
          />
        </label>
      ))}
      <label>
        <span>Time limit</span>
        <Select
          choices={TIME_LIMITS}
          format={(limit) => `${limit} seconds`}
          value={seconds.value}
          onChange={(value) => (seconds.value = value)}
        />
      </label>
    </div>
  );
}
