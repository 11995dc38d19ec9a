/*
 * A worker without network access, for code from shared links. It runs in an opaque-origin iframe
 * under a strict Content Security Policy, so the page fetches Pyodide's files on its behalf.
 */

const FILES = [
  "pyodide.mjs",
  "pyodide.asm.mjs",
  "pyodide.asm.wasm",
  "pyodide-lock.json",
  "python_stdlib.zip",
];
const VIRTUAL_ORIGIN = "https://sandbox.invalid/"; // never contacted; served from memory
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline' 'unsafe-eval' data:; worker-src data:";
const FRAME = `<!doctype html><meta http-equiv="Content-Security-Policy" content="${POLICY}"><script>
onmessage = ({ data: script, ports: [port] }) => {
  const worker = new Worker("data:text/javascript," + encodeURIComponent(script), { type: "module" });
  worker.onmessage = ({ data }) => port.postMessage({ data });
  worker.onerror = ({ message }) => port.postMessage({ error: message || "the worker failed to start" });
  port.onmessage = ({ data }) => worker.postMessage(data);
};
</script>`;

/** @param {string} url */
async function fetchBytes(url) {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status}`);
  return response.arrayBuffer();
}

/**
 * Create a sandboxed worker with the subset of the Worker API that pyodide_client.js uses.
 *
 * @param {string} script
 */
export function createSandboxedWorker(script) {
  const frame = document.createElement("iframe");
  const { port1: port, port2: framePort } = new MessageChannel();
  /** @type {{ onmessage: any, onerror: any, onmessageerror: any }} */
  const handlers = { onmessage: null, onerror: null, onmessageerror: null };
  frame.setAttribute("sandbox", "allow-scripts");
  frame.setAttribute("srcdoc", FRAME);
  frame.hidden = true;
  const ready = new Promise((resolve) => frame.addEventListener("load", resolve, { once: true }));
  document.body.append(frame);
  port.onmessage = ({ data }) =>
    "error" in data ? handlers.onerror?.(data) : handlers.onmessage?.({ data: data.data });

  /** @param {{ pyodide: string, wheel: string, memory: string }} places */
  async function start({ pyodide, wheel, memory }) {
    const urls = [...FILES.map((name) => pyodide + name), wheel, memory];
    const contents = await Promise.all(urls.map(fetchBytes));
    await ready;
    const names = [...FILES, "wheel", "memory"];
    const files = Object.fromEntries(names.map((name, i) => [name, contents[i]]));
    frame.contentWindow?.postMessage(script, "*", [framePort]);
    const [wheelUrl, snapshotUrl] = [`${VIRTUAL_ORIGIN}wheel`, `${VIRTUAL_ORIGIN}memory`];
    port.postMessage(
      { pyodide: VIRTUAL_ORIGIN, wheel: wheelUrl, memory: snapshotUrl, files },
      contents,
    );
  }
  /** @type {Promise<void> | null} */
  let startup = null;
  return Object.assign(handlers, {
    /** @param {any} message */
    postMessage(message) {
      if (startup) startup.then(() => port.postMessage(message));
      else startup = start(message);
      startup.catch((error) => handlers.onerror?.(error));
    },
    terminate() {
      port.close();
      frame.remove();
    },
  });
}
