/*
 * The reader's drafts, in localStorage. Each exercise, template and suggested edit has its own, so
 * looking at one never changes another.
 */

import { computed, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { createStore } from "#lab/shared/store.ts";
import { useEvent } from "#lab/ui/hooks.ts";
import type { Template } from "./payload.ts";

/** In a notebook, each widget has its own copy of this module, so they stay in sync as tabs do. */
const SAVE_EVENT = "consensus-lab-draft";
/** Every keystroke saves a draft's backups too, and all drafts share about 5 MB. */
const MAX_BACKUPS = 50;

type TemplateId = Pick<Template, "name" | "title">;

interface Saved {
  /** Null if the reader hasn't changed the code. */
  text: string | null;
  property: string;
  /** Other versions. The last one is restored first. */
  backups: string[];
  /** The code that last passed the exercise. */
  passed: string | null;
}

const sanitize = ({ text, property, backups, passed }: Record<string, unknown>): Saved => ({
  text: typeof text === "string" ? text : null,
  property: typeof property === "string" ? property : "",
  backups: Array.isArray(backups) ? backups.filter((code) => typeof code === "string") : [],
  passed: typeof passed === "string" ? passed : null,
});

const openStore = (key: string) => createStore("localStorage", key, sanitize);
const isSame = (a: Saved, b: Saved) => JSON.stringify(a) === JSON.stringify(b);

/** Add the code of `other`, which is about to be replaced, to the backups of `saved`. */
function backUp(saved: Saved, other: Saved): Saved {
  const all = [...saved.backups, ...other.backups, other.text ?? ""];
  const backups = all.filter((code, index) => code && index === all.lastIndexOf(code));
  // The front holds the first version, or the code that a restore set aside, so drop from the middle.
  backups.splice(MAX_BACKUPS / 2, backups.length - MAX_BACKUPS);
  return { ...saved, backups };
}

/** One storage key, which other tabs may write too. */
function createSlot(key: string) {
  const store = openStore(key);
  let stored = store.read();
  const current = signal(stored);
  const isSaved = signal(true);
  const confirmLeaving = (event: Event) => event.preventDefault();

  /** Return what is stored, if another tab has changed it. */
  function readChange() {
    const previous = stored;
    stored = store.read();
    return isSame(stored, previous) ? null : stored;
  }
  /** Save some changes, and back up whatever another tab has stored since the last `sync`. */
  function save(changes: Partial<Saved>) {
    const [own, other] = [{ ...current.peek(), ...changes }, readChange()];
    current.value = other ? backUp(own, other) : own;
    store.write(current.peek());
    stored = store.read();
    isSaved.value = isSame(stored, current.peek());
    // The editor's own warning may be off the screen, or belong to another template.
    if (isSaved.peek()) removeEventListener("beforeunload", confirmLeaving);
    else addEventListener("beforeunload", confirmLeaving);
    dispatchEvent(new Event(SAVE_EVENT));
  }
  /** Adopt another tab's changes. */
  function sync() {
    const other = readChange();
    if (!other) return;
    // The other tab started from our text, unless we never saved it or storage was cleared.
    const isLost = !isSaved.peek() || other.text === null;
    current.value = isLost ? backUp(other, current.peek()) : other;
  }
  return { key, current, isSaved, save, sync };
}

/** Slots last as long as the page, so a draft that can't be saved outlives its editor. */
const slots = new Map<string, ReturnType<typeof createSlot>>();

function openSlot(name: string, template: TemplateId) {
  const key = `exercise ${name} ${template.name}`.trim();
  if (!slots.has(key)) {
    // Earlier editions kept the draft of a suggested edit under its question.
    if (template.title) moveDraft(`exercise ${name} ${template.title}`, key);
    slots.set(key, createSlot(key));
  }
  return slots.get(key)!;
}

/** Move a stored draft to a key that has none. The original stays if the copy can't be saved. */
function moveDraft(from: string, to: string) {
  const [source, target, empty] = [openStore(from), openStore(to), sanitize({})];
  const draft = source.read();
  if (isSame(draft, empty) || !isSame(target.read(), empty)) return;
  target.write(draft);
  if (isSame(target.read(), draft)) source.write(empty);
}

/** Turn the draft of a template that is no longer offered into backups of the first template. */
export function rescueDraft(name: string, retired: string) {
  const source = openStore(`exercise ${name} ${retired}`);
  const draft = source.read();
  if (draft.text === null && !draft.backups.length) return;
  const target = openSlot(name, { name: "" });
  target.save(backUp(target.current.peek(), draft));
  if (target.isSaved.peek()) source.write(sanitize({}));
}

const syncDrafts = () => slots.forEach((slot) => slot.sync());

/** Keep the drafts up to date with other tabs and widgets. */
export function useDraftSync() {
  useLayoutEffect(syncDrafts, []);
  useEvent(window, "storage", syncDrafts);
  useEvent(window, SAVE_EVENT, syncDrafts);
  useEvent(window, "pageshow", syncDrafts); // A page in the back/forward cache misses events.
}

/** Return whether the reader has changed a template. A component that calls this stays up to date. */
export const isEdited = (name: string, template: TemplateId) =>
  openSlot(name, template).current.value.text !== null;

/** Return whether a template's draft would survive a reload. This stays up to date too. */
export const isStored = (name: string, template: TemplateId) =>
  openSlot(name, template).isSaved.value;

/** Return the code of the first of some exercises that the reader has changed. This stays up to date too. */
export function findDraft(names: string[]) {
  for (const exercise of names) {
    const code = openSlot(exercise, { name: "" }).current.value.text;
    if (code !== null) return { exercise, code };
  }
}

export type Draft = ReturnType<typeof openDraft>;

/** Open a template's draft. It starts from the first exercise in `follows` that has been edited. */
export function openDraft(name: string, template: Template, follows: string[] = []) {
  const { key, current, isSaved, save } = openSlot(name, template);
  const earlier = follows.map((step) => openSlot(step, { name: "" }).current);
  const starter = computed(
    () => earlier.find(({ value }) => value.text !== null)?.value.text ?? template.code,
  );
  const text = computed(() => current.value.text ?? starter.value);
  const listOthers = () => current.value.backups.filter((code) => code !== text.value);
  const toSaved = (code: string) => (code === starter.value ? null : code);
  return {
    key,
    starter,
    text,
    property: computed(() => current.value.property),
    isSaved,
    hasPassed: computed(() => current.value.passed === text.value),
    /** Remember the verdict on some code, which the reader may have edited since. */
    recordCheck(code: string, hasPassed: boolean) {
      if (hasPassed) save({ passed: code });
      else if (code === current.value.passed) save({ passed: null });
    },
    canReset: computed(() => text.value !== starter.value),
    canRestore: computed(() => listOthers().length > 0),
    /**
     * Save an edit that deleted or overwrote `removed` characters. If that was most of the code,
     * and more than one keystroke's worth, keep a backup: the undo history ends with the page.
     */
    edit(code: string, removed: number) {
      if (code === text.value) return;
      const edited = { ...current.value, text: toSaved(code) };
      save(removed > Math.max(text.value.length / 2, 1) ? backUp(edited, current.value) : edited);
    },
    setProperty: (property: string) => save({ property }),
    reset: () => save(backUp({ ...current.value, text: null }, current.value)),
    /** Bring back the newest backup. The current code goes last in line to be restored. */
    restore() {
      const [others, own] = [listOthers(), current.value.text];
      const newest = others.pop() ?? text.value;
      save({ text: toSaved(newest), backups: own === null ? others : [own, ...others] });
    },
  };
}
