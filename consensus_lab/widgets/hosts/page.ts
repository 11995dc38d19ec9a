/* The host for static pages. It mounts each widget's element, and sends its requests to Pyodide. */

import { unpack } from "../shared/unpack.ts";
import type { SendRequest, Services } from "../ui/services.ts";
import type { Mount, MountedWidget } from "./bundles.ts";
import { keepScrollPosition, mountLazily, waitForPaint } from "./lazy_mount.ts";
import { createLinks, listWidgets } from "./links.ts";
import { createLoader } from "./loader.ts";

export { createLinks, createLoader };

/** What book_widgets.py knows about the site. URLs are relative to this script. */
interface Site {
  /** The URL of each bundle, by name. */
  scripts?: Record<string, string>;
  /** The name of each widget's bundle, by kind. The default is `library`. */
  bundles?: Record<string, string>;
  /** The URLs of the Python runtime, if the site has one. */
  python?: Record<string, string>;
}

/** Cache a function's result for each element. */
function memoize<T>(compute: (element: HTMLElement) => T) {
  const results = new WeakMap<HTMLElement, T>();
  return (element: HTMLElement) => {
    if (!results.has(element)) results.set(element, compute(element));
    return results.get(element)!;
  };
}

const getPayload = memoize(async (element): Promise<any> => {
  const { type, text } = element.querySelector("script")!;
  return type === "application/json" ? JSON.parse(text) : unpack(text);
});

const waitForEvent = (name: string) =>
  new Promise((resolve) => document.addEventListener(name, resolve, { once: true }));

function createServices({ scripts = {}, python }: Site): Services {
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
  const services = { request: python ? request : null, load, findEditor };
  return services;
}

/** Start Python in idle time, so that the first request is fast, unless the reader saves data. */
function warmUp({ request, load }: Services) {
  const { connection } = navigator as { connection?: { saveData: boolean } };
  if (!request || location.protocol === "file:" || connection?.saveData) return;
  const figure = listWidgets().find(({ dataset }) => /^(figure|stage)$/.test(dataset.widget!));
  (window.requestIdleCallback ?? setTimeout)(async () => {
    const python = await load("python").catch(() => null); // The first request will report this.
    python?.warmUp(request, figure ? await getPayload(figure) : {});
  });
}

/** Mount the page's widgets. The first one is drawn while the rest of the page is still loading. */
export async function start(site: Site = {}) {
  const services = createServices(site);
  const { request, load } = services;
  const links = createLinks(getPayload);

  const mount = memoize(async (element): Promise<MountedWidget | undefined> => {
    const kind = element.dataset.widget!;
    const fallback = element.querySelectorAll(":scope > :not(script)");
    try {
      const [bundle, payload] = await Promise.all([
        load(site.bundles?.[kind] ?? "library") as Promise<{ mount: Mount }>,
        getPayload(element),
      ]);
      const options: Parameters<Mount>[3] = {
        ...services,
        request: request && ((data, more) => request(data, { ...more, source: payload.source })),
        address: links.getAddress(element),
      };
      // Print the static fallback instead of the widget.
      addEventListener("beforeprint", () => element.append(...fallback));
      addEventListener("afterprint", () => fallback.forEach((part) => part.remove()));
      return await keepScrollPosition(element, () => bundle.mount(element, kind, payload, options));
    } catch (error) {
      console.error(`The ${kind} failed to start:`, error);
    }
  });

  const parsed = document.readyState === "loading" ? waitForEvent("DOMContentLoaded") : null;
  if (!listWidgets().length) await Promise.race([waitForEvent("first-widget"), parsed]);
  const [first] = listWidgets();
  if (first) await mount(first);
  await Promise.all([waitForPaint(), parsed]);
  document.dispatchEvent(new Event("first-frame"));

  addEventListener("hashchange", () => links.follow(mount));
  await links.follow(mount);
  let isWarm = false;
  await mountLazily(listWidgets(), mount, () => {
    if (!isWarm) warmUp(services);
    isWarm = true;
  });
  document.dispatchEvent(new Event("window-drawn"));
}
