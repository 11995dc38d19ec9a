/* The line in which a widget says what it is asking Python, or why that failed. See tasks.ts. */

import { Button } from "./controls.tsx";
import { useKeptFocus } from "./hooks.ts";
import type { Tasks } from "./tasks.ts";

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
}

/** The progress of a widget's tasks, or the reason why one failed. */
export function Notice({ tasks, canCancel = true, retryLabel = "Try again" }: NoticeProps) {
  const ref = useKeptFocus();
  const status = tasks.status.value;
  return (
    <div ref={ref} class="cl-note" role="status">
      {status?.isBusy && <ProgressBar fraction={status.fraction} />}
      {status && <span>{status.text}</span>}
      {status?.isBusy && canCancel && <button onClick={() => tasks.cancel()}>Cancel</button>}
      {status?.retry && <button onClick={status.retry}>{retryLabel}</button>}
      {status?.isError && (
        <Button icon="close" class="cl-dismiss" label="Dismiss" onClick={() => tasks.dismiss()} />
      )}
    </div>
  );
}
