/* Embed mode (`?embed=1`): shows only the stage named in the URL fragment, for use in an iframe. */

import { indexWidgets } from "../../hosts/link_target.js";
import { attrs, h } from "../../shared/dom.js";

const COMPACT_HEIGHT = 800; // in shorter frames, the ring and diagram sit side by side
const fit = () =>
  document.documentElement.classList.toggle("cl-short", innerHeight < COMPACT_HEIGHT);

const waitForDom = () =>
  document.readyState === "loading" &&
  new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve, { once: true }));

/**
 * @param {import("../../hosts/link_target.js").GetPayload} getPayload
 * @param {(element: HTMLElement, extraOptions: object) => Promise<void>} mountWidget
 */
export async function showEmbedded(getPayload, mountWidget) {
  document.documentElement.classList.add("cl-embedded");
  await waitForDom();
  const { elements, findTarget, getOccurrence } = indexWidgets(getPayload);
  const isStage = (/** @type {HTMLElement} */ element) =>
    element.matches("[data-widget=stage], [data-widget=figure]");
  const element = (await findTarget()) ?? elements.find(isStage);
  const bookLink = h(
    "a",
    attrs({ target: "_blank", rel: "noopener" }),
    "Open this run in Consensus Lab",
  );
  const updateLink = () => (bookLink.href = location.pathname + location.hash);
  const frame = h("main.cl-embed", element ?? "There is no run on this page.", h("p", bookLink));
  document.body.append(frame);
  updateLink();
  fit();
  window.addEventListener("resize", fit);
  window.addEventListener("hashchange", updateLink);
  if (element) await mountWidget(element, { nth: await getOccurrence(element) });
  /* Let the parent page resize the iframe (see share.js). */
  const postHeight = () =>
    parent.postMessage({ height: frame.offsetTop + frame.offsetHeight }, "*");
  new ResizeObserver(postHeight).observe(frame);
}
