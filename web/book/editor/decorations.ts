/*
 * What CodeMirror draws on top of the code: an error, the lines that ran, the differences from a
 * printed listing, and each line's indentation. CodeMirror calls these decorations.
 */

import { type Change, presentableDiff } from "@codemirror/merge";
import { type Line, type Range, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, WidgetType } from "@codemirror/view";

/** A line that ran in the step that is shown. */
export interface TracedLine {
  line: number;
  /** Creates the note on the values that mattered. */
  renderValues: (() => HTMLElement) | null;
  /** What it printed. */
  output?: string;
  /** Whether this line decided what the step did. */
  isKey: boolean;
}

/** Limits the work of a diff, which runs on every keystroke. */
export const DIFF_OPTIONS = { scanLimit: 500 };

const AFTER = 1; // the side of a position on which a widget goes
const SORT = true; // for `Decoration.set`, whose ranges may be in any order

class ElementWidget extends WidgetType {
  element: HTMLElement;
  constructor(element: HTMLElement) {
    super();
    this.element = element;
  }
  toDOM() {
    return this.element;
  }
}

/** Return a decoration that shows an element within a line. */
const createInline = (element: HTMLElement) =>
  Decoration.widget({ widget: new ElementWidget(element), side: AFTER });

/** Return a block of text to show under a line. */
function createBlock(tag: string, className: string, text = "") {
  const element = document.createElement(tag);
  element.className = className;
  element.textContent = text;
  return Decoration.widget({ widget: new ElementWidget(element), side: AFTER, block: true });
}

/**
 * Define a set of decorations. Add `field` to the editor's extensions, and dispatch
 * `effect.of(marks)` to replace the set. Any change to the text clears it.
 */
function defineMarks() {
  const effect = StateEffect.define<Range<Decoration>[]>();
  const field = StateField.define({
    create: () => Decoration.none,
    update(marks, { startState, newDoc, effects }) {
      const update = effects.find((other) => other.is(effect));
      if (update) return Decoration.set(update.value, SORT);
      return newDoc.eq(startState.doc) ? marks : Decoration.none;
    },
    provide: (field) => EditorView.decorations.from(field),
  });
  return { effect, field };
}
export const errorMarks = defineMarks();
export const traceMarks = defineMarks();

export function markError({ from, to }: Line, message?: string) {
  return [
    Decoration.line({ class: "cl-bad-line" }).range(from),
    createBlock("div", "cl-line-error", message).range(to),
  ];
}

export function markTrace({ from, to }: Line, { renderValues, output }: TracedLine) {
  const marks = [Decoration.line({ class: "cl-ran" }).range(from)];
  if (renderValues) marks.push(createInline(renderValues()).range(to));
  if (output !== undefined) marks.push(createBlock("samp", "cl-printed", output).range(to));
  return marks;
}

/** Return an extension that highlights whatever differs from `original`. */
export function markChanges(original: string) {
  const changed = Decoration.mark({ class: "cl-changed" });
  // `fromB` and `toB` are positions in the editor's text, as opposed to `original`.
  function markChange({ fromB: from, toB: to }: Change) {
    if (from < to) return changed.range(from, to);
    const gap = document.createElement("span"); // A deletion leaves no text to highlight.
    gap.className = "cl-changed";
    return createInline(gap).range(from);
  }
  return EditorView.decorations.compute(["doc"], ({ doc }) => {
    const changes = presentableDiff(original, doc.toString(), DIFF_OPTIONS);
    return Decoration.set(changes.map(markChange), SORT);
  });
}

/** Expose each line's indentation to CSS, which narrows it on a phone and aligns wrapped lines. */
export const indentation = EditorView.decorations.compute(["doc"], ({ doc }) => {
  const marks = [];
  for (let number = 1; number <= doc.lines; number++) {
    const { from, text } = doc.line(number);
    const width = text.length - text.trimStart().length;
    marks.push(Decoration.line({ attributes: { style: `--indent: ${width}` } }).range(from));
    if (width > 0) marks.push(Decoration.mark({ class: "cl-indent" }).range(from, from + width));
  }
  return Decoration.set(marks, SORT);
});
