/* The settings above the editor: the template, a custom property and the system to check. */

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { createId } from "#lab/shared/values.ts";
import { Select } from "#lab/ui/controls.tsx";
import { findFocused, NO_SCROLL } from "#lab/ui/hooks.ts";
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
      {example && <PropertyField model={model} />}
      {template.about && (
        <p class="cl-about">
          <Text>{template.about}</Text>
        </p>
      )}
    </div>
  );
}

/** The custom property, and the mistake that the last check found in it. */
function PropertyField({ model }: ModelProps) {
  const draft = model.draft.value;
  const checked = model.checked.value;
  const isCurrent = checked?.property === draft.property.value && !model.hasNewCode.value;
  const error = isCurrent && checked.is_in_property ? checked.why : undefined;
  const errorId = useMemo(createId, []);
  const field = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    const isWaiting = findFocused(field.current!.closest(".cl-task"));
    if (error && isWaiting) field.current!.scrollIntoView({ block: "nearest" });
  }, [checked]);
  function checkOnEnter(event: KeyboardEvent) {
    if (event.key !== "Enter") return;
    event.preventDefault();
    model.check();
  }
  return (
    <>
      <label>
        <Text>Custom property</Text>
        <input
          ref={field}
          type="text"
          spellcheck={false}
          autocapitalize="off"
          autocomplete="off"
          placeholder={model.payload.example}
          value={draft.property.value}
          aria-invalid={!!error}
          aria-describedby={error && errorId}
          onInput={(event) => draft.setProperty(readInput(event.currentTarget, event))}
          onKeyDown={checkOnEnter}
        />
      </label>
      {error && (
        <p id={errorId} class="cl-property-error">
          <Text>{error}</Text>
        </p>
      )}
    </>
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
