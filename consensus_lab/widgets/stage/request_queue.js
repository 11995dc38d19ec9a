/*
 * Sends the stage's requests to Python one at a time and shows their status. A button clicked
 * during a request is marked busy at once, and its action is queued.
 */

import { attrs, h } from "../shared/dom.js";
import { getErrorMessage } from "../shared/values.js";
import { setBusy } from "../shared/widget.js";
import { indexScene } from "./model.js";

const RECORDED_ONLY = "This run is recorded. Open the chapter in a notebook to change it.";
const NOTICE_DURATION_MS = 6000;
const NOTICE_GAP = 8; // pixels between a button and its error
const POLL_INTERVAL_MS = 60;

/** @param {Stage} stage */
export function createRequestQueue(stage) {
  const { dom, player, request } = stage;
  const { note } = dom.tools;
  /** @type {{ run: () => void, button: Element | null }[]} */
  let queue = [];
  /** @type {Element | null} */
  let pressed = null; // the button that triggered the current action
  /** @type {AbortController | null} */
  let activeRequest = null;
  let noteTimer = 0;
  let queueTimer = 0;

  dom.box.addEventListener(
    "click",
    (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      pressed = target.closest("button");
      if (note.style.top && !note.contains(target)) note.replaceChildren(); // dismiss an error
      setTimeout(() => {
        pressed = null;
      });
    },
    true,
  );

  /* -- notices, shown over the caption, in the toolbar or in the header -- */
  /** @param {Element} anchor */
  function placeNotice(anchor) {
    clearTimeout(noteTimer);
    note.classList.remove("floating");
    note.style.top = "";
    anchor.after(note);
  }
  /**
   * Move the notice next to a button, because the caption may be off screen.
   *
   * @param {Element} button
   */
  function floatNotice(button) {
    note.classList.add("floating");
    const box = dom.box.getBoundingClientRect();
    const { top, bottom } = button.getBoundingClientRect();
    const height = note.getBoundingClientRect().height + NOTICE_GAP;
    const y =
      bottom + height < Math.min(innerHeight, box.bottom) ? bottom + NOTICE_GAP : top - height;
    note.style.top = `${(100 * Math.max(0, y - box.top)) / box.height}%`;
  }
  /**
   * @param {string} text
   * @param {Element} [anchor]
   * @param {() => void} [onRetry] if set, the notice persists and shows a retry button
   */
  function showNotice(text, anchor = dom.caption.el, onRetry) {
    placeNotice(anchor);
    note.replaceChildren(h("span", text));
    if (onRetry) {
      const button = h("button", attrs({ type: "button" }), "Try again");
      button.addEventListener("click", onRetry);
      note.append(button);
    } else if (anchor !== dom.header.about)
      noteTimer = setTimeout(() => note.replaceChildren(), NOTICE_DURATION_MS);
  }

  /* -- the action queue -- */
  /** @param {() => void} action */
  function enqueue(action) {
    const button = pressed;
    pressed = null;
    if (button?.ariaBusy) return; // already queued
    const run = () => {
      setBusy(button, false);
      pressed = button;
      action();
      pressed = null;
    };
    if (!activeRequest && !queue.length) return run();
    setBusy(button, true);
    queue.push({ run, button });
    processQueue();
  }
  function processQueue() {
    clearTimeout(queueTimer);
    if (activeRequest || !queue.length) return;
    if (player.isTweening())
      queueTimer = setTimeout(processQueue, POLL_INTERVAL_MS); // let the animation finish
    else {
      queue.shift()?.run();
      processQueue();
    }
  }
  function clearQueue() {
    for (const { button } of queue) setBusy(button, false);
    queue = [];
  }

  /**
   * Send a request and pass the resulting scene to `onScene`. With `errorPrefix`, errors are shown
   * in the header and don't expire.
   *
   * @param {Message} message
   * @param {string} description
   * @param {(scene: Scene) => void} onScene
   * @param {string} [errorPrefix]
   */
  async function requestScene(message, description, onScene, errorPrefix = "") {
    const button = pressed;
    player.pause();
    activeRequest?.abort();
    /** @type {typeof showNotice} */
    const showError = (...notice) => {
      showNotice(...notice);
      if (button?.clientWidth && !errorPrefix) floatNotice(button);
    };
    if (!request) return showError(RECORDED_ONLY);
    const controller = (activeRequest = new AbortController());
    const { signal } = controller;
    const status = h("span", `Asking Python to ${description}`);
    /** @param {string} text */
    const progress = (text) => status.replaceChildren(`${text} to ${description}`);
    const anchor = errorPrefix ? dom.header.about : dom.caption.el;
    placeNotice(anchor);
    note.replaceChildren(
      h("i.bar", h("i")),
      status,
      h("button", attrs({ "data-do": "cancel" }), "Cancel"),
    );
    setBusy(button, true);
    const reply = await fetchScene(request, message, { signal, progress });
    setBusy(button, false);
    if (activeRequest !== controller) return; // superseded by a newer request
    activeRequest = null;
    const hadFocus = note.contains(stage.focused());
    note.replaceChildren();
    if ("scene" in reply && !signal.aborted)
      onScene({ ...reply.scene, title: stage.branches()[0].title });
    else {
      clearQueue();
      if (signal.aborted) showNotice("Canceled. Nothing has changed.");
      else if ("error" in reply) {
        const retry = () => {
          pressed = button;
          requestScene(message, description, onScene, errorPrefix);
        };
        showError(errorPrefix + reply.error, anchor, reply.again ? retry : undefined);
      }
    }
    if (hadFocus) dom.playback.play.focus();
    processQueue();
  }

  return {
    /** @type {(text: string, isPersistent?: boolean) => void} persistent notices go in the header */
    showToolNotice: (text, isPersistent) =>
      showNotice(text, isPersistent ? dom.header.about : dom.tools.legendButton),
    showNotice,
    requestScene,
    enqueue,
    cancel() {
      clearQueue();
      activeRequest?.abort();
    },
    destroy() {
      clearQueue();
      activeRequest?.abort();
      clearTimeout(noteTimer);
      clearTimeout(queueTimer);
    },
  };
}

/**
 * @param {SendRequest} request
 * @param {Message} message
 * @param {RequestOptions & { signal: AbortSignal }} options
 * @returns {Promise<{ scene: Scene } | { error: string, again?: boolean }>}
 */
async function fetchScene(request, message, options) {
  try {
    /** @type {Promise<never>} */
    const canceled = new Promise((_, reject) => {
      options.signal.onabort = reject;
    });
    const reply = await Promise.race([request(message, options), canceled]);
    if (!reply?.scene) return { error: String(reply?.error ?? "Python returned no result.") };
    indexScene(reply.scene); // throws if the scene is malformed
    return { scene: reply.scene };
  } catch (error) {
    const again = error instanceof Error && "again" in error && error.again === true;
    return { error: `Request failed: ${getErrorMessage(error)}`, again };
  }
}
