/* Requests to Python with a status line. */

import { setBusy, noPythonMessage } from "#widgets/shared/widget.js";

const NO_PYTHON = noPythonMessage("play this game");

/**
 * Wrap `request` to show progress, mark the pressed button as busy and throw on errors.
 * @param {SendRequest | null} request
 * @param {HTMLElement} note
 */
export function withStatus(request, note) {
  /** @param {string} text */
  const progress = (text) => {
    note.textContent = `${text}…`;
  };
  /** @type {(message: Message, button?: HTMLElement | null) => Promise<Reply>} */
  return async (message, button = null) => {
    if (!request) throw new Error(NO_PYTHON);
    setBusy(button, true);
    try {
      const reply = await request(message, { progress });
      if (reply?.error) throw new Error(reply.error);
      note.textContent = "";
      return reply;
    } finally {
      setBusy(button, false);
    }
  };
}
