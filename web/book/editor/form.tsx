/* The settings above the editor: the template, a custom property and the system to check. */

import { useLayoutEffect, useRef } from "preact/hooks";
import { Select } from "#lab/ui/controls.tsx";
import { NO_SCROLL } from "#lab/ui/hooks.ts";
import { Text } from "#lab/ui/text.tsx";
import { isEdited } from "./drafts.ts";
import type { ModelProps } from "./model.ts";
import type { Setting } from "./payload.ts";
import { TIME_LIMIT } from "./settings.ts";
import { readInput } from "./spaces.ts";

/** The menu of templates or suggested edits, and the playground's custom property. */
export function TemplateForm({ model }: ModelProps) {
  const { name, templates, original, example } = model.payload;
  const template = model.template.value;
  const draft = model.draft.value;
  const menu = useRef<HTMLSelectElement>(null);
  useLayoutEffect(() => {
    if (original) menu.current!.focus(NO_SCROLL); // A listing's dialog has just opened.
  }, []);
  return (
    <div class="cl-settings">
      <label>
        <Text>Start from</Text>
        <Select
          ref={menu}
          choices={templates}
          format={(option) =>
            `${option.title}${isEdited(name, option, model.notebook) ? " (edited)" : ""}`
          }
          value={template}
          onChange={model.choose}
        />
      </label>
      {example && (
        <label>
          <Text>Custom property</Text>
          <input
            type="text"
            spellcheck={false}
            autocapitalize="off"
            autocomplete="off"
            placeholder={example}
            value={draft.property.value}
            onInput={(event) => draft.setProperty(readInput(event.currentTarget, event))}
            onKeyDown={(event) => {
              if (event.key !== "Enter") return;
              event.preventDefault();
              model.check();
            }}
          />
        </label>
      )}
      {template.about && (
        <p class="cl-about">
          <Text>{template.about}</Text>
        </p>
      )}
    </div>
  );
}

/** The playground's menus for the system and the time limit. */
export function SystemForm({ model }: ModelProps) {
  const { menus } = model;
  // Only a check can tell whether code defines a system, so an edit enables the menus again. The
  // note stays until the next check, so that the editor doesn't move while the reader types.
  const hadOwnSystem = !!model.checked.value?.has_own_system;
  const hasOwnSystem = hadOwnSystem && !model.hasNewCode.value;
  const renderMenu = (setting: Setting, isDisabled: boolean) => (
    <label>
      <Text>{setting.label}</Text>
      <Select
        choices={setting.choices}
        format={(_, i) => setting.labels[i]}
        value={menus.get(setting)}
        disabled={isDisabled}
        onChange={(value) => menus.set(setting, value)}
      />
    </label>
  );
  return (
    <div class="cl-settings" role="group" aria-label="The system">
      {model.payload.budgets!.map((setting) => renderMenu(setting, hasOwnSystem))}
      {renderMenu(TIME_LIMIT, false)}
      {hadOwnSystem && (
        <p class="cl-own-system">
          <Text>
            While your code defines <code translate={false}>system</code>, the menus for nodes and
            faults don’t apply. Change it there, or remove it to use them.
          </Text>
        </p>
      )}
    </div>
  );
}
