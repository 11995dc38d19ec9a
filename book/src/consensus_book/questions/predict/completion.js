/* Computes how much of each page the reader has completed. */

import { pluralize } from "#widgets/shared/text.js";
import { openQuizStore, progress } from "./progress.js";

export const KEY_PREFIX = "consensus-lab ";
const PROGRESS_KEYS = /^consensus-lab (progress|passed |pretest|posttest)/; // Keys that affect completion.

/* Return the book's localStorage entries, or {} if storage is unavailable. */
export function readRecords() {
  try {
    return Object.fromEntries(
      Object.entries(localStorage).filter(([key]) => key.startsWith(KEY_PREFIX)),
    );
  } catch {
    return {};
  }
}

/**
 * Return the completed fraction of a page and a text summary.
 * @param {Chapter} chapter
 */
export function getCompletion({ page, questions, exercises, challenges, test, ends }) {
  const { answers, read } = progress.read();
  const records = readRecords();
  const answered = questions.filter((name) => name in answers);
  const correctCount = answered.filter((name) => answers[name].right).length;
  /** @param {string[]} names */
  const countPassed = (names) =>
    names.filter((name) => records[`${KEY_PREFIX}passed ${name}`]).length;
  const isRead = page in read;
  const quizAnswers = test.length ? openQuizStore(page).read().answers : {};
  const quizAnswered = test.filter((name) => name in quizAnswers);
  const score = quizAnswered.filter((name) => quizAnswers[name].right).length;
  const parts = [
    isRead && "read",
    answered.length && `${answered.length} of ${questions.length} predicted, ${correctCount} right`,
    questions.length && !answered.length && pluralize(questions.length, "prediction"),
    exercises.length &&
      `${countPassed(exercises)} of ${pluralize(exercises.length, "exercise")} passed`,
    challenges.length &&
      `${countPassed(challenges)} of ${pluralize(challenges.length, "challenge")} passed`,
    quizAnswered.length < test.length && `${quizAnswered.length} of ${test.length} answered`,
    test.length && quizAnswered.length === test.length && `${score} of ${test.length} right`,
  ];
  const done =
    answered.length +
    countPassed(exercises) +
    countPassed(challenges) +
    quizAnswered.length +
    Number(isRead);
  const total =
    questions.length + exercises.length + challenges.length + test.length + Number(ends);
  return { fraction: done / total, summary: parts.filter(Boolean).join(", ") };
}

/**
 * Call `draw` now and whenever progress changes in any tab. Return an unsubscribe function.
 * @param {() => void} draw
 */
export function watchProgress(draw) {
  /** @param {Event & { key?: string | null }} event */
  const onChange = ({ key }) => {
    if (!key || PROGRESS_KEYS.test(key)) draw();
  };
  window.addEventListener("storage", onChange);
  window.addEventListener("pageshow", onChange); // The page may come from the back/forward cache.
  draw();
  return () => {
    window.removeEventListener("storage", onChange);
    window.removeEventListener("pageshow", onChange);
  };
}
