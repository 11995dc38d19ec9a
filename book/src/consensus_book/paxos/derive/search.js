import { pluralize } from "#widgets/shared/text.js";
import { getErrorMessage } from "#widgets/shared/values.js";
import { noPythonMessage } from "#widgets/shared/widget.js";
import { VERDICTS } from "./components.js";

const NO_PYTHON = noPythonMessage(
  "run the search",
  "This result was recorded when the book was built.",
);

/**
 * Model-check a draft again and report whether the result matches the recorded one.
 * @param {Draft} draft
 * @param {WidgetOptions["request"]} request
 * @param {any} button
 * @param {any} note
 */
export async function rerunSearch({ name, found: recorded }, request, button, note) {
  if (!request) {
    note.textContent = NO_PYTHON;
    return;
  }
  const startTime = performance.now();
  button.disabled = true;
  note.textContent = "Searching every schedule…";
  try {
    const reply = await request(
      { type: "draft", name },
      {
        /** @param {string} text */
        progress: (text) => {
          note.textContent = `${text}…`;
        },
      },
    );
    if (!reply?.draft) throw new Error(reply?.error ?? "Python did not reply.");
    const { configurations, events, kind } = reply.draft;
    const seconds = ((performance.now() - startTime) / 1000).toFixed(1);
    const isSame =
      configurations === recorded.configurations &&
      events === recorded.events &&
      kind === recorded.kind;
    note.textContent = `${pluralize(configurations, "configuration")} in ${seconds} s: ${isSame ? "the same as recorded" : VERDICTS[kind]}.`;
  } catch (error) {
    note.textContent = getErrorMessage(error);
  }
  button.disabled = false;
}
