/*
 * The playground's menus: the system to check, and the time limit. Each template's draft keeps
 * those that the reader has changed, so that the same code gets the same verdict after a reload.
 */

import { computed, type ReadonlySignal } from "@preact/signals";
import type { openDraft } from "./drafts.ts";
import type { Setting, Template } from "./payload.ts";

export const TIME_LIMIT: Setting = {
  name: "seconds",
  label: "Time limit",
  choices: [5, 10, 20, 30],
  labels: ["5 seconds", "10 seconds", "20 seconds", "30 seconds"],
  default: 10,
};

export function createMenus(
  template: ReadonlySignal<Template>,
  draft: ReadonlySignal<ReturnType<typeof openDraft>>,
  budgets: Setting[] = [],
) {
  const getDefault = (setting: Setting) => template.value.system?.[setting.name] ?? setting.default;
  function get(setting: Setting) {
    const stored = draft.value.settings.value[setting.name];
    return setting.choices.includes(stored) ? stored : getDefault(setting);
  }
  function set(setting: Setting, value: Setting["default"]) {
    const settings = { ...draft.value.settings.value, [setting.name]: value };
    if (value === getDefault(setting)) delete settings[setting.name];
    draft.value.setSettings(settings);
  }
  const system = computed(() =>
    Object.fromEntries(budgets.map((setting) => [setting.name, get(setting)])),
  );
  return { get, set, system };
}
