/*
 * Links to a run on a page: `#run=ID&nth=2&step=5`. The host finds the widget from `run` and, if
 * several widgets show that run, from `nth`. The widget interprets the rest. A link to a
 * listing's suggested edit, `#edit=ID`, works the same way.
 */

import type { Mounted } from "../ui/mount.tsx";

/** Return the page's widgets in document order, apart from those inside another widget. */
export const listWidgets = () => [
  ...document.querySelectorAll<HTMLElement>("[data-widget]:not([data-widget] *)"),
];

export function createLinks(
  getPayload: (element: HTMLElement) => Promise<{ entries?: { id: string }[] }>,
) {
  /** Return the widgets that show a run. An invalid payload is reported when its widget mounts. */
  async function findWidgets(run: string | null) {
    const elements = listWidgets();
    const payloads = await Promise.all(elements.map((one) => getPayload(one).catch(() => null)));
    return elements.filter((_, i) => payloads[i]?.entries?.some(({ id }) => id === run));
  }

  /** Return a widget's `Address` (see ui/mount.tsx): its key for storage, and a maker of links. */
  const getAddress = (element: HTMLElement) => ({
    key: `${location.pathname} ${listWidgets().indexOf(element)}`,
    async createLink(query: URLSearchParams) {
      const candidates = await findWidgets(query.get("run"));
      const nth = candidates.indexOf(element) + 1;
      const fragment = new URLSearchParams(query);
      if (nth > 1) fragment.set("nth", `${nth}`);
      return new URL(`#${fragment}`, location.href).href;
    },
  });

  /** Open the run in the URL's fragment, if any. */
  async function follow(mount: (element: HTMLElement) => Promise<Mounted | undefined>) {
    const query = new URLSearchParams(location.hash.slice(1));
    const id = query.get("run") ?? query.get("edit");
    if (!id) return;
    const candidates = await findWidgets(id);
    const nth = Number(query.get("nth")) || 1;
    const element = candidates[nth - 1];
    if (!element) return;
    const widget = await mount(element);
    element.scrollIntoView({ block: "start" });
    widget?.handle?.openLink(query);
  }
  return { getAddress, follow };
}
