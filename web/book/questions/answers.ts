/* The reader's answers, which are kept in the browser. */

import { createStore, isRecord, keepValid } from "#lab/shared/store.ts";

/** In the quiz, an index past the last choice means "I don't know". */
export interface Answer {
  answer: number;
  correct: boolean;
}

const isAnswer = (x: unknown) =>
  isRecord(x) && Number.isInteger(x.answer) && typeof x.correct === "boolean";

/** Open a store of answers by question name. */
export const openAnswerStore = (name: string) =>
  createStore<Record<string, Answer>>("localStorage", name, (stored) =>
    keepValid(stored, isAnswer),
  );
