import { isRecord } from "#widgets/shared/store.js";
import { VERDICTS } from "./components.js";

/**
 * Create a function that drops invalid or outdated entries from the saved state.
 * @param {Map<string, Draft>} draftsByName
 * @param {string[]} steps
 */
export function createSanitizer(draftsByName, steps) {
  return function sanitize(/** @type {any} */ { at, reached, answers, tried }) {
    /** @type {(x: any, max: number) => number} */
    const toIndex = (x, max) => (Number.isInteger(x) && x >= 0 && x <= max ? x : 0);
    const furthest = toIndex(reached, steps.length - 1);
    /** @param {unknown} record @param {(value: any) => boolean} isValid */
    const filterEntries = (record, isValid) =>
      Object.fromEntries(
        Object.entries(isRecord(record) ? record : {}).filter(
          ([name, value]) => draftsByName.has(name) && isValid(value),
        ),
      );
    /** @param {unknown} value */
    const isDraftList = (value) =>
      Array.isArray(value) && value.every((name) => draftsByName.has(name));
    return {
      at: toIndex(at, furthest),
      reached: furthest,
      answers: filterEntries(answers, (value) => Object.hasOwn(VERDICTS, value)),
      tried: filterEntries(tried, isDraftList),
    };
  };
}
