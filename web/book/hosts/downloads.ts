/*
 * Follows the downloads with which Python starts. Pyodide fetches its own files, reports no
 * progress, and waits forever if one of them is broken. So this wraps the worker's `fetch`, reads a
 * copy of each response, and hands over the response once all of it has arrived.
 *
 * Firefox and WebKit can take a broken connection for the end of a file, and WebKit then keeps that
 * part in its cache. Only the file's size gives this away.
 */

/** The size of each file in bytes, before any compression by the server, by its name. */
export type FileSizes = Record<string, number>;

interface Listeners {
  /** Called whenever data arrives, with the fraction of all the files that has arrived. */
  onProgress(fraction: number): void;
  onComplete(): void;
  onError(error: unknown): void;
}

const sum = (sizes: FileSizes) => Object.values(sizes).reduce((a, b) => a + b, 0);

/** Report on every `fetch` from now on, until the returned function is called. */
export function watchDownloads(sizes: FileSizes, { onProgress, onComplete, onError }: Listeners) {
  const originalFetch = fetch;
  const received: FileSizes = {};
  const unfinished = new Set(Object.keys(sizes));

  /** Return the response, or null if it turns out to have the wrong size. */
  async function receive(url: string, name: string, cache: RequestCache) {
    const response = await originalFetch(url, { cache });
    if (!response.ok) throw new Error(`${url}: ${response.status}`);
    const reader = response.clone().body!.getReader();
    received[name] = 0;
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      received[name] += chunk.value.length;
      onProgress(Math.min(sum(received) / sum(sizes), 1));
    }
    return received[name] === sizes[name] ? response : null;
  }

  async function download(url: string) {
    const name = url.split("/").at(-1)!;
    const response = (await receive(url, name, "default")) ?? (await receive(url, name, "reload"));
    if (!response) throw new Error(`${url}: expected ${sizes[name]} bytes, got ${received[name]}`);
    unfinished.delete(name);
    if (unfinished.size === 0) onComplete();
    return response;
  }

  // After an error, the promise stays pending. The page ends this worker.
  globalThis.fetch = (url) =>
    new Promise((resolve) => download(String(url)).then(resolve, onError));
  return () => {
    globalThis.fetch = originalFetch;
  };
}
