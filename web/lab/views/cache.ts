/* Lets a view that is drawn on every animation frame skip the work that hasn't changed. */

/** Return a function that calls `update` only if its keys differ from those of the last call. */
export function createCache<Result = void>() {
  let last: { keys: unknown[]; result: Result } | undefined;
  return (keys: unknown[], update: () => Result) => {
    if (!last || !areIdentical(keys, last.keys)) last = { keys, result: update() };
    return last.result;
  };
}

const areIdentical = (a: unknown[], b: unknown[]) =>
  a.length === b.length && a.every((item, i) => item === b[i]);
