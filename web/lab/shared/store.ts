/* Widget state persisted in Web Storage. */

/**
 * Create a named store. Stored data is untrusted, so every read goes through `sanitize`. If
 * storage is unavailable, reads return the defaults and writes are ignored.
 */
export function createStore<T>(
  storage: "localStorage" | "sessionStorage",
  name: string,
  sanitize: (value: Record<string, any>) => T,
) {
  const key = `consensus-lab ${name}`;
  return {
    read(): T {
      let value: unknown = null;
      try {
        value = JSON.parse(window[storage].getItem(key) ?? "null");
      } catch {
        // Treat unreadable data as missing.
      }
      return sanitize(isRecord(value) ? value : {});
    },
    write(value: T) {
      try {
        window[storage].setItem(key, JSON.stringify(value));
      } catch {
        // Storage is disabled or full.
      }
    },
  };
}

/** Return the valid entries of a stored record. */
export function keepValid(stored: unknown, isValid: (value: any, key: string) => boolean) {
  const entries = Object.entries(isRecord(stored) ? stored : {});
  return Object.fromEntries(entries.filter(([key, value]) => isValid(value, key)));
}

export const isRecord = (x: unknown): x is Record<string, any> =>
  typeof x === "object" && x !== null && !Array.isArray(x);
