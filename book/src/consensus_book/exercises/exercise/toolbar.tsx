/* The buttons under the code. */

import { useRef } from "preact/hooks";
import { classes } from "#widgets/shared/values.ts";
import { useAfterRender } from "#widgets/ui/hooks.ts";
import { Icon } from "#widgets/ui/icons.tsx";
import { Notice } from "#widgets/ui/notice.tsx";
import type { Check } from "./check.ts";
import type { Draft } from "./drafts.ts";

const NOT_SAVED = "This browser can't save your code. Download it before you leave the page.";

function download(name: string, code: string) {
  const href = URL.createObjectURL(new Blob([code], { type: "text/x-python" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 1000);
}

export function Toolbar({
  fileName,
  draft,
  check,
}: {
  fileName: string;
  draft: Draft;
  check: Check;
}) {
  const { tasks } = check;
  const isRunning = tasks.isPending();
  const { headline, comparison, why } = check.checked.value?.result ?? {};
  const restoreButton = useRef<HTMLButtonElement>(null);
  const afterRender = useAfterRender();

  function reset() {
    draft.reset();
    afterRender(() => restoreButton.current?.focus()); // Reset is now disabled.
  }
  return (
    <>
      <p class="cl-save-warning" role="status">
        {!draft.isSaved.value && NOT_SAVED}
      </p>
      <div class="cl-tools">
        <button
          type="button"
          class={classes("cl-go", isRunning && "checking")}
          onClick={() => (isRunning ? tasks.cancel() : check.start("check"))}
        >
          <Icon name={isRunning ? "stop" : "play"} />
          {isRunning ? "Cancel" : "Check"}
        </button>
        <Notice tasks={tasks} canCancel={false} />
        {draft.canRestore.value && (
          <button type="button" ref={restoreButton} onClick={draft.restore}>
            <Icon name="undo" />
            Restore my code
          </button>
        )}
        <button type="button" onClick={() => download(fileName, draft.text.value)}>
          <Icon name="save" />
          Download
        </button>
        <button type="button" disabled={!draft.canReset.value} onClick={reset}>
          <Icon name="reset" />
          Reset
        </button>
        <span class="vh" role="status">
          {headline && !isRunning && [`${headline}.`, comparison, why].join(" ")}
        </span>
      </div>
    </>
  );
}
