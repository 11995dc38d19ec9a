/*
 * Client for the Pyodide worker, which all widgets on a page share.
 *
 * Requests are handled in order. If one times out, is canceled or gets an invalid reply, the
 * worker is terminated and the remaining requests are resent to a new one. Every request therefore
 * either resolves or rejects with a message for the user.
 *
 * Requests wait here until Python is ready. Its download may take any time, as long as data keeps
 * arriving.
 */

import { explainFailure } from "#lab/hosts/loader.ts";
import { createRetryableError } from "#lab/shared/values.ts";
import type { RequestOptions, SendRequest } from "#lab/ui/services.ts";
import type { Runtime, WorkerReply, WorkerRequest } from "./worker.ts";

const REQUEST_TIMEOUT_MS = 60_000; // excludes time spent in the queue
const DOWNLOAD_TIMEOUT_MS = 30_000; // without any data
const STARTUP_TIMEOUT_MS = 120_000; // from the end of the download
const ERRORS = {
  file: "Python can't start on a file:// page. Serve the folder with: python -m http.server",
  noWebAssembly:
    "Python needs WebAssembly, which is off in this browser. Allow it for this site, or use another browser.",
  downloadTimeout: "The download of Python has stalled. Check your connection and try again.",
  startupTimeout: `Python did not start within ${STARTUP_TIMEOUT_MS / 60_000} minutes. You can still play the recorded run.`,
  requestTimeout: `This took more than ${REQUEST_TIMEOUT_MS / 1000} seconds, so it was stopped.`,
  crashed: "Python crashed while handling this request and was restarted.",
};

interface PendingRequest {
  message: WorkerRequest;
  resolve(reply: unknown): void;
  reject(reason: Error | Promise<Error>): void;
  progress: RequestOptions["progress"];
}

/** The first request opens a worker. */
export class PyodideClient {
  #openWorker: () => Worker;
  #runtime: Runtime;
  #pending = new Map<number, PendingRequest>(); // by ID, oldest first
  #lastId = 0;
  #worker: Worker | null = null;
  #isReady = false;
  /** What the worker is doing to get ready, and how much of that is done. */
  #activity: { text: string; fraction?: number } = { text: "" };
  /**
   * The timeout of the download, then of the startup, and then of the oldest request, which is the one
   * that Python is handling. It runs on the page because a stuck worker can't time itself out.
   */
  #timer: number | undefined;

  constructor(openWorker: () => Worker, runtime: Runtime) {
    this.#openWorker = openWorker;
    this.#runtime = runtime;
  }

  request: SendRequest = (data, { signal, progress, source = "" } = {}) =>
    new Promise<any>((resolve, reject) => {
      if (location.protocol === "file:") throw new Error(ERRORS.file);
      if (typeof WebAssembly === "undefined") throw new Error(ERRORS.noWebAssembly);
      if (signal?.aborted) throw new Error("Canceled.");
      this.#lastId++;
      const message = { id: this.#lastId, text: JSON.stringify(data), source };
      this.#pending.set(message.id, {
        message,
        resolve,
        // The reason may be a promise, because `explainFailure` asks the server what went wrong.
        reject: async (reason) => reject(await reason),
        progress,
      });
      signal?.addEventListener("abort", () => this.#abort(message.id, "Canceled."), { once: true });
      if (!this.#worker) return this.#start();
      if (!this.#isReady) return progress?.(this.#activity.text, this.#activity.fraction);
      this.#worker.postMessage(message);
      if (this.#pending.size === 1) this.#timeOldestRequest();
    });

  #start() {
    const worker = this.#openWorker();
    this.#worker = worker;
    // A worker that has been replaced may still have events on their way.
    const isCurrent = () => worker === this.#worker;
    worker.onmessage = ({ data }) => {
      if (isCurrent()) this.#onReply(data);
    };
    worker.onerror = () => {
      if (isCurrent()) this.#failToLoad();
    };
    worker.onmessageerror = () => {
      if (isCurrent()) this.#rejectAll(createRetryableError(ERRORS.crashed));
    };
    worker.postMessage(this.#runtime);
    this.#onDownload(0);
  }

  #onDownload(fraction: number) {
    this.#report("Loading Python", fraction);
    this.#giveUpAfter(DOWNLOAD_TIMEOUT_MS, ERRORS.downloadTimeout);
  }

  #report(text: string, fraction?: number) {
    this.#activity = { text, fraction };
    for (const { progress } of this.#pending.values()) progress?.(text, fraction);
  }

  #giveUpAfter(delay: number, reason: string) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#rejectAll(createRetryableError(reason)), delay);
  }

  #stop() {
    clearTimeout(this.#timer);
    this.#worker?.terminate();
    this.#worker = null;
    this.#isReady = false;
  }

  #failToLoad() {
    this.#rejectAll(explainFailure("Python", this.#runtime.urls.wheel));
  }

  #rejectAll(reason: Error | Promise<Error>) {
    this.#stop();
    for (const { reject } of this.#pending.values()) reject(reason);
    this.#pending.clear();
  }

  /**
   * Reject one request, then restart the worker for the others. Terminating the worker is the only
   * way to interrupt Python.
   */
  #abort(id: number, reason: string) {
    const request = this.#pending.get(id);
    if (!request) return;
    this.#pending.delete(id);
    request.reject(new Error(reason));
    // There is nothing to interrupt yet, and the others would lose what has been downloaded.
    if (!this.#isReady && this.#pending.size) return;
    this.#stop();
    if (this.#pending.size) this.#start();
  }

  #timeOldestRequest() {
    clearTimeout(this.#timer);
    const [id] = this.#pending.keys(); // IDs start at 1, so this is falsy only if there are none.
    if (id)
      this.#timer = setTimeout(() => this.#abort(id, ERRORS.requestTimeout), REQUEST_TIMEOUT_MS);
  }

  #onReply(reply: WorkerReply) {
    if ("failed" in reply) {
      console.info(reply.failed);
      this.#failToLoad();
    } else if ("downloaded" in reply) {
      this.#onDownload(reply.downloaded);
    } else if ("starting" in reply) {
      this.#report("Starting Python");
      this.#giveUpAfter(STARTUP_TIMEOUT_MS, ERRORS.startupTimeout);
    } else if ("ready" in reply) {
      this.#isReady = true;
      for (const { message, progress } of this.#pending.values()) {
        this.#worker!.postMessage(message);
        progress?.(null);
      }
      this.#timeOldestRequest();
    } else if ("crashed" in reply) {
      console.info(reply.crashed);
      this.#abort(reply.id, ERRORS.crashed);
    } else {
      this.#resolve(reply.id, reply.text);
    }
  }

  #resolve(id: number, text: string) {
    const request = this.#pending.get(id);
    if (!request) return;
    try {
      request.resolve(JSON.parse(text));
    } catch {
      return this.#abort(id, ERRORS.crashed);
    }
    this.#pending.delete(id);
    this.#timeOldestRequest();
  }
}
