/* The widgets below the first: each is started when the reader comes near. A long chapter has dozens, which would keep a
   phone busy for half a minute; until then its picture stands there. */

import { findPlaces } from "./places.js";

const NEAR = "100% 0px 200%"; // of the window, above and below it

/** @typedef {import("./places.js").PayloadOf} PayloadOf */

/**
 * Resolves when those in the window are drawn.
 *
 * @param {object} page
 * @param {PayloadOf} page.payloadOf
 * @param {(element: HTMLElement, more: object) => Promise<void>} page.start
 * @param {() => Promise<void>} page.painted
 * @param {(name: string) => Promise<any>} page.load
 * @param {Ask | null} page.request
 */
export async function startNear({ payloadOf, start, painted, load, request }) {
  const { elements, named, nthOf } = findPlaces(payloadOf);
  const waiting = new Set(elements.slice(1)); // the first is there
  /** @type {Set<Element>} */
  const near = new Set();
  let busy = false;

  // A widget may be covered, as what a question would give away. Its cell is not.
  /** @param {HTMLElement} element */
  const cellOf = (element) => element.closest(".cell") ?? element;

  /** @param {Element} cell */
  function away(cell) {
    const { top, bottom } = cell.getBoundingClientRect();
    return Math.max(top - innerHeight, -bottom, 0);
  }

  /** @param {HTMLElement} element */
  async function begin(element) {
    if (!waiting.delete(element)) return;
    // Once these are there nobody scrolls while it is started.
    const parts = Promise.allSettled([load(element.dataset.widget ?? ""), payloadOf(element)]);
    const [nth] = await Promise.all([nthOf(element), parts]);
    const { bottom } = element.getBoundingClientRect();
    await start(element, { nth });
    // It is higher than its picture was: what is read below it stays where it is.
    const moved = element.getBoundingClientRect().bottom - bottom;
    if (bottom < innerHeight / 2) scrollBy({ top: moved, behavior: "instant" });
  }
  async function startThose() {
    if (busy) return;
    busy = true;
    while (near.size) {
      const [cell] = [...near].sort((a, b) => away(a) - away(b)); // what is in the window first
      near.delete(cell);
      for (const element of waiting) {
        if (cellOf(element) !== cell) continue;
        await begin(element);
        await painted(); // each has a frame for itself
      }
    }
    busy = false;
  }

  /* A link leads into a widget, or to a place of the page. */
  async function follow() {
    const element = await named();
    if (element) return begin(element);
    if (!location.hash || document.querySelector(":target")) return;
    for (const element of waiting) near.add(cellOf(element)); // any may know it
    await startThose();
  }

  /* Who comes near a widget has Python started once the page has nothing else to do, and rehearse some answers: so it is
     there when they ask for something. Who saves data has it fetched at their first question. */
  let rehearsed = location.protocol === "file:" || !!navigator.connection?.saveData;
  function rehearse() {
    if (!request || rehearsed) return;
    rehearsed = true;
    const stage = elements.find((element) => element.dataset.widget === "stage");
    (window.requestIdleCallback ?? setTimeout)(() =>
      load("python").then(
        async ({ rehearse }) => rehearse(request, stage ? await payloadOf(stage) : {}),
        () => {},
      ),
    );
  }

  const observer = new IntersectionObserver(
    async (seen) => {
      for (const { target, isIntersecting } of seen)
        near[isIntersecting ? "add" : "delete"](target);
      if (!near.size) return;
      await startThose();
      rehearse();
    },
    { rootMargin: NEAR },
  );
  await follow();
  window.addEventListener("hashchange", follow);
  const cells = new Set(elements.map(cellOf));
  for (const cell of cells) if (cell.clientHeight && !away(cell)) near.add(cell);
  await startThose();
  for (const cell of cells) observer.observe(cell);
}
