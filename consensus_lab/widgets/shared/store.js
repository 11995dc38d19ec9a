/* Widget state persisted in Web Storage. */

/**
 * Create a named store. Stored data is untrusted, so every read goes through `sanitize`. If
 * storage is unavailable, reads return the defaults and writes are ignored.
 *
 * @template T
 * @param {"localStorage" | "sessionStorage"} storage
 * @param {string} name
 * @param {(value: Record<string, any>) => T} sanitize
 */
export function createStore(storage, name, sanitize) {
  const key = `consensus-lab ${name}`;
  return {
    /** @returns {T} */
    read() {
      /** @type {unknown} */
      let value = null;
      try {
        value = JSON.parse(window[storage].getItem(key) ?? "null");
      } catch {
        // Treat unreadable data as missing.
      }
      return sanitize(isRecord(value) ? value : {});
    },
    /** @param {T} value */
    write(value) {
      try {
        window[storage].setItem(key, JSON.stringify(value));
      } catch {
        // Storage is disabled or full.
      }
    },
  };
}

/** @returns {x is Record<string, any>} */
export const isRecord = (/** @type {unknown} */ x) =>
  typeof x === "object" && x !== null && !Array.isArray(x);
