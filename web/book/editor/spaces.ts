/* Converts the invisible characters that come with code copied from a web page, a PDF or a chat. */

/** A zero-width character is kept after a non-ASCII one, where it may be part of a word or emoji. */
export const normalizeSpaces = (text: string) =>
  text
    .replace(/\p{Zs}/gu, " ") // any kind of space
    .replace(/[\u0085\u2028\u2029]/g, "\n") // any kind of line break
    .replace(/(^|\p{ASCII})\p{Cf}+/gu, "$1"); // zero-width characters

/** Convert whatever an input event has put in a text field, and return the field's value. */
export function readInput(field: HTMLInputElement | HTMLTextAreaElement, event: InputEvent) {
  const text = normalizeSpaces(field.value);
  if (text !== field.value && event.inputType !== "historyUndo") {
    const caret = normalizeSpaces(field.value.slice(0, field.selectionEnd!)).length;
    field.select();
    // Setting the value would clear the undo history.
    if (!document.execCommand("insertText", false, text)) field.value = text;
    field.setSelectionRange(caret, caret);
  }
  return field.value;
}
