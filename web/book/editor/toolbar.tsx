/* The buttons under the code. */

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { classes } from "#lab/shared/values.ts";
import { Button } from "#lab/ui/controls.tsx";
import { useAfterRender } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Announcement, LiveRegion } from "#lab/ui/live_region.tsx";
import { Notice } from "#lab/ui/notice.tsx";
import { Text } from "#lab/ui/text.tsx";
import { addCheck, addContext, download } from "./download.ts";
import type { ModelProps } from "./model.ts";
import type { CheckResult } from "./payload.ts";
import { TIME_LIMIT } from "./settings.ts";

const NOT_SAVED = "This browser can't save your code. Download it before you leave the page.";
const SAVE_FAILED =
  "The notebook wasn't saved, so its file doesn't have this code. Save it again, or press Download.";
const RESTORE_TOOLTIP = "Bring back code that you reset or replaced. Press again for older code.";

/** Return what a screen reader says when a check ends. */
const summarize = ({ headline, note, comparison, why }: CheckResult) =>
  [`${headline}.`, note ?? comparison, why].join(" ");

/** `children` are more buttons. */
export function Toolbar({ model, children }: ModelProps & { children?: ComponentChildren }) {
  const { tasks, payload, menus } = model;
  const draft = model.draft.value;
  const isRunning = tasks.isPending();
  const latest = model.checked.value?.latest?.value ?? model.checked.value;
  const warning = draft.origin.value === undefined ? NOT_SAVED : SAVE_FAILED;
  const checkButton = useRef<HTMLButtonElement>(null);
  const restoreButton = useRef<HTMLButtonElement>(null);
  const afterRender = useAfterRender();

  function downloadCode() {
    const starter = payload.class_name ? payload.templates[0].code : "";
    const code = draft.text.value;
    const file = payload.budgets
      ? addCheck(code, menus.system.value, draft.property.value, menus.get(TIME_LIMIT))
      : addContext(code, payload.context ?? starter);
    download(`${payload.name}.py`, file);
  }
  function reset() {
    draft.reset();
    afterRender(() => (restoreButton.current ?? checkButton.current)?.focus()); // Reset is now disabled.
  }
  return (
    <>
      <LiveRegion as="p" class="cl-save-warning" role="status">
        <Text>{!draft.isSaved.value && warning}</Text>
      </LiveRegion>
      <div class="cl-tools">
        <button
          ref={checkButton}
          class={classes("cl-go", isRunning ? "checking" : "cl-accented")}
          onClick={() => (isRunning ? tasks.cancel() : model.check())}
        >
          <Icon name={isRunning ? "stop" : "play"} />
          <Text>{isRunning ? "Cancel" : "Check"}</Text>
        </button>
        <Notice tasks={tasks} canCancel={false} />
        {draft.canRestore.value && (
          <Button
            icon="undo"
            text="Restore my code"
            title={RESTORE_TOOLTIP}
            ref={restoreButton}
            onClick={draft.restore}
          />
        )}
        <Button icon="save" text="Download" onClick={downloadCode} />
        <Button icon="reset" text="Reset" disabled={!draft.canReset.value} onClick={reset} />
        {children}
        <Announcement>{latest && !isRunning && summarize(latest)}</Announcement>
      </div>
    </>
  );
}
