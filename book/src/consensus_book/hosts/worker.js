/*
 * The Pyodide worker. The first message holds the URLs of Pyodide and the package; later ones are
 * requests. It keeps its own reference to postMessage in case user code replaces the global.
 *
 * Python starts from a memory snapshot with the package already imported
 * (tools/pyodide_snapshot.mjs), and falls back to a cold start. The snapshot excludes the file
 * system and includes the RNG state, so we still unpack the wheel and reseed.
 */

import { getErrorMessage } from "#widgets/shared/values.js";

/** @typedef {{ pyodide: string, wheel: string, memory: string }} WorkerConfig */
/** @typedef {{ id: number, text: string, source: string }} PendingRequest */

const BOOTSTRAP = `
import importlib, random
importlib.invalidate_caches()
random.seed()
from consensus_book.handlers import handle_request_json
handle_request_json`;

const post = postMessage.bind(self);

/** @type {Promise<(text: string, source: string) => unknown> | null} */
let handlerPromise = null;

/** @param {WorkerConfig} options */
async function load({ pyodide, wheel, memory }) {
  /** @param {string} progress */
  const reportProgress = (progress) => post({ progress });
  reportProgress("Loading Python");
  const wheelBytes = fetchBytes(wheel);
  wheelBytes.catch(() => {}); // awaited below
  const snapshot = fetchSnapshot(memory);
  snapshot.catch(() => {});
  const { loadPyodide } = await import(`${pyodide}pyodide.mjs`);
  const options = { indexURL: pyodide };
  const { runPython, unpackArchive } = await loadPyodide({
    ...options,
    _loadSnapshot: snapshot,
  }).catch(() => loadPyodide(options));
  reportProgress("Starting Python");
  unpackArchive(await wheelBytes, "wheel"); // zipimport would compile each module twice
  return runPython(BOOTSTRAP);
}
/** @param {string} url */
async function fetchSnapshot(url) {
  const bytes = new Blob([await fetchBytes(url)]).stream();
  return new Response(bytes.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
}
/** @param {string} url */
async function fetchBytes(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response.arrayBuffer();
}

/** @param {WorkerConfig} config */
async function start(config) {
  handlerPromise = load(config);
  try {
    await handlerPromise;
    post({ ready: true });
  } catch (error) {
    post({ failed: `Python failed to start: ${getErrorMessage(error)}` });
  }
}

/** @param {PendingRequest} options */
async function handleRequest({ id, text, source }) {
  const handler = await handlerPromise?.catch(() => null);
  if (!handler) return; // start() has reported the failure
  try {
    post({ id, text: String(handler(text, source)) });
  } catch (error) {
    post({ id, crashed: `Python crashed: ${getErrorMessage(error)}` });
  }
}

addEventListener("message", ({ data }) => (data.pyodide ? start(data) : handleRequest(data)));
