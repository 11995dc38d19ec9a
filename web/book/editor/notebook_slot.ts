/*
 * A slot in a notebook: the notebook's answer, laid over the browser's draft (draft_storage.ts).
 *
 * It shows a recovered edit, or else the notebook's answer, or else the browser's draft. The
 * versions that it doesn't show are backups. An edit goes to both the notebook and the browser.
 */

import { batch, computed } from "@preact/signals";
import type { Notebook } from "#lab/ui/services.ts";
import {
  announceSave,
  backUp,
  openSlot,
  type Saved,
  syncCount,
  type TemplateId,
} from "./draft_storage.ts";
import { type Answer, openAnswers } from "./notebook_answers.ts";
import { isSameVersion, parseVersion } from "./versions.ts";

/** Where the code on screen is from. "both" is the notebook's, while the browser's draft differs. */
export type Origin = "notebook" | "both" | "recovered" | "browser";

/** Return whether an editor can keep its code in a notebook. */
export const canStoreIn = (notebook?: Notebook): notebook is Notebook =>
  !!notebook && !openAnswers(notebook, announceSave).isLocked();

const toVersion = (answer?: Answer) => parseVersion({ ...answer, text: answer?.code });

export function openNotebookSlot(notebook: Notebook, name: string, template: TemplateId) {
  const answers = openAnswers(notebook, announceSave);
  const browser = openSlot(name, template);
  const answerName = `${name} ${template.name}`.trim();
  const versions = computed(() => {
    void syncCount.value; // The answers aren't signals, since other widgets change them too.
    return {
      stored: answers.getStored(answerName),
      recovered: answers.getRecovered(answerName),
      hasFailedToSave: answers.hasFailedToSave(answerName),
    };
  });
  const current = computed((): Saved => {
    const { stored, recovered } = versions.value;
    const draft = browser.current.value;
    const answer = recovered ?? stored;
    if (!answer) return draft;
    let shown = { ...draft, ...toVersion(answer) };
    for (const hidden of [parseVersion(draft), toVersion(stored)])
      if (!isSameVersion(hidden, shown)) shown = backUp(shown, { ...shown, ...hidden });
    return shown;
  });
  const origin = computed((): Origin => {
    const { stored, recovered } = versions.value;
    if (recovered) return "recovered";
    if (!stored) return "browser";
    const { text } = browser.current.value;
    return text === null || text === stored.code ? "notebook" : "both";
  });

  /** Put some code in the notebook, with the property and the settings that are on screen. */
  function store(code: string | null, { property, settings } = current.peek()) {
    answers.store(answerName, { code: code ?? undefined, property, settings });
  }
  function save(changes: Partial<Saved>) {
    const changed = { ...current.peek(), ...changes };
    const isEdit = ["text", "property", "settings"].some((field) => field in changes);
    batch(() => {
      browser.save(isEdit ? changed : changes); // The browser's draft may be another version.
      if (isEdit) store(changed.text, changed);
    });
  }
  // The notebook has the code, even if the browser can't save it.
  const isSaved = computed(() => !versions.value.hasFailedToSave);
  return { key: browser.key, current, isSaved, save, origin, store };
}
