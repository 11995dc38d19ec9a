/*
 * A widget's queue of actions that may need Python, so that no click is lost while Python is busy.
 *
 * A task is a function that gets `ask`, with which it sends requests. Tasks run one at a time, and if
 * one fails, those behind it are dropped. If it may work the next time, the reader can retry them
 * all. `status` says what is happening, and `Notice` shows it.
 *
 *     tasks.run("check", "check this run", async (ask) => show(await ask({ type: "check" })));
 */

import { signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { getErrorMessage, isRetryable } from "../shared/values.ts";
import { useEvent } from "./hooks.ts";
import { type Request, type SendRequest, useServices } from "./services.ts";

const NOTICE_DURATION_MS = 6000;
const PRIMARY_BUTTON = 0;

/** Sends a request, shows `label` or its progress, and throws if it fails or is canceled. */
export type Ask = <Reply>(message: Request, label?: string) => Promise<Reply>;
export type Task = (ask: Ask) => unknown;
export interface Status {
  text: string;
  isBusy?: boolean;
  /** How much of the wait is over, from 0 to 1, if that is known. */
  fraction?: number;
  /** Whether the text says why a reply is overdue. */
  isDelayed?: boolean;
  isError?: boolean;
  retry?: () => void;
}

interface PendingTask {
  key: string;
  purpose: string;
  task: Task;
}

export class Tasks {
  readonly status = signal<Status | null>(null);
  /** The running task and those behind it. */
  readonly #pending = signal<PendingTask[]>([]);
  readonly #request: SendRequest | null;
  #queue = Promise.resolve();
  /** Shared by all the pending tasks. `reset` aborts it, which drops them all, and replaces it. */
  #controller = new AbortController();
  /** Resolves when the reader lets go of the button that they last pressed. See `holdDuring`. */
  #release?: Promise<void>;

  constructor(request: SendRequest | null) {
    this.#request = request;
  }

  /** Return whether a task with this key, or any task, is running or waiting. */
  isPending(key?: string) {
    return this.#pending.value.some((other) => key === undefined || other.key === key);
  }

  /**
   * Run a task after the earlier ones, unless one with the same key is pending, so that a double
   * click does it only once. `purpose` completes the sentence "Asking Python to…".
   */
  run(key: string, purpose: string, task: Task) {
    return this.isPending(key) ? this.#queue : this.enqueue(key, purpose, task);
  }
  /** Like `run`, but queue the task even if its key is pending, as for repeated clicks on Undo. */
  enqueue(key: string, purpose: string, task: Task) {
    const { signal } = this.#controller;
    this.#pending.value = [...this.#pending.value, { key, purpose, task }];
    this.#queue = this.#queue.then(async () => {
      try {
        signal.throwIfAborted();
        this.status.value = null;
        await task((message, label) => this.#ask(message, purpose, signal, label));
        signal.throwIfAborted();
        this.#pending.value = this.#pending.value.slice(1);
      } catch (error) {
        if (!signal.aborted) this.#fail(error);
      }
    });
    return this.#queue;
  }

  /** Drop all tasks and report an error. Offer to retry them if the error may not recur. */
  #fail(error: unknown) {
    const dropped = this.#pending.value;
    const text = getErrorMessage(error);
    this.reset();
    if (isRetryable(error)) this.warn(text, () => this.#retry(dropped));
    else if (dropped.length > 1) this.warn(`${text} Your later actions were canceled.`);
    else this.warn(text);
  }
  #retry(dropped: PendingTask[]) {
    if (this.isPending()) return; // a double click
    for (const { key, purpose, task } of dropped) this.enqueue(key, purpose, task);
  }

  async #ask(message: Request, purpose: string, signal: AbortSignal, label?: string) {
    if (!this.#request)
      throw new Error(`Python isn't available here to ${purpose}. Open the chapter in a notebook.`);
    signal.throwIfAborted();
    const ownText = label ?? `Asking Python to ${purpose}`;
    const progress = (activity: string | null, fraction?: number) => {
      const text = activity ? `${activity} to ${purpose}` : ownText;
      if (!signal.aborted) this.status.value = { text, isBusy: true, fraction };
    };
    const onDelay = (text: string | null) => {
      if (!text) progress(null);
      else if (!signal.aborted) this.status.value = { text, isBusy: true, isDelayed: true };
    };
    progress(null);
    const response = this.#request(message, { signal, progress, onDelay });
    // Stop waiting as soon as the task is canceled, even if the host goes on with the request.
    const cancellation = new Promise((_, reject) => {
      signal.onabort = reject;
    });
    const reply = await Promise.race([response, cancellation]);
    await this.#release;
    signal.throwIfAborted();
    if (!reply || reply.error) throw new Error(reply?.error ?? "Python returned no result.");
    this.status.value = null;
    return reply;
  }

  /**
   * Hold back Python's replies until the reader releases a button that they are pressing. A reply
   * could move or redraw the button between the press and the release, which would lose the click.
   */
  holdDuring(press: PointerEvent) {
    const target = press.composedPath()[0] as Element;
    if (press.button !== PRIMARY_BUTTON || !target.closest?.("button, [role=button]")) return;
    const listeners = new AbortController();
    const options = { capture: true, signal: listeners.signal };
    const released = new Promise<void>((resolve) => {
      // The timeout lets the click event come first.
      for (const type of ["pointerup", "pointercancel", "contextmenu"])
        addEventListener(type, () => setTimeout(resolve), options);
    });
    this.#release = released.then(() => listeners.abort());
  }

  /** Show a message for a few seconds. */
  notify(text: string) {
    const status = { text };
    this.status.value = status;
    setTimeout(() => {
      if (this.status.value === status) this.dismiss();
    }, NOTICE_DURATION_MS);
  }
  /** Show a message until the reader dismisses it. With `retry`, it has a button to try again. */
  warn(text: string, retry?: () => void) {
    this.status.value = { text, isError: true, retry };
  }
  /** Hide the message, unless it reports progress. */
  dismiss() {
    if (!this.status.value?.isBusy) this.status.value = null;
  }
  /** Drop all tasks, and say so if there were any. */
  cancel() {
    const hadTasks = this.isPending();
    this.reset();
    if (hadTasks) this.notify("Canceled. Nothing has changed.");
  }
  /** Drop all tasks and the message. */
  reset() {
    this.#controller.abort();
    this.#controller = new AbortController();
    this.#queue = Promise.resolve();
    this.#pending.value = [];
    this.status.value = null;
  }
}

/** Return a component's queue. Its tasks are dropped when the component unmounts. */
export function useTasks() {
  const { request } = useServices();
  const tasks = useMemo(() => new Tasks(request), [request]);
  useLayoutEffect(() => () => tasks.reset(), [tasks]);
  useEvent(window, "pointerdown", (press: PointerEvent) => tasks.holdDuring(press), true);
  return tasks;
}
