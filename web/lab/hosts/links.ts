/*
 * Links to a widget on a page: `#figure=ID&nth=2&step=5`. The host finds the widget from `figure`
 * and, if several widgets have that ID, from `nth`. The widget interprets the rest. Links to an
 * event in Explore, `#run=ID`, and to a listing's suggested edit, `#edit=ID`, work the same way.
 */

import type { Mounted } from "../ui/mount.tsx";

const ID_KEYS = ["figure", "run", "edit"];
const MISSING_TARGET = "Your link is to a figure or an example that is no longer on this page.";

/** The parts of a payload that have IDs. An experiment has `frames`. */
interface Linkable {
  entries?: { id: string; title?: string }[];
  frames?: { figure?: Linkable }[];
}

const getId = (query: URLSearchParams) => ID_KEYS.map((key) => query.get(key)).find(Boolean);

function findEntry({ entries = [], frames = [] }: Linkable, id?: string | null) {
  const framed = frames.flatMap(({ figure }) => figure?.entries ?? []);
  return [...entries, ...framed].find((entry) => entry.id === id);
}

function isInView(element: HTMLElement) {
  const { top, bottom } = (element.closest(".cell") ?? element).getBoundingClientRect();
  return top < innerHeight && bottom > 0;
}

/** Say at the bottom of the window that a link leads nowhere. */
function showMissingTarget() {
  const notice = document.createElement("div");
  notice.className = "cl-stage cl-missing-target";
  notice.setAttribute("role", "alert");
  const button = document.createElement("button");
  button.textContent = "Dismiss";
  button.addEventListener("click", () => notice.remove());
  notice.append(MISSING_TARGET, button);
  document.querySelector("main")!.prepend(notice);
}

/** Name a linked figure and its site, because on a phone the figure fills the screen. */
function showLabel(element: HTMLElement, title = "") {
  const site = document.querySelector<HTMLMetaElement>("meta[name=application-name]");
  const heading = document.createElement("b");
  heading.textContent = title;
  const source = document.createElement("span");
  source.textContent = site?.content ?? "";
  const label = document.createElement("div");
  label.className = "cl-stage cl-link-label";
  label.append(heading, source);
  document.querySelector(".cl-link-label")?.remove();
  element.before(label);
}

/** Return the page's widgets in document order, apart from those inside another widget. */
export const listWidgets = () => [
  ...document.querySelectorAll<HTMLElement>("[data-widget]:not([data-widget] *)"),
];

export function createLinks(getPayload: (element: HTMLElement) => Promise<Linkable>) {
  /** Return the widgets that have an ID. An invalid payload is reported when its widget mounts. */
  async function findWidgets(id?: string | null) {
    const elements = listWidgets();
    const payloads = await Promise.all(elements.map((one) => getPayload(one).catch(() => null)));
    return elements.filter((_, i) => findEntry(payloads[i] ?? {}, id));
  }

  /** Return a widget's `Address` (see ui/mount.tsx): its key for storage, and a maker of links. */
  const getAddress = (element: HTMLElement) => ({
    key: `${location.pathname} ${listWidgets().indexOf(element)}`,
    async createLink(query: URLSearchParams) {
      const candidates = await findWidgets(getId(query));
      const nth = candidates.indexOf(element) + 1;
      const fragment = new URLSearchParams(query);
      if (nth > 1) fragment.set("nth", `${nth}`);
      return new URL(`#${fragment}`, location.href).href;
    },
  });

  /**
   * Open the link in the URL's fragment, if any. If the reader `isReturning` to their place, as
   * after a reload, open it only if they haven't scrolled away from its widget.
   */
  async function follow(
    mount: (element: HTMLElement) => Promise<Mounted | undefined>,
    { isReturning = false } = {},
  ) {
    document.querySelector(".cl-missing-target")?.remove();
    const query = new URLSearchParams(location.hash.slice(1));
    const id = getId(query);
    if (!id) return;
    const candidates = await findWidgets(id);
    const nth = Number(query.get("nth")) || 1;
    const element = candidates[nth - 1];
    if (!element) return showMissingTarget();
    if (isReturning && !isInView(element)) return;
    const widget = await mount(element);
    if (query.has("figure")) showLabel(element, findEntry(await getPayload(element), id)!.title);
    if (!isReturning) element.scrollIntoView({ block: "start" });
    document.dispatchEvent(new Event("linked-widget")); // for book/_static/reading_place.js
    if (widget?.handle?.openLink(query) === false) showMissingTarget();
  }
  return { getAddress, follow };
}
