/* The reader's answers and reading progress, stored only in the browser. */

import { createStore, isRecord } from "#widgets/shared/store.js";

const MS_PER_DAY = 86_400_000;
// Days until a correct answer is reviewed, by confidence. Doubles with each correct answer.
const REVIEW_INTERVALS = [1, 3, 7];
export const today = () => Math.floor(Date.now() / MS_PER_DAY);

/** @returns {x is Answer} */
const isAnswer = (/** @type {any} */ x) =>
  isRecord(x) &&
  Number.isInteger(x.said) &&
  [0, 1, 2].includes(x.sure) &&
  typeof x.right === "boolean" &&
  (x.wrong === null || typeof x.wrong === "string") &&
  Number.isInteger(x.day) &&
  Number.isInteger(x.times);
const isDay = (/** @type {unknown} */ x) => Number.isInteger(x);

/** @type {(record: unknown, isValid: (x: any) => boolean) => Record<string, any>} */
export const filterValues = (record, isValid) =>
  Object.fromEntries(Object.entries(isRecord(record) ? record : {}).filter(([, x]) => isValid(x)));

/** @param {Record<string, any>} stored @returns {Progress} */
export const sanitizeProgress = ({ answers, read }) => ({
  answers: filterValues(answers, isAnswer),
  read: filterValues(read, isDay),
});
export const progress = createStore("localStorage", "progress", sanitizeProgress);

/** @returns {x is QuizAnswer} */
const isQuizAnswer = (/** @type {any} */ x) =>
  isRecord(x) && Number.isInteger(x.said) && typeof x.right === "boolean";

/**
 * Open the store that holds a quiz's answers.
 * @param {string} name
 */
export const openQuizStore = (name) =>
  createStore("localStorage", name, ({ answers }) => ({
    answers: /** @type {Record<string, QuizAnswer>} */ (filterValues(answers, isQuizAnswer)),
  }));

/** @type {(name: string) => Answer | null} */
export const readAnswer = (name) => progress.read().answers[name] ?? null;

/**
 * Save an answer and return it with its date and streak. The store is reread because other widgets
 * on the page also write to it.
 * @param {string} name
 * @param {Omit<Answer, "day" | "times">} response
 */
export function saveAnswer(name, response) {
  const current = progress.read();
  const streak = response.right ? (current.answers[name]?.times ?? 0) + 1 : 0;
  const answer = { ...response, times: streak, day: today() };
  progress.write({ ...current, answers: { ...current.answers, [name]: answer } });
  return answer;
}
/** @param {string} name */
export function deleteAnswer(name) {
  const current = progress.read();
  delete current.answers[name];
  progress.write(current);
}
/** @param {string} page */
export function markRead(page) {
  const current = progress.read();
  progress.write({ ...current, read: { ...current.read, [page]: today() } });
}

/* Return the misconceptions behind the reader's wrong answers. */
export const getHeldMisconceptions = () =>
  new Set(Object.values(progress.read().answers).map(({ wrong }) => wrong));

/**
 * Select questions for spaced repetition: wrong answers first, then those that are due, then new
 * ones.
 * @template {{ name: string }} Q
 * @param {Q[]} questions
 * @param {number} limit
 * @param {Record<string, Answer>} answers
 * @param {number} day
 */
export function selectForReview(questions, limit, answers, day) {
  /** @param {Q} question */
  const daysUntilDue = ({ name }) => {
    const answer = answers[name];
    if (!answer) return 0.5; // Sorts between due and not yet due.
    return (
      answer.day +
      (answer.right ? REVIEW_INTERVALS[answer.sure] * 2 ** (answer.times - 1) : -99) -
      day
    );
  };
  return questions
    .map((question, i) => ({ question, daysUntilDue: daysUntilDue(question), i }))
    .sort((a, b) => a.daysUntilDue - b.daysUntilDue || a.i - b.i)
    .slice(0, limit)
    .map(({ question }) => question);
}
