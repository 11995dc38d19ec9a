/* The widgets of a page: each gets its module, its payload, and Python where it asks for more than was recorded. */

import { createLoader } from "./loader.js";
import { unpack } from "./packed.js";

/** @type {Record<string, string>} */
const texts = (window.consensusLab ??= {}); // name -> text, once its script has run
const settings = SETTINGS; // put here by book_widgets.py
const here = /** @type {HTMLScriptElement} */ (document.currentScript).src;

/** @param {string} name */
async function textOf(name) {
  if (!(name in texts) && name in settings.modules) {
    await new Promise((done) => {
      const script = document.createElement("script");
      script.src = new URL(`module-${name}-${settings.modules[name]}.js`, here).href;
      script.onload = script.onerror = done;
      document.head.append(script);
    });
  }
  if (!(name in texts)) throw new Error(`The module ${name} could not be loaded.`);
  return texts[name];
}
const load = createLoader(textOf);

/* Python's own parts are loaded at the first question, and not for a reader who only plays. */
/** @type {Record<string, any>} */
const pythons = {}; // one for the page, and a sealed one for code that came with a link
/**
 * @param {Message} message
 * @param {RequestOptions} options
 */
async function request(message, options) {
  const home = options.sealed ? "sealed" : "python";
  const [{ createPython }, { createSealedWorker }, worker] = await Promise.all([
    load("python"),
    load(home),
    textOf("worker"),
  ]);
  pythons[home] ??= createPython({
    pyodide: new URL(settings.pyodide, here).href,
    wheel: new URL(settings.wheel, here).href,
    memory: new URL(settings.memory, here).href,
    worker,
    start: createSealedWorker,
  });
  return pythons[home](message, options);
}

/** @type {WeakMap<HTMLElement, Promise<any>>} */
const payloads = new WeakMap();
/** @param {HTMLElement} element */
function payloadOf(element) {
  if (!payloads.has(element)) payloads.set(element, read(element));
  return /** @type {Promise<any>} */ (payloads.get(element));
}
/** @param {HTMLElement} element */
async function read(element) {
  /** @type {HTMLScriptElement | null} */
  const script = element.querySelector('script[type^="application/"]');
  const text = script?.textContent ?? "";
  return script?.type === "application/json" ? JSON.parse(text) : unpack(text);
}

/**
 * @param {HTMLElement} element
 * @param {object} [more]
 */
async function start(element, more) {
  const { widget = "" } = element.dataset;
  const still = element.querySelectorAll(":scope > :not(script)");
  try {
    const [module, payload] = await Promise.all([load(widget), payloadOf(element)]);
    /**
     * @param {Message} message
     * @param {RequestOptions} options
     */
    const ask = (message, options) => request(message, { ...options, source: payload.source });
    const mounted = module.mount(element, payload, {
      request: settings.pyodide && ask,
      load,
      ...more,
    });
    // On paper it is its picture and its transcript again, or a question with its answer.
    addEventListener("beforeprint", () => element.append(...still));
    addEventListener("afterprint", () => still.forEach((part) => part.remove()));
    return mounted;
  } catch (error) {
    console.error(`The ${widget} did not start:`, error);
  }
}

/* A frame is painted; or the page is in a tab behind others, where none is. */
const painted = () =>
  new Promise((done) => {
    requestAnimationFrame(() => setTimeout(done));
    setTimeout(done, 200);
  });

/** @param {string} name */
const happened = (name) =>
  new Promise((done) => document.addEventListener(name, done, { once: true }));

/* The first widget is drawn while the rest of the page is on its way, and what else the page runs waits for that. */
async function startAll() {
  const whole = document.readyState === "loading" ? happened("DOMContentLoaded") : null;
  /** @returns {HTMLElement | null} */
  const firstOf = () => document.querySelector("[data-widget]");
  for (const name in texts) if (name !== "shared") load(name).catch(() => {}); // whoever asks for it again is told
  if (!firstOf()) await Promise.race([happened("first-widget"), whole]);
  const first = firstOf();
  if (first) await (await start(first))?.ready;
  const near = load("near");
  await Promise.all([painted(), whole]);
  document.dispatchEvent(new Event("first-frame"));
  const { startNear } = await near;
  await startNear({ payloadOf, start, painted, load, request: settings.pyodide && request });
  document.dispatchEvent(new Event("window-drawn"));
}
if (new URLSearchParams(location.search).has("embed"))
  load("alone").then(({ showAlone }) => showAlone(payloadOf, start), startAll);
else startAll();
