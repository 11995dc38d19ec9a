/*
 * CodeMirror 6 with Python support, behind the few methods that code_editor.tsx needs.
 *
 * This is the entry point of the `editor` bundle, which is large and so loads on demand. The rest
 * of the editor may import only types from here and from decorations.ts.
 */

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
import { diff, presentableDiff } from "@codemirror/merge";
import { search, searchKeymap } from "@codemirror/search";
import { EditorState, Transaction } from "@codemirror/state";
import {
  drawSelection,
  EditorView,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { clamp } from "#lab/shared/values.ts";
import {
  DIFF_OPTIONS,
  errorMarks,
  indentation,
  markChanges,
  markError,
  markTrace,
  type TracedLine,
  traceMarks,
} from "./decorations.ts";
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

export type Editor = ReturnType<typeof createEditor>;

const colors = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--code-keyword)" },
  { tag: [tags.self, tags.null], color: "inherit" },
  { tag: tags.string, color: "var(--code-string)" },
  { tag: tags.comment, color: "var(--code-comment)" },
]);

/** A position counts as in view only within this fraction of the editor's height. */
const VISIBLE_FRACTION = 0.8;

const BASE_EXTENSIONS = [
  lineNumbers(),
  // Show a placeholder for any whitespace other than a tab, a newline or an ordinary space.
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
  function submit() {
    onSubmit();
    return true; // The key was handled.
  }
  const extensions = [
    keymap.of([{ key: "Mod-Enter", run: submit }]),
    BASE_EXTENSIONS,
    original ? markChanges(original) : [],
    EditorView.contentAttributes.of({ ...attributes, tabindex: "0" }),
    EditorView.updateListener.of(({ changes, state }) => {
      if (changes.empty) return;
      let removed = 0;
      changes.iterChangedRanges((from, to) => {
        removed += to - from;
      });
      onChange(state.doc.toString(), removed);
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
      const isInView = top >= scrollTop && top < scrollTop + VISIBLE_FRACTION * clientHeight;
      if (!isInView) view.scrollDOM.scrollTop = top - clientHeight / 2;
    },
  });
}

/** Create an editor inside `parent`, scrolled to the first difference from the original. */
export function createEditor(parent: HTMLElement, options: EditorOptions) {
  const { key, text, original = text } = options;
  const view = new EditorView({ parent, state: createState(options) });
  const getLine = (number: number) => view.state.doc.line(clamp(number, 1, view.state.doc.lines));

  /**
   * Replace the text, as a separate entry in the undo history if `isUndoable`. Only the parts that
   * differ are replaced, so the cursor keeps its place. In a diff, A is the old text and B the new.
   */
  function setText(next: string, { isUndoable } = { isUndoable: true }) {
    const changes = diff(view.state.doc.toString(), next, DIFF_OPTIONS).map(
      ({ fromA, toA, fromB, toB }) => ({ from: fromA, to: toA, insert: next.slice(fromB, toB) }),
    );
    const annotations = [isolateHistory.of("full"), Transaction.addToHistory.of(isUndoable)];
    if (changes.length) view.dispatch({ changes, annotations });
  }
  setText(text); // The draft may have changed since its last editor was closed.
  const [firstChange] = presentableDiff(original, text, DIFF_OPTIONS);
  reveal(view, firstChange?.fromB ?? 0);

  return {
    setText,
    /** Show an error at a line until the next edit. Without a line, clear it. */
    mark(line?: number | null, message?: string) {
      const marks = line ? markError(getLine(line), message) : [];
      view.dispatch({ effects: errorMarks.effect.of(marks) });
    },
    /** Highlight the lines that ran, until the next edit. */
    trace(lines: TracedLine[]) {
      const marks = lines.flatMap((traced) => markTrace(getLine(traced.line), traced));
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
