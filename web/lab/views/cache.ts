/* Lets a view that is drawn on every animation frame skip the work that hasn't changed. */

/** Return a function that calls `update` only if its keys differ from those of the last call. */
export function createCache<Result = void>() {
  let last: { keys: unknown[]; result: Result } | undefined;
  return (keys: unknown[], update: () => Result) => {
    if (keys.length !== last?.keys.length || keys.some((key, i) => key !== last!.keys[i]))
      last = { keys, result: update() };
    return last.result;
  };
}
