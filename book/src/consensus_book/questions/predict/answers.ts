/* The reader's answers, which are kept in the browser. */

import { createStore, isRecord } from "#widgets/shared/store.ts";

/** In the quiz, an index past the last choice means "I don't know". */
export interface Answer {
  answer: number;
  correct: boolean;
}

const isAnswer = (x: unknown) =>
  isRecord(x) && Number.isInteger(x.answer) && typeof x.correct === "boolean";

const keepAnswers = (stored: Record<string, any>): Record<string, Answer> =>
  Object.fromEntries(Object.entries(stored).filter(([, x]) => isAnswer(x)));

/** Open a store of answers by question name. */
export const openAnswerStore = (name: string) => createStore("localStorage", name, keepAnswers);
