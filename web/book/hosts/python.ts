/* The entry point of the `python` bundle, which answers a static page's requests with Pyodide. */

import type { StagePayload } from "#lab/player/session.ts";
import type { SendRequest } from "#lab/ui/services.ts";
import { PyodideClient } from "./pyodide_client.ts";
import type { Runtime } from "./worker.ts";

/** The bundled worker.ts, which web/scripts/bundle.mjs substitutes. */
declare const WORKER_SOURCE: string;

const WARM_UP_STEPS = [0, 4, 8];

/** Return a function that sends a request to Python. The first call starts the worker. */
export function connect(runtime: Runtime) {
  // A worker from a Blob URL inherits the page's Content-Security-Policy.
  const url = URL.createObjectURL(new Blob([WORKER_SOURCE], { type: "text/javascript" }));
  return new PyodideClient(() => new Worker(url, { type: "module" }), runtime).request;
}

/**
 * Send a few typical requests and discard the replies, so that Python imports the protocol and
 * memoizes its handlers. With an empty payload, the requests name no run and only start Python.
 */
export async function warmUp(request: SendRequest, { entries, source }: Partial<StagePayload>) {
  // Take the recorded run of the first entry's first seed. The rest of `branches` fork from it.
  const [branches] = entries?.[0].seeds ?? [];
  const [original] = branches ?? [];
  const { run, steps = [] } = original ?? {};
  try {
    for (const at of WARM_UP_STEPS)
      await request({ type: "extend", run, at, event: steps[at] }, { source });
  } catch {
    // The next real request will report the error.
  }
}
