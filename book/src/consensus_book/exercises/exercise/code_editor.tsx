/* The text box for a draft: CodeMirror, or a textarea while that is loading or unavailable. */

import { useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { clamp, classes } from "#widgets/shared/values.ts";
import { type ElementRef, useLatest } from "#widgets/ui/hooks.ts";
import { Notice } from "#widgets/ui/notice.tsx";
import { useServices } from "#widgets/ui/services.ts";
import { type Tasks, useTasks } from "#widgets/ui/tasks.ts";
import type { Checked } from "./check.ts";
import type { createEditor, Editor, TracedLine } from "./codemirror.ts";
import type { Draft } from "./drafts.ts";
import { readInput } from "./spaces.ts";

const PRELOAD_MARGIN = "600px"; // Load CodeMirror this close to the viewport.

type CodeMirror = { createEditor: typeof createEditor };

interface Props {
  draft: Draft;
  label: string;
  /** Text that differs from this is highlighted. */
  original?: string;
  /** The last check, whose error is marked, and the lines that ran. An edit hides both. */
  checked: Checked | null;
  trace: TracedLine[];
  onSubmit(): void;
  /** Called when the reader clicks, types or scrolls. */
  onUse(): void;
}

export function CodeEditor(props: Props) {
  const { draft, onUse } = props;
  const host = useRef<HTMLDivElement>(null);
  const hintId = `cl-hint-${useId()}`;
  const loading = useTasks();
  const codeMirror = useCodeMirror(host, loading);
  const [isTyping, setTyping] = useState(false); // The textarea stays until it loses the focus.
  const isRich = codeMirror && !isTyping;
  return (
    <>
      <div
        ref={host}
        class={classes("cl-editor", isRich && "rich")}
        onPointerDown={onUse}
        onKeyDown={onUse}
        onWheel={onUse}
      >
        {isRich ? (
          <RichEditor key={draft.key} {...props} {...codeMirror} hintId={hintId} />
        ) : (
          <PlainEditor key={draft.key} {...props} onFocusChange={setTyping} />
        )}
      </div>
      {loading.status.value && <Notice tasks={loading} />}
      <p class="cl-hint" id={hintId}>
        Press Ctrl+Enter to check. Press Escape, then Tab, to leave the editor.
      </p>
    </>
  );
}

/** Load CodeMirror once an element is near the viewport. The result stays null if that fails. */
function useCodeMirror(element: ElementRef, tasks: Tasks) {
  const { load } = useServices();
  const [codeMirror, setCodeMirror] = useState<CodeMirror | null>(null);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        observer.disconnect();
        tasks.run("load", "load the editor", () => load("editor").then(setCodeMirror));
      },
      { rootMargin: PRELOAD_MARGIN },
    );
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return codeMirror;
}

function RichEditor(props: Props & CodeMirror & { hintId: string }) {
  const { draft, label, hintId, original, checked, trace, createEditor } = props;
  const [text, starter] = [draft.text.value, draft.starter.value];
  const result = checked?.code === text ? checked.result : null;
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<Editor>(null);
  const latest = useLatest(props);

  useLayoutEffect(() => {
    const created = createEditor(parent.current!, {
      key: draft.key,
      text,
      original,
      attributes: { "aria-label": label, "aria-describedby": hintId },
      onChange: draft.edit,
      onSubmit: () => latest.current.onSubmit(),
    });
    editor.current = created;
    return created.destroy;
  }, []);
  // Typing in an earlier step changes the starter code, but isn't this editor's to undo.
  useLayoutEffect(() => editor.current!.setText(text, false), [starter]);
  useLayoutEffect(() => editor.current!.setText(text), [text]);
  useLayoutEffect(() => editor.current!.mark(result?.line, result?.why), [checked]);
  useLayoutEffect(() => {
    editor.current!.trace(result ? trace.filter(({ line }) => line !== result.line) : []);
  }, [trace]);

  // Here Escape lets Tab leave the editor, so it must not close a dialog.
  return (
    <div ref={parent} onKeyDown={(event) => event.key === "Escape" && event.preventDefault()} />
  );
}

function PlainEditor(props: Props & { onFocusChange(hasFocus: boolean): void }) {
  const { draft, label, checked, onSubmit, onFocusChange } = props;
  const textarea = useRef<HTMLTextAreaElement>(null);
  const lines = draft.text.value.split("\n");

  useLayoutEffect(() => {
    const line = checked?.code === draft.text.value && checked.result.line;
    if (!line) return;
    const end = lines.slice(0, line).join("\n").length;
    textarea.current!.setSelectionRange(end - (lines[line - 1] ?? "").length, end);
  }, [checked]);

  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    event.stopPropagation(); // Otherwise a notebook would run the cell.
    onSubmit();
  }
  return (
    <textarea
      ref={textarea}
      aria-label={label}
      spellcheck={false}
      autocapitalize="off"
      wrap="off"
      rows={clamp(lines.length + 1, 8, 40)}
      value={draft.text.value}
      onInput={(event) => draft.edit(readInput(event.currentTarget, event))}
      onKeyDown={onKeyDown}
      onFocus={() => onFocusChange(true)}
      onBlur={() => onFocusChange(false)}
    />
  );
}
