/* The static page host. Mounts each widget with its payload and routes its requests to Pyodide. */

import { createLoader } from "./loader.js";
import { unpack } from "./decompress.js";

/** @type {Record<string, string>} */
const sources = (window.consensusLab ??= {}); // filled in by the module scripts
const settings = SETTINGS; // injected by book_widgets.py
const scriptUrl = /** @type {HTMLScriptElement} */ (document.currentScript).src;

/** @param {string} name */
async function getSource(name) {
  if (!(name in sources) && name in settings.modules) {
    await new Promise((resolve) => {
      const script = document.createElement("script");
      script.src = new URL(`module-${name}-${settings.modules[name]}.js`, scriptUrl).href;
      script.onload = script.onerror = resolve;
      document.head.append(script);
    });
  }
  if (!(name in sources)) throw new Error(`The module ${name} could not be loaded.`);
  return sources[name];
}
const load = createLoader(getSource);

/** @type {any} */
let client; // created on first use
/**
 * @param {Message} message
 * @param {RequestOptions} options
 */
async function request(message, options) {
  const [{ createPyodideClient }, worker] = await Promise.all([
    load("pyodide_client"),
    getSource("worker"),
  ]);
  client ??= createPyodideClient({
    pyodide: new URL(settings.pyodide, scriptUrl).href,
    wheel: new URL(settings.wheel, scriptUrl).href,
    memory: new URL(settings.memory, scriptUrl).href,
    worker,
  });
  return client(message, options);
}

const services = { request: settings.pyodide && request, load };

/**
 * Return a function that opens the editor for one of some classes, if the page has their listing.
 *
 * @param {string[]} classes
 */
function findEditor(classes) {
  const listings = document.querySelector("meta[name=listings]")?.getAttribute("content");
  const name = listings?.split(" ").find((name) => classes.includes(name));
  return name && (async () => (await load("listing")).openEditor(name, services));
}

/** @type {WeakMap<HTMLElement, Promise<any>>} */
const payloads = new WeakMap();
/** @param {HTMLElement} element */
function getPayload(element) {
  if (!payloads.has(element)) payloads.set(element, readPayload(element));
  return /** @type {Promise<any>} */ (payloads.get(element));
}
/** @param {HTMLElement} element */
async function readPayload(element) {
  /** @type {HTMLScriptElement | null} */
  const script = element.querySelector('script[type^="application/"]');
  const text = script?.textContent ?? "";
  return script?.type === "application/json" ? JSON.parse(text) : unpack(text);
}

/**
 * @param {HTMLElement} element
 * @param {object} [extraOptions]
 */
async function mountWidget(element, extraOptions) {
  const { widget = "" } = element.dataset;
  const fallback = element.querySelectorAll(":scope > :not(script)");
  try {
    const [module, payload] = await Promise.all([load(widget), getPayload(element)]);
    /**
     * @param {Message} message
     * @param {RequestOptions} options
     */
    const requestWithSource = (message, options) =>
      request(message, { ...options, source: payload.source });
    const mounted = module.mount(element, payload, {
      request: settings.pyodide && requestWithSource,
      load,
      findEditor,
      ...extraOptions,
    });
    // Print the static fallback instead of the widget.
    addEventListener("beforeprint", () => element.append(...fallback));
    addEventListener("afterprint", () => fallback.forEach((part) => part.remove()));
    return mounted;
  } catch (error) {
    console.error(`The ${widget} failed to start:`, error);
  }
}

/* Wait for the next paint. The timeout covers background tabs, which don't paint. */
const waitForPaint = () =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, 200);
  });

/** @param {string} name */
const waitForEvent = (name) =>
  new Promise((resolve) => document.addEventListener(name, resolve, { once: true }));

/* Mount the first widget while the page is still loading, before any other script runs. */
async function mountAll() {
  const domReady = document.readyState === "loading" ? waitForEvent("DOMContentLoaded") : null;
  /** @returns {HTMLElement | null} */
  const findFirstWidget = () => document.querySelector("[data-widget]");
  for (const name in sources) if (name !== "shared") load(name).catch(() => {}); // preload only
  if (!findFirstWidget()) await Promise.race([waitForEvent("first-widget"), domReady]);
  const first = findFirstWidget();
  if (first) await (await mountWidget(first))?.ready;
  const lazyMount = load("lazy_mount");
  await Promise.all([waitForPaint(), domReady]);
  document.dispatchEvent(new Event("first-frame"));
  const { mountLazily } = await lazyMount;
  await mountLazily({ getPayload, mountWidget, waitForPaint, ...services });
  document.dispatchEvent(new Event("window-drawn"));
}
if (new URLSearchParams(location.search).has("embed"))
  load("embed").then(({ showEmbedded }) => showEmbedded(getPayload, mountWidget), mountAll);
else mountAll();
