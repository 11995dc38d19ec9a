/* Helpers for numbers, optional values and errors. */

export const clamp = (x: number, low: number, high: number) => Math.max(low, Math.min(high, x));

/** Return how far x is from `start` to `end`, from 0 to 1. */
export function ramp(x: number, start: number, end: number) {
  if (x >= end) return 1;
  if (x <= start) return 0;
  return (x - start) / (end - start);
}

/** Map a time from 0 to 1 onto a motion from 0 to 1 that slows to a halt. */
export const easeOut = (time: number) => time * (2 - time);

/** Round to one decimal place. */
export const round = (x: number) => Math.round(x * 10) / 10;

/** Return false for null, undefined, false and "". Unlike a test for truth, this keeps 0. */
export const isPresent = <T>(x: T): x is Exclude<T, null | undefined | false | ""> =>
  x !== null && x !== undefined && x !== false && x !== "";

export const getErrorMessage = (error: unknown) =>
  error instanceof Error ? error.message : String(error);

/** Create an error that may not recur, such as a failed download. The reader can then try again. */
export const createRetryableError = (message: string) =>
  Object.assign(new Error(message), { again: true });

export const isRetryable = (error: unknown) => !!(error as { again?: boolean } | null)?.again;

/** Return false if the reader prefers reduced motion. */
export const isMotionAllowed = () => !matchMedia("(prefers-reduced-motion: reduce)").matches;

/** Return an ID that is unique on the page. Preact's `useId` repeats in every widget. */
export const createId = () => `cl-${crypto.getRandomValues(new Uint32Array(2)).join("-")}`;

/** Join the class names that are present. */
export const classes = (...names: (string | false | null | undefined)[]) =>
  names.filter(Boolean).join(" ");

/** Like `Map.groupBy`, which Safari 16 lacks. */
export function groupBy<Item, Key>(items: Item[], getKey: (item: Item) => Key) {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = getKey(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(item);
  }
  return groups;
}
