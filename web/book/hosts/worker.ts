/*
 * The Pyodide worker. The first message holds the URLs of Pyodide and the package; later ones are
 * requests. It keeps its own reference to postMessage in case user code replaces the global.
 *
 * Python starts from a memory snapshot with the package already imported
 * (web/scripts/pyodide_snapshot.mjs), and falls back to a cold start, as it does in WebKitGTK. The snapshot
 * excludes the file system and includes the RNG state, so we still unpack the wheel and reseed.
 */

import { getErrorMessage } from "#lab/shared/values.ts";

export type RuntimeUrls = { pyodide: string; wheel: string; memory: string };
export type WorkerRequest = { id: number; text: string; source: string };
export type WorkerReply =
  | { progress: string }
  | { ready: true }
  | { failed: string }
  | { id: number; text: string }
  | { id: number; crashed: string };

// `runPython` returns the value of the last expression, which is the request handler.
const BOOTSTRAP = `
import importlib, random
importlib.invalidate_caches()
random.seed()
from consensus_book.worker import handle_request_json
handle_request_json`;

/**
 * The worker shares its origin with the reader's drafts and JupyterLite notebooks. These globals
 * lead to that origin's storage, to its other tabs, or to a new worker that has them all again.
 */
const SHARED_WITH_ORIGIN = [
  "BroadcastChannel",
  "Notification",
  "SharedWorker",
  "Worker",
  "caches",
  "indexedDB",
  "navigator",
  "webkitRequestFileSystem",
  "webkitRequestFileSystemSync",
  "webkitResolveLocalFileSystemSyncURL",
  "webkitResolveLocalFileSystemURL",
];

const post: (reply: WorkerReply) => void = postMessage.bind(self);

let handlerPromise: Promise<(text: string, source: string) => unknown> | undefined;

/** Delete the globals that pasted code could use to plant something that outlives this worker. */
function isolate() {
  // Browsers keep adding storage APIs to navigator, so replace it with a plain object that has only
  // the fields with which Pyodide identifies the browser.
  const { userAgent, platform, maxTouchPoints, language } = navigator;
  // Some of these globals are defined on a prototype of `self`, so go up the whole chain.
  for (let scope: any = self; scope; scope = Object.getPrototypeOf(scope))
    for (const name of SHARED_WITH_ORIGIN) delete scope[name];
  Object.assign(self, { navigator: { userAgent, platform, maxTouchPoints, language } });
}

async function load({ pyodide, wheel, memory }: RuntimeUrls) {
  post({ progress: "Loading Python" });
  // Start both downloads at once. A failure is handled where each is awaited. Until then, the empty
  // `catch` keeps the browser from reporting an unhandled rejection.
  const wheelBytes = fetchBytes(wheel);
  const snapshot = fetchSnapshot(memory);
  for (const download of [wheelBytes, snapshot]) download.catch(() => {});
  const { loadPyodide } = await import(`${pyodide}pyodide.mjs`);
  const options = { indexURL: pyodide };
  const { runPython, unpackArchive } = await loadPyodide({
    ...options,
    _loadSnapshot: snapshot,
  }).catch(() => loadPyodide(options));
  post({ progress: "Starting Python" });
  unpackArchive(await wheelBytes, "wheel"); // zipimport would compile each module twice
  return runPython(BOOTSTRAP);
}

async function fetchSnapshot(url: string) {
  const bytes = new Blob([await fetchBytes(url)]).stream();
  return new Response(bytes.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}

async function fetchBytes(url: string) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response.arrayBuffer();
}

async function start(urls: RuntimeUrls) {
  handlerPromise = load(urls);
  try {
    await handlerPromise;
    post({ ready: true });
  } catch (error) {
    post({ failed: `Python failed to start: ${getErrorMessage(error)}` });
  }
}

async function handleRequest({ id, text, source }: WorkerRequest) {
  const handler = await handlerPromise?.catch(() => null);
  if (!handler) return; // start() has reported the failure
  try {
    post({ id, text: String(handler(text, source)) });
  } catch (error) {
    post({ id, crashed: `Python crashed: ${getErrorMessage(error)}` });
  }
}

isolate();
addEventListener("message", ({ data }) => {
  if (data.pyodide) start(data);
  else handleRequest(data);
});
