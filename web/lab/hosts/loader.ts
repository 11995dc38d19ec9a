/* Loads bundles as classic scripts, which unlike modules also work on file:// pages. */

import { createRetryableError } from "../shared/values.ts";

/** The exports of the bundles that have run, by name. */
declare const consensusLab: Record<string, unknown>;

const PROBE_TIMEOUT_MS = 10_000;
const STALE = "The book has been updated since you opened this page. Reload the page to continue.";

/** Return a function that resolves to a bundle's exports, and fetches the bundle if necessary. */
export function createLoader(getUrl: (name: string) => string) {
  const pending = new Map<string, Promise<unknown>>();

  async function fetchBundle(name: string) {
    const script = document.createElement("script");
    script.src = getUrl(name);
    script.dataset.name = name; // A file that is named by its digest can't contain its name.
    await new Promise((resolve) => {
      script.onload = resolve;
      script.onerror = resolve;
      document.head.append(script);
    });
    script.remove();
    if (!consensusLab[name]) throw await explainFailure("Part of this page", script.src);
    return consensusLab[name];
  }
  return async (name: string): Promise<any> => {
    if (consensusLab[name]) return consensusLab[name];
    if (!pending.has(name)) pending.set(name, fetchBundle(name));
    return pending.get(name)!.finally(() => pending.delete(name));
  };
}

/**
 * Return the error to show the reader when a file failed to load. File names contain a digest, so
 * one that the server no longer has belongs to an earlier deployment, and retrying can't help.
 */
export async function explainFailure(subject: string, url: string) {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS); // A dead connection may never answer.
  const response = await fetch(url, { method: "HEAD", cache: "no-store", signal }).catch(
    () => null,
  );
  if (response?.status === 404) return new Error(STALE);
  const message = `${subject} could not be loaded. Check your connection and try again.`;
  return createRetryableError(message);
}
