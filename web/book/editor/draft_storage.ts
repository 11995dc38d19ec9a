/*
 * Keeps the reader's drafts in localStorage, without ever losing code.
 *
 * A slot is one storage key, with its value in a signal. Several tabs may have the same slot open.
 * When two versions conflict, or one is about to be replaced, the loser becomes a backup, which
 * "Restore my code" brings back. drafts.ts builds the editor's operations on this.
 */

import { batch, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { createStore } from "#lab/shared/store.ts";
import { useEvent } from "#lab/ui/hooks.ts";
import type { Template } from "./payload.ts";
import { hasTyping, isSameVersion, parseBackups, parseVersion, type Version } from "./versions.ts";

/**
 * Announces a save within this tab, since the browser's "storage" event reaches only other tabs. In
 * a notebook, each widget has its own copy of this module and its slots, and so needs to be told.
 */
const SAVE_EVENT = "consensus-lab-draft";
/** Every keystroke saves a draft's backups too, and all drafts share about 5 MB. */
const MAX_BACKUPS = 50;

export type TemplateId = Pick<Template, "name">;

export interface Saved extends Version {
  /** Other versions. The last one is restored first. */
  backups: Version[];
  /** The code that the last Reset replaced, whose backup is never dropped. */
  beforeReset: string | null;
  /** The code that last passed the exercise. */
  passed: string | null;
}

const sanitize = (stored: Record<string, unknown>): Saved => ({
  ...parseVersion(stored),
  backups: parseBackups(stored),
  beforeReset: typeof stored.beforeReset === "string" ? stored.beforeReset : null,
  passed: typeof stored.passed === "string" ? stored.passed : null,
});

const isSame = (a: Saved, b: Saved) => JSON.stringify(a) === JSON.stringify(b);

/** Add `other`, which is about to be replaced, to the backups of `saved`. */
export const backUp = (saved: Saved, other: Saved) =>
  replaceBackups(saved, [...saved.backups, ...other.backups, parseVersion(other)]);

/** Give a draft some backups, without those that repeat another or are over the limit. */
export function replaceBackups(saved: Saved, all: Version[]): Saved {
  const isLastCopy = (version: Version, index: number) =>
    index === all.findLastIndex((copy) => isSameVersion(copy, version));
  const backups = all.filter(isLastCopy).filter(hasTyping);
  const kept = backups.findLast(({ text }) => text !== null && text === saved.beforeReset);
  // Drop from the middle, because both ends matter. The end has the newest backups. The front has
  // the reader's first version, or the code that `restore` in drafts.ts has just replaced.
  const middle = MAX_BACKUPS / 2;
  while (backups.length > MAX_BACKUPS)
    backups.splice(backups[middle] === kept ? middle + 1 : middle, 1);
  return { ...saved, backups };
}

export const announceSave = () => dispatchEvent(new Event(SAVE_EVENT));

/** One storage key, which other tabs may write too. */
function createSlot(key: string) {
  const store = createStore("localStorage", key, sanitize);
  let stored = store.read(); // what this tab last saw in storage
  const current = signal(stored);
  const isSaved = signal(true); // false if storage is full or disabled
  const confirmLeaving = (event: Event) => event.preventDefault();

  /** Return what is stored, if another tab has changed it. */
  function readChange() {
    const previous = stored;
    stored = store.read();
    return isSame(stored, previous) ? null : stored;
  }
  /** Save some changes, and back up whatever another tab has stored since the last `sync`. */
  function save(changes: Partial<Saved>) {
    const own = { ...current.peek(), ...changes };
    const other = readChange();
    current.value = other ? backUp(own, other) : own;
    store.write(current.peek());
    stored = store.read();
    isSaved.value = isSame(stored, current.peek());
    // While code is unsaved, have the browser ask before leaving the page. The toolbar's warning
    // isn't enough: it may be off the screen, or the editor may be showing another template.
    if (isSaved.peek()) removeEventListener("beforeunload", confirmLeaving);
    else addEventListener("beforeunload", confirmLeaving);
    announceSave();
  }
  /** Adopt another tab's changes. */
  function sync() {
    const other = readChange();
    if (!other) return;
    // Normally the other tab edited the text that this one saved, so its version can replace ours.
    // If ours was never saved, or storage now has nothing that was typed, keep ours as a backup.
    const isLost = !isSaved.peek() || (other.text === null && !other.property);
    current.value = isLost ? backUp(other, current.peek()) : other;
  }
  return { key, current, isSaved, save, sync };
}

/** Slots last as long as the page, so a draft that can't be saved outlives its editor. */
const slots = new Map<string, ReturnType<typeof createSlot>>();

/**
 * Return the slot for a template of the exercise, listing or playground called `name`. The first
 * template, which is an exercise's only one, has the empty name.
 */
export function openSlot(name: string, template: TemplateId) {
  const key = `exercise ${name} ${template.name}`.trim();
  if (!slots.has(key)) slots.set(key, createSlot(key));
  return slots.get(key)!;
}

/** Counts the times that another tab or widget may have changed a draft or a notebook's answer. */
export const syncCount = signal(0);

function syncDrafts() {
  batch(() => {
    slots.forEach((slot) => slot.sync());
    syncCount.value++;
  });
}

/** Keep the drafts up to date with other tabs and widgets. */
export function useDraftSync() {
  useLayoutEffect(syncDrafts, []);
  useEvent(window, "storage", syncDrafts);
  useEvent(window, SAVE_EVENT, syncDrafts);
  useEvent(window, "pageshow", syncDrafts); // A page in the back/forward cache misses events.
}
