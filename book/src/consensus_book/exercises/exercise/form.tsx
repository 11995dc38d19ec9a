/* The settings above the editor: the template, a custom property and the system to check. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { Select } from "#widgets/ui/controls.tsx";
import { NO_SCROLL } from "#widgets/ui/hooks.ts";
import { type Draft, isEdited } from "./drafts.ts";
import type { Budget, ExercisePayload, Template } from "./payload.ts";
import { readInput } from "./spaces.ts";

const TIME_LIMITS = [5, 10, 20, 30]; // seconds

export interface Settings {
  system: Record<string, unknown>;
  seconds: number;
}

export const getDefaultSettings = ({ budgets }: ExercisePayload, template: Template): Settings => ({
  system: {
    ...Object.fromEntries(budgets?.map((budget) => [budget.name, budget.default]) ?? []),
    ...template.system,
  },
  seconds: budgets ? 10 : 30, // A correct solution must pass on slow machines too.
});

interface TemplateFormProps {
  payload: ExercisePayload;
  template: Template;
  draft: Draft;
  onChoose(template: Template): void;
  onSubmit(): void;
}

export function TemplateForm({ payload, template, draft, onChoose, onSubmit }: TemplateFormProps) {
  const { name, templates, original, example } = payload;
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
          format={(option) => `${option.title}${isEdited(name, option.name) ? " (edited)" : ""}`}
          value={template}
          onChange={onChoose}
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
            onKeyDown={(event) => event.key === "Enter" && onSubmit()}
          />
        </label>
      )}
      {template.about && <p class="cl-about">{template.about}</p>}
    </div>
  );
}

interface SystemFormProps {
  budgets: Budget[];
  settings: Settings;
  onChange(settings: Settings): void;
}

export function SystemForm({ budgets, settings, onChange }: SystemFormProps) {
  const { system, seconds } = settings;
  return (
    <div class="cl-settings" role="group" aria-label="The system">
      {budgets.map((budget) => (
        <label>
          <span>{budget.label}</span>
          <Select
            choices={budget.choices}
            format={(_, i) => budget.labels[i]}
            value={system[budget.name]}
            onChange={(value) => onChange({ seconds, system: { ...system, [budget.name]: value } })}
          />
        </label>
      ))}
      <label>
        <span>Time limit</span>
        <Select
          choices={TIME_LIMITS}
          format={(limit) => `${limit} seconds`}
          value={seconds}
          onChange={(seconds) => onChange({ system, seconds })}
        />
      </label>
    </div>
  );
}
