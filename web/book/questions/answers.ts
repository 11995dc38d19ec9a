/* The reader's answers, which are kept in the browser and shared by its tabs. */

import { useMemo, useRef, useState } from "preact/hooks";
import { createStore, isRecord, keepValid } from "#lab/shared/store.ts";
import { useEvent } from "#lab/ui/hooks.ts";

/** In the quiz, an index past the last choice means "I don't know". */
export interface Answer {
  answer: number;
  correct: boolean;
}

const isAnswer = (x: unknown) =>
  isRecord(x) && Number.isInteger(x.answer) && typeof x.correct === "boolean";

/** By the question's name. */
export type Answers = Record<string, Answer>;

const openStore = (name: string) =>
  createStore<Answers>("localStorage", name, (stored) => keepValid(stored, isAnswer));

/**
 * Return the answers in a store, and the functions that change them. If another tab changes the
 * answer to one of the questions in `names`, this one follows, and calls `onSync`.
 */
export function useAnswers(
  storeName: string,
  names: string[],
  onSync?: (answers: Answers) => void,
) {
  const store = useMemo(() => openStore(storeName), []);
  const [answers, setAnswers] = useState(store.read);
  const seen = useRef(answers); // in storage, which lacks some answers if it is full or disabled

  /** Show what other tabs have stored, and return whether that is anything new. */
  function sync() {
    const stored = store.read();
    const hasChanged = names.some((name) => stored[name]?.answer !== seen.current[name]?.answer);
    seen.current = stored;
    if (hasChanged) {
      setAnswers(stored);
      onSync?.(stored);
    }
    return hasChanged;
  }
  useEvent(window, "storage", sync);
  useEvent(window, "pageshow", sync); // A page in the back/forward cache misses events.

  function update(change: (old: Answers) => Answers) {
    store.write(change(store.read()));
    seen.current = store.read();
    setAnswers(change);
  }
  return {
    answers,
    /** Store an answer, unless this tab is out of date and would replace one. */
    save(name: string, answer: Answer) {
      if (sync() && name in seen.current) return;
      update((old) => ({ ...old, [name]: answer }));
    },
    remove: (name: string) => update(({ [name]: _removed, ...others }) => others),
    clear: () => update(() => ({})),
  };
}
