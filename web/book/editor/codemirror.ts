/* The exercise editor: CodeMirror 6 with Python support. */

import {
  defaultKeymap,
  isolateHistory,
  history,
  historyField,
  historyKeymap,
  indentWithTab,
} from "@codemirror/commands";
import { pythonLanguage } from "@codemirror/lang-python";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  indentUnit,
  LanguageSupport,
  syntaxHighlighting,
} from "@codemirror/language";
import { type Change, diff, presentableDiff } from "@codemirror/merge";
import { search, searchKeymap } from "@codemirror/search";
import { EditorState, type Range, StateEffect, StateField, Transaction } from "@codemirror/state";
import {
  Decoration,
  drawSelection,
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  WidgetType,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { clamp } from "#lab/shared/values.ts";
import { normalizeSpaces } from "./spaces.ts";

export interface EditorOptions {
  /** Names the undo history, which a later editor with the same key continues. */
  key: string;
  text: string;
  /** Text that differs from this is highlighted. */
  original?: string;
  /** ARIA attributes for the text box. */
  attributes: Record<string, string>;
  /** `removed` is the number of characters that the edit deleted or overwrote. */
  onChange(text: string, removed: number): void;
  onSubmit(): void;
}

export interface TracedLine {
  line: number;
  renderValues: (() => HTMLElement) | null;
  /** What it printed. */
  output?: string;
  /** Whether this line decided what the step did. */
  isKey: boolean;
}

export type Editor = ReturnType<typeof createEditor>;

const colors = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--code-keyword)" },
  { tag: [tags.self, tags.null], color: "inherit" },
  { tag: tags.string, color: "var(--code-string)" },
  { tag: tags.comment, color: "var(--code-comment)" },
]);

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

/** Return a block of text to show under a line. */
function createBlock(tag: string, className: string, textContent?: string) {
  const element = Object.assign(document.createElement(tag), { className, textContent });
  return Decoration.widget({ widget: new ElementWidget(element), side: 1, block: true });
}

/** Define decorations that an effect replaces, and that last as long as the text stays the same. */
function defineMarks() {
  const effect = StateEffect.define<Range<Decoration>[]>();
  const field = StateField.define({
    create: () => Decoration.none,
    update(marks, { startState, newDoc, effects }) {
      const update = effects.find((other) => other.is(effect));
      if (update) return Decoration.set(update.value, true);
      return newDoc.eq(startState.doc) ? marks : Decoration.none;
    },
    provide: (field) => EditorView.decorations.from(field),
  });
  return { effect, field };
}
const errorMarks = defineMarks();
const traceMarks = defineMarks();

const DIFF_OPTIONS = { scanLimit: 500 };

function markChanges(original: string) {
  const changed = Decoration.mark({ class: "cl-changed" });
  const markRange = ({ fromB: from, toB: to }: Change) => {
    if (from < to) return changed.range(from, to);
    const gap = Object.assign(document.createElement("span"), { className: "cl-changed" });
    return Decoration.widget({ widget: new ElementWidget(gap), side: 1 }).range(from);
  };
  return EditorView.decorations.compute(["doc"], ({ doc }) =>
    Decoration.set(presentableDiff(original, doc.toString(), DIFF_OPTIONS).map(markRange), true),
  );
}

/** Expose each line's indentation to CSS, which narrows it on a phone and aligns wrapped lines. */
const indentation = EditorView.decorations.compute(["doc"], ({ doc }) => {
  const marks = Array.from({ length: doc.lines }, (_, i) => {
    const { from, text } = doc.line(i + 1);
    const width = text.length - text.trimStart().length;
    const line = Decoration.line({ attributes: { style: `--indent: ${width}` } }).range(from);
    return width ? [line, Decoration.mark({ class: "cl-indent" }).range(from, from + width)] : line;
  });
  return Decoration.set(marks.flat(), true);
});

const BASE_EXTENSIONS = [
  lineNumbers(),
  highlightSpecialChars({ addSpecialChars: /[^\S\t\n ]/ }),
  EditorView.clipboardInputFilter.of(normalizeSpaces), // for pasted and dropped text
  history(),
  search({ top: true }),
  EditorState.allowMultipleSelections.of(true), // for selecting every match
  drawSelection(),
  indentOnInput(),
  bracketMatching(),
  indentUnit.of("    "),
  EditorState.tabSize.of(4),
  EditorView.lineWrapping,
  indentation,
  new LanguageSupport(pythonLanguage),
  syntaxHighlighting(colors),
  errorMarks.field,
  traceMarks.field,
  keymap.of([...searchKeymap, ...defaultKeymap, ...historyKeymap, indentWithTab]),
];

/** The text, selection and undo history of each editor that has been closed, by key. */
const closedStates = new Map<string, unknown>();
const KEPT_FIELDS = { history: historyField };

function createState({ key, text, original, attributes, onChange, onSubmit }: EditorOptions) {
  const extensions = [
    keymap.of([{ key: "Mod-Enter", run: () => (onSubmit(), true) }]),
    BASE_EXTENSIONS,
    original ? markChanges(original) : [],
    EditorView.contentAttributes.of({ ...attributes, tabindex: "0" }),
    EditorView.updateListener.of(({ changes, state }) => {
      let removed = 0;
      changes.iterChangedRanges((from, to) => (removed += to - from));
      if (!changes.empty) onChange(state.doc.toString(), removed);
    }),
  ];
  return closedStates.has(key)
    ? EditorState.fromJSON(closedStates.get(key), { extensions }, KEPT_FIELDS)
    : EditorState.create({ doc: text, extensions });
}

/** Scroll to a position that is out of view. Unlike scrollIntoView, this never moves the page. */
function reveal(view: EditorView, position: number) {
  view.requestMeasure({
    key: reveal,
    read: () => view.lineBlockAt(Math.min(position, view.state.doc.length)).top,
    write(top) {
      const { scrollTop, clientHeight } = view.scrollDOM;
      const isInView = top >= scrollTop && top < scrollTop + 0.8 * clientHeight;
      if (!isInView) view.scrollDOM.scrollTop = top - clientHeight / 2;
    },
  });
}

export function createEditor(parent: HTMLElement, options: EditorOptions) {
  const { key, text, original = text } = options;
  const view = new EditorView({ parent, state: createState(options) });
  const getLine = (number: number) => view.state.doc.line(clamp(number, 1, view.state.doc.lines));

  /** Replace the text as an edit of its own. */
  function setText(next: string, isUndoable = true) {
    const changes = diff(view.state.doc.toString(), next, DIFF_OPTIONS).map(
      ({ fromA, toA, fromB, toB }) => ({ from: fromA, to: toA, insert: next.slice(fromB, toB) }),
    );
    const annotations = [isolateHistory.of("full"), Transaction.addToHistory.of(isUndoable)];
    if (changes.length) view.dispatch({ changes, annotations });
  }
  setText(text); // The draft may have changed since its last editor was closed.
  reveal(view, presentableDiff(original, text, DIFF_OPTIONS)[0]?.fromB ?? 0);

  return {
    setText,
    /** Show an error at a line until the next edit. Without a line, clear it. */
    mark(line?: number | null, message?: string) {
      if (!line) return view.dispatch({ effects: errorMarks.effect.of([]) });
      const { from, to } = getLine(line);
      const marks = [
        Decoration.line({ class: "cl-bad-line" }).range(from),
        createBlock("div", "cl-line-error", message).range(to),
      ];
      view.dispatch({ effects: errorMarks.effect.of(marks) });
    },
    /** Highlight the lines that ran, until the next edit. */
    trace(lines: TracedLine[]) {
      const marks = lines.flatMap(({ line, renderValues, output }) => {
        const { from, to } = getLine(line);
        const values = renderValues?.();
        const ran = Decoration.line({ class: "cl-ran" }).range(from);
        const note = values && Decoration.widget({ widget: new ElementWidget(values), side: 1 });
        const printed = output !== undefined && createBlock("samp", "cl-printed", output);
        return [ran, ...[note, printed].flatMap((mark) => (mark ? [mark.range(to)] : []))];
      });
      view.dispatch({ effects: traceMarks.effect.of(marks) });
    },
    /** Scroll the editor to a line, and the page too if necessary. */
    scrollIntoView(line: number) {
      view.dispatch({ effects: EditorView.scrollIntoView(getLine(line).from) });
    },
    /** Scroll only the editor to a line. */
    reveal: (line: number) => reveal(view, getLine(line).from),
    destroy() {
      closedStates.set(key, view.state.toJSON(KEPT_FIELDS));
      view.destroy();
    },
  };
}
