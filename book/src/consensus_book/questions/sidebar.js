/* Adds a progress ring to the sidebar link of each page that has questions or exercises. */

import { getCompletion, watchProgress } from "./predict/completion.js";

const pages = PAGES; // injected by book_widgets.py
const scriptUrl = /** @type {HTMLScriptElement} */ (document.currentScript).src;

/** @type {[Chapter, HTMLElement][]} */
const rings = [];
for (const page of pages) {
  const { pathname } = new URL(`../book/${page.page}.html`, scriptUrl);
  /** @type {NodeListOf<HTMLAnchorElement>} */
  const links = document.querySelectorAll(".bd-sidebar-primary nav a");
  for (const link of links) {
    if (link.pathname !== pathname) continue;
    const ring = document.createElement("i");
    ring.className = "cl-done";
    ring.role = "img";
    link.append(ring);
    rings.push([page, ring]);
  }
}

watchProgress(() => {
  for (const [page, ring] of rings) {
    const { fraction, summary } = getCompletion(page);
    ring.style.setProperty("--done", `${fraction}`);
    ring.classList.toggle("none", !fraction);
    ring.title = ring.ariaLabel = summary;
  }
});
