/* Removes network and storage APIs from the worker once Python has started. */

const BLOCKED_APIS = [
  "close",
  "fetch",
  "XMLHttpRequest",
  "WebSocket",
  "EventSource",
  "WebTransport",
  "indexedDB",
  "caches",
];
/** @type {Record<string, string>} */
const MIME_TYPES = { wasm: "application/wasm", mjs: "text/javascript" };

export function lockDownWorker() {
  for (const name of BLOCKED_APIS) Object.defineProperty(self, name, { value: undefined });
}

/** @type {(url: string) => Promise<any>} */
export const importFrom = (url) => import(url);

/**
 * Replace fetch() with one that serves the given files, and return a matching import function.
 * Used in the sandbox, which has no network access.
 *
 * @param {Record<string, ArrayBuffer>} files
 * @returns {(url: string) => Promise<any>}
 */
export function serveFromMemory(files) {
  /** @param {string} url */
  const getFileName = (url) => url.split("/").at(-1) ?? "";
  self.fetch = async (url) => {
    const name = getFileName(String(url));
    const type = MIME_TYPES[name.split(".").at(-1) ?? ""] ?? "application/octet-stream";
    return new Response(files[name], { headers: { "Content-Type": type } });
  };
  return (url) => {
    const text = new TextDecoder().decode(files[getFileName(url)]);
    return importFrom(`data:text/javascript,${encodeURIComponent(text)}`); // Blob URLs don't work here
  };
}
