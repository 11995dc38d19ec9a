/* The line in which a widget says what it is asking Python, or why that failed. See tasks.ts. */

import { classes } from "../shared/values.ts";
import { Button } from "./controls.tsx";
import { useKeptFocus } from "./hooks.ts";
import { LiveRegion } from "./live_region.tsx";
import type { Tasks } from "./tasks.ts";
import { Text } from "./text.tsx";

/** A bar that is filled to a fraction from 0 to 1. Without one, it only shows activity. */
export function ProgressBar({ fraction }: { fraction?: number }) {
  if (fraction === undefined) return <i class="bar" />;
  const percent = Math.round(100 * fraction);
  return (
    <i
      class="bar"
      role="progressbar"
      aria-label="Download"
      aria-valuenow={percent}
      style={{ "--filled": `${percent}%` }}
    />
  );
}

interface NoticeProps {
  tasks: Tasks;
  canCancel?: boolean;
  retryLabel?: string;
  isMuted?: boolean;
}

/** The progress of a widget's tasks, or the reason why one failed. */
export function Notice({
  tasks,
  canCancel = true,
  retryLabel = "Try again",
  isMuted,
}: NoticeProps) {
  const ref = useKeptFocus();
  const status = tasks.status.value;
  return (
    <LiveRegion
      ref={ref}
      class={classes("cl-note", status?.isDelayed && "delayed")}
      role="status"
      isMuted={isMuted}
    >
      {status?.isBusy && <ProgressBar fraction={status.fraction} />}
      {status && <Text>{status.text}</Text>}
      {status?.isBusy && canCancel && <Button text="Cancel" onClick={() => tasks.cancel()} />}
      {status?.retry && <Button text={retryLabel} onClick={status.retry} />}
      {status?.isError && (
        <Button icon="close" class="cl-dismiss" label="Dismiss" onClick={() => tasks.dismiss()} />
      )}
    </LiveRegion>
  );
}
