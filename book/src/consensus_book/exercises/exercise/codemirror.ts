/* The exercise editor: CodeMirror 6 with Python support. */

import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { pythonLanguage } from "@codemirror/lang-python";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  indentUnit,
  LanguageSupport,
  syntaxHighlighting,
} from "@codemirror/language";
import { presentableDiff } from "@codemirror/merge";
import { EditorState, StateEffect, StateField } from "@codemirror/state";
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

const colors = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--code-keyword)" },
  { tag: [tags.self, tags.null], color: "inherit" },
  { tag: tags.string, color: "var(--code-string)" },
  { tag: tags.comment, color: "var(--code-comment)" },
]);

class ElementWidget extends WidgetType {
  constructor(element) {
    super();
    this.element = element;
  }
  toDOM() {
    return this.element;
  }
}

/* Define decorations that an effect replaces and an edit clears. */
function defineMarks() {
  const effect = StateEffect.define();
  const field = StateField.define({
    create: () => Decoration.none,
    update(marks, { docChanged, effects }) {
      const update = effects.find((other) => other.is(effect));
      return update ? Decoration.set(update.value, true) : docChanged ? Decoration.none : marks;
    },
    provide: (field) => EditorView.decorations.from(field),
  });
  return { effect, field };
}
const errorMarks = defineMarks();
const traceMarks = defineMarks();

/* Return the ranges of `doc` that differ from `original`. A deletion is an empty range. */
const findChanges = (original, doc) =>
  presentableDiff(original, doc.toString(), { scanLimit: 500 }).map(({ fromB, toB }) => [
    fromB,
    toB,
  ]);

function markChanges(original) {
  const changed = Decoration.mark({ class: "cl-changed" });
  const markRange = ([from, to]) => {
    if (from < to) return changed.range(from, to);
    const gap = Object.assign(document.createElement("span"), { className: "cl-changed" });
    return Decoration.widget({ widget: new ElementWidget(gap), side: 1 }).range(from);
  };
  return EditorView.decorations.compute(["doc"], ({ doc }) =>
    Decoration.set(findChanges(original, doc).map(markRange), true),
  );
}

/* Expose each line's indentation to CSS, which narrows it on a phone and aligns wrapped lines. */
const indentation = EditorView.decorations.compute(["doc"], ({ doc }) => {
  const marks = Array.from({ length: doc.lines }, (_, i) => {
    const { from, text } = doc.line(i + 1);
    const width = text.length - text.trimStart().length;
    const line = Decoration.line({ attributes: { style: `--indent: ${width}` } }).range(from);
    return width ? [line, Decoration.mark({ class: "cl-indent" }).range(from, from + width)] : line;
  });
  return Decoration.set(marks.flat(), true);
});

/* Create an editor. `label` is its accessible name and `hint` is the ID of its help text. */
export function createEditor(parent, { label, hint, original, onchange, onsubmit }) {
  const extensions = [
    lineNumbers(),
    highlightSpecialChars(),
    history(),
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
    original ? markChanges(original) : [],
    keymap.of([
      { key: "Mod-Enter", run: () => (onsubmit(), true) },
      ...defaultKeymap,
      ...historyKeymap,
      indentWithTab,
    ]),
    EditorView.contentAttributes.of({
      "aria-label": label,
      "aria-describedby": hint,
      tabindex: "0",
    }),
    EditorView.updateListener.of((update) => {
      if (update.docChanged) onchange();
    }),
  ];
  const view = new EditorView({ parent });
  const getLine = (number) =>
    view.state.doc.line(Math.min(Math.max(number, 1), view.state.doc.lines));

  /* Scroll to a position that is out of view. Unlike scrollIntoView, this never moves the page. */
  function reveal(position) {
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
  return {
    get text() {
      return view.state.doc.toString();
    },
    set text(value) {
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: value } });
    },
    load(doc) {
      const [[anchor] = [0]] = original ? findChanges(original, doc) : [];
      view.setState(EditorState.create({ doc, extensions }));
      reveal(anchor);
    },
    mark(line, message) {
      if (!line) return view.dispatch({ effects: errorMarks.effect.of([]) });
      const { from, to } = getLine(line);
      const element = document.createElement("div");
      Object.assign(element, { className: "cl-line-error", textContent: message });
      const marks = [
        Decoration.line({ class: "cl-bad-line" }).range(from),
        Decoration.widget({ widget: new ElementWidget(element), side: 1, block: true }).range(to),
      ];
      view.dispatch({ effects: [errorMarks.effect.of(marks), EditorView.scrollIntoView(from)] });
    },
    trace(lines) {
      const marks = lines.flatMap(({ line, values }) => {
        const { from, to } = getLine(line);
        const ran = Decoration.line({ class: "cl-ran" }).range(from);
        const note = values && Decoration.widget({ widget: new ElementWidget(values), side: 1 });
        return note ? [ran, note.range(to)] : [ran];
      });
      view.dispatch({ effects: traceMarks.effect.of(marks) });
      const key = lines.find(({ isKey }) => isKey) ?? lines[0];
      if (key && !view.state.field(errorMarks.field).size) reveal(getLine(key.line).from);
    },
    destroy: () => view.destroy(),
  };
}
