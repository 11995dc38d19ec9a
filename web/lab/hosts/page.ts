/* The host for static pages. It mounts each widget's element, and sends its requests to Pyodide. */

import { getErrorMessage } from "../shared/values.ts";
import { loadFonts } from "../shared/text.ts";
import { unpack } from "../shared/unpack.ts";
import type { SendRequest, Services } from "../ui/services.ts";
import type { Address, Mount, Mounted, MountOptions } from "../ui/mount.tsx";
import { keepScrollPosition, mountLazily, waitForPaint } from "./lazy_mount.ts";
import { createLinks, listWidgets } from "./links.ts";
import { createLoader } from "./loader.ts";

export { createLinks, createLoader, loadFonts };

/** What book_widgets.py knows about the site. URLs are relative to this script. */
interface Site {
  /** The URL of each bundle, by name. */
  scripts?: Record<string, string>;
  /** The name of each widget's bundle, by kind. The default is `library`. */
  bundles?: Record<string, string>;
  /** The URLs of the Python runtime, if the site has one. */
  python?: Record<string, string>;
}

const payloads = new WeakMap<HTMLElement, Promise<any>>();

function getPayload(element: HTMLElement) {
  // Sphinx highlights search terms even inside a script, and `text` would leave those out.
  const read = async ({ type, textContent }: HTMLScriptElement) =>
    type === "application/json" ? JSON.parse(textContent!) : unpack(textContent!);
  if (!payloads.has(element)) payloads.set(element, read(element.querySelector("script")!));
  return payloads.get(element)!;
}

const waitForEvent = (name: string) =>
  new Promise<Event>((resolve) => document.addEventListener(name, resolve, { once: true }));

function createServices({ scripts = {}, python }: Site) {
  const base = (document.currentScript as HTMLScriptElement).src;
  const resolve = (url: string) => new URL(url, base).href;
  const load = createLoader((name) => resolve(scripts[name]));
  let client: SendRequest | undefined;

  const request: SendRequest = async (message, options) => {
    const { connect } = await load("python");
    const urls = Object.entries(python!).map(([name, url]) => [name, resolve(url)]);
    client ??= connect(Object.fromEntries(urls)) as SendRequest;
    return client(message, options);
  };
  function findEditor(classes: string[]) {
    const listings = document.querySelector<HTMLMetaElement>("meta[name=listings]")?.content;
    const name = listings?.split(" ").find((name) => classes.includes(name));
    return name ? async () => (await load("book")).openEditor(name, services) : undefined;
  }
  let isPreloaded = false;
  function preload() {
    if (!isPreloaded) warmUp(services);
    isPreloaded = true;
  }
  const services = {
    request: python ? request : null,
    load,
    preload,
    findEditor,
    canAutoplay: true,
  };
  return services;
}

/** Start Python, which is a large download, so that the first request is fast, unless the reader saves data. */
function warmUp({ request, load }: Services) {
  const { connection } = navigator as { connection?: { saveData: boolean } };
  if (!request || location.protocol === "file:" || connection?.saveData) return;
  const figure = listWidgets().find(({ dataset }) => /^(figure|stage)$/.test(dataset.widget!));
  (window.requestIdleCallback ?? setTimeout)(async () => {
    const python = await load("python").catch(() => null); // The first request will report this.
    python?.warmUp(request, figure ? await getPayload(figure) : {});
  });
}

/** Call a function when the reader first clicks or types in a widget that may need Python. */
function onFirstUse(callback: () => void) {
  const controller = new AbortController();
  function listener({ target }: Event) {
    if (!(target as Element).closest?.("[data-widget]:not(.cl-experiment)")) return;
    controller.abort();
    callback();
  }
  for (const type of ["pointerup", "keydown"])
    addEventListener(type, listener, { capture: true, signal: controller.signal });
}

/** Say under a widget's static fallback why its bundle didn't load. */
function showLoadError(element: HTMLElement, error: unknown, retry: () => void) {
  const note = Object.assign(document.createElement("p"), { className: "cl-load-error" });
  note.setAttribute("role", "status");
  note.append(getErrorMessage(error));
  if ((error as { again?: boolean }).again) {
    const button = Object.assign(document.createElement("button"), { textContent: "Try again" });
    button.addEventListener("click", retry);
    note.append(" ", button);
  }
  element.append(note);
}

/** Return a function that mounts a widget, unless it is mounted already. */
function createMounter(
  services: Services,
  loadBundle: (element: HTMLElement) => Promise<{ mount: Mount }>,
  getAddress: (element: HTMLElement) => Address,
) {
  const widgets = new WeakMap<HTMLElement, Promise<Mounted | undefined>>();

  async function render(element: HTMLElement) {
    element.querySelector(".cl-load-error")?.remove();
    const fallback = element.querySelectorAll(":scope > :not(script)");
    const [bundle, payload] = await Promise.all([
      loadBundle(element).catch((error) => {
        widgets.delete(element);
        showLoadError(element, error, () => mount(element));
      }),
      getPayload(element),
      loadFonts(),
    ]);
    if (!bundle) return;
    const { request } = services;
    const options: MountOptions = {
      ...services,
      request: request && ((data, more) => request(data, { ...more, source: payload.source })),
      address: getAddress(element),
    };
    // Print the static fallback instead of the widget.
    addEventListener("beforeprint", () => element.append(...fallback));
    addEventListener("afterprint", () => {
      if (element.matches(".cl-stage")) fallback.forEach((part) => part.remove());
    });
    const kind = element.dataset.widget!;
    return keepScrollPosition(element, () => bundle.mount(element, kind, payload, options));
  }
  function mount(element: HTMLElement) {
    const report = (error: unknown) =>
      void console.error(`The ${element.dataset.widget} failed to start:`, error);
    if (!widgets.has(element)) widgets.set(element, render(element).catch(report));
    return widgets.get(element)!;
  }
  return mount;
}

/** Mount the page's widgets, starting with the one that announces itself while the page loads. */
export async function start(site: Site = {}) {
  const services = createServices(site);
  const loadBundle = ({ dataset }: HTMLElement) =>
    services.load(site.bundles?.[dataset.widget!] ?? "library");
  const links = createLinks(getPayload);
  const mount = createMounter(services, loadBundle, links.getAddress);

  onFirstUse(services.preload);

  const parsed = waitForEvent("DOMContentLoaded");
  const { target } = await Promise.race([waitForEvent("first-widget"), parsed]);
  if (target instanceof HTMLElement) await mount(target);
  await Promise.all([waitForPaint(), parsed]);
  document.dispatchEvent(new Event("first-frame"));

  addEventListener("hashchange", () => links.follow(mount));
  await links.follow(mount);
  await mountLazily(listWidgets(), mount);
  document.dispatchEvent(new Event("window-drawn"));
  // The remaining widgets then work offline, and after a deployment. Mounting reports a failure.
  for (const element of listWidgets()) loadBundle(element).catch(() => {});
}
