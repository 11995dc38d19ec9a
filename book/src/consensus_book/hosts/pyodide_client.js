/*
 * Client for the Pyodide worker, which all widgets on a page share.
 *
 * Requests are handled in order. If one times out, is canceled or gets an invalid reply, the
 * worker is terminated and the remaining requests are resent to a new one. Every request therefore
 * either resolves or rejects with a message for the user.
 */

const REQUEST_TIMEOUT_MS = 60_000; // excludes time spent in the queue
const STARTUP_TIMEOUT_MS = 120_000;
const ERRORS = {
  file: "Python can't start on a file:// page. Serve the folder with: python -m http.server",
  load: "Python could not be loaded. Check your connection. You can still play the recorded run.",
  startupTimeout: `Python did not start within ${STARTUP_TIMEOUT_MS / 60_000} minutes. You can still play the recorded run.`,
  requestTimeout: `This took more than ${REQUEST_TIMEOUT_MS / 1000} seconds, so it was stopped.`,
  crashed: "Python crashed while handling this request and was restarted.",
};

/**
 * @typedef {{
 *   text: string,
 *   source: string,
 *   resolve: (reply: any) => void,
 *   reject: (reason: Error) => void,
 *   progress?: (text: string) => void,
 *   timer: number | undefined,
 * }} PendingRequest
 */

/** @param {string} script */
function openWorker(script) {
  const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  return new Worker(url, { type: "module" });
}

/**
 * Return a function that sends a request to Python. The first call starts the worker.
 *
 * @param {{ pyodide: string, wheel: string, memory: string, worker: string }} options
 *   the asset URLs and the source of worker.js
 */
export function createPyodideClient({ worker: script, ...urls }) {
  /** @type {Map<number, PendingRequest>} */
  const pending = new Map(); // by ID, oldest first
  /** @type {Worker | null} */
  let worker = null;
  let lastId = 0;
  /** @type {number | undefined} */
  let startupTimer;
  let isReady = false;

  function start() {
    const current = (worker = openWorker(script));
    worker.onmessage = (/** @type {any} */ { data }) => current === worker && onMessage(data);
    worker.onerror = () => current === worker && rejectAll(ERRORS.load);
    worker.onmessageerror = () => current === worker && rejectAll(ERRORS.crashed);
    startupTimer = setTimeout(() => rejectAll(ERRORS.startupTimeout), STARTUP_TIMEOUT_MS);
    worker.postMessage(urls);
    for (const [id, { text, source }] of pending) worker.postMessage({ id, text, source });
  }
  function stop() {
    clearTimeout(startupTimer);
    for (const entry of pending.values()) {
      clearTimeout(entry.timer);
      entry.timer = 0;
    }
    isReady = false;
    worker?.terminate();
    worker = null;
  }
  /**
   * Reject all pending requests with a retryable error.
   *
   * @param {string} reason
   */
  function rejectAll(reason) {
    const entries = [...pending.values()];
    stop();
    pending.clear();
    for (const { reject } of entries) reject(Object.assign(new Error(reason), { again: true }));
  }
  /**
   * Reject one request, then restart the worker for the others.
   *
   * @param {number} id
   * @param {string} reason
   */
  function abortRequest(id, reason) {
    const entry = pending.get(id);
    if (!entry) return;
    stop();
    pending.delete(id);
    entry.reject(new Error(reason));
    if (pending.size) start();
  }

  /** @param {any} message */
  function onMessage({ progress, ready, failed, crashed, id, text }) {
    if (failed) {
      console.info(failed);
      rejectAll(ERRORS.load);
    } else if (progress) {
      for (const entry of pending.values()) entry.progress?.(progress);
    } else if (ready) {
      clearTimeout(startupTimer);
      isReady = true;
      startRequestTimer();
    } else if (crashed !== undefined) {
      console.info(crashed);
      abortRequest(id, ERRORS.crashed);
    } else resolveRequest(id, text);
  }
  /*
   * Start the oldest request's timeout. It runs on this side so that it also catches a dead
   * worker.
   */
  function startRequestTimer() {
    const [[id, entry] = []] = pending;
    if (!isReady || id === undefined || !entry || entry.timer) return;
    entry.timer = setTimeout(() => abortRequest(id, ERRORS.requestTimeout), REQUEST_TIMEOUT_MS);
  }
  /**
   * @param {number} id
   * @param {string} text
   */
  function resolveRequest(id, text) {
    const entry = pending.get(id);
    if (!entry) return;
    let reply;
    try {
      reply = JSON.parse(text);
    } catch {
      abortRequest(id, ERRORS.crashed);
      return;
    }
    clearTimeout(entry.timer);
    pending.delete(id);
    startRequestTimer();
    entry.resolve(reply);
  }

  /**
   * @param {object} message
   * @param {{ signal?: AbortSignal, progress?: (text: string) => void, source?: string }} [options]
   * @returns {Promise<any>}
   */
  function request(message, { signal, progress, source = "" } = {}) {
    return new Promise((resolve, reject) => {
      if (location.protocol === "file:") throw new Error(ERRORS.file);
      if (signal?.aborted) throw new Error("Canceled.");
      const id = ++lastId;
      const text = JSON.stringify(message);
      pending.set(id, { text, source, resolve, reject, progress, timer: 0 });
      signal?.addEventListener("abort", () => abortRequest(id, "Canceled."), { once: true });
      if (worker) worker.postMessage({ id, text, source });
      else start();
      startRequestTimer();
    });
  }
  return request;
}

/**
 * Send a few typical requests and discard the replies, so that Python imports the protocol and
 * memoizes its handlers.
 *
 * @param {(message: Message, options: RequestOptions) => Promise<any>} request
 * @param {Partial<StagePayload>} payload
 */
export async function warmUp(request, { entries, source }) {
  const { run, steps = [] } = entries?.[0].seeds[0][0] ?? {};
  try {
    for (const at of [0, 4, 8])
      await request({ type: "extend", run, at, event: steps[at] }, { source });
  } catch {} // the next real request will report the error
}
