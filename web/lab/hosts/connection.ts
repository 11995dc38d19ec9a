/* Watches a notebook's kernel, and the connection to it, for whatever keeps a reply from coming. */

interface JupyterSignal {
  connect(slot: (kernel: unknown, status: string) => void): void;
  disconnect(slot: (kernel: unknown, status: string) => void): void;
}

export interface Kernel {
  statusChanged: JupyterSignal;
  connectionStatus?: string;
  connectionStatusChanged?: JupyterSignal;
  isDisposed?: boolean;
}

export interface Outage {
  text: string;
  /** Whether Jupyter is still trying to reconnect. If it succeeds, the reply comes after all. */
  isRetrying: boolean;
}

export const KERNEL_LOST =
  "The kernel has restarted or stopped. In the Kernel menu, choose Restart Kernel and Run All Cells.";
const RECONNECTING =
  "The connection to the server is lost. Jupyter is trying to reconnect. " +
  "To keep the code in an editor, press its Download button.";
const DISCONNECTED =
  "The connection to the server is lost. To keep the code in an editor, press its Download button. " +
  "If the server is still running, choose Reconnect to Kernel in the Kernel menu.";
/** A shorter disconnection isn't worth a message. */
const GRACE_MS = 3000;

/**
 * Call `report` when an outage begins or worsens, and with null when it ends. It is never called
 * before this returns. Return a function that stops watching.
 */
export function watchKernel(
  kernel: Kernel | null | undefined,
  report: (outage: Outage | null) => void,
) {
  let timer: ReturnType<typeof setTimeout> | undefined;

  function onStatus(_: unknown, status: string) {
    if (!/restarting|dead/.test(status)) return;
    stop(); // The widget is gone from the kernel, even if the connection comes back.
    report({ text: KERNEL_LOST, isRetrying: false });
  }
  function onConnection(_: unknown, status?: string) {
    if (kernel?.isDisposed) return onStatus(kernel, "dead");
    if (status === "connecting") {
      timer ??= setTimeout(() => report({ text: RECONNECTING, isRetrying: true }), GRACE_MS);
      return;
    }
    clearTimeout(timer);
    timer = undefined;
    report(status === "disconnected" ? { text: DISCONNECTED, isRetrying: false } : null);
  }
  function stop() {
    clearTimeout(firstLook);
    clearTimeout(timer);
    kernel?.statusChanged.disconnect(onStatus);
    kernel?.connectionStatusChanged?.disconnect(onConnection);
  }

  const firstLook = setTimeout(() => onConnection(kernel, kernel?.connectionStatus));
  kernel?.statusChanged.connect(onStatus);
  kernel?.connectionStatusChanged?.connect(onConnection);
  return stop;
}
