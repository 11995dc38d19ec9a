/* The line in which a widget says what it is asking Python, or why that failed. See tasks.ts. */

import { Button } from "./controls.tsx";
import { useKeptFocus } from "./hooks.ts";
import type { Tasks } from "./tasks.ts";

/** The progress of a widget's tasks, or the reason why one failed. */
export function Notice({ tasks, canCancel = true }: { tasks: Tasks; canCancel?: boolean }) {
  const ref = useKeptFocus();
  const status = tasks.status.value;
  return (
    <div ref={ref} class="cl-note" role="status">
      {status?.isBusy && <i class="bar" />}
      {status && <span>{status.text}</span>}
      {status?.isBusy && canCancel && <button onClick={() => tasks.cancel()}>Cancel</button>}
      {status?.retry && <button onClick={status.retry}>Try again</button>}
      {status?.isError && (
        <Button icon="close" class="cl-dismiss" label="Dismiss" onClick={() => tasks.dismiss()} />
      )}
    </div>
  );
}
