/* One stage of a page and nothing else, for a frame in a page elsewhere: `?embed=1`, and the run in the fragment. */

import { findPlaces } from "../../homes/places.js";
import { h } from "../../shared/dom.js";

const SHORT = 800; // pixels: in a frame that is less high, as on a slide, ring and diagram stand side by side
const fit = () => document.documentElement.classList.toggle("cl-short", innerHeight < SHORT);

const whole = () =>
  document.readyState === "loading" &&
  new Promise((done) => document.addEventListener("DOMContentLoaded", done, { once: true }));

/**
 * @param {import("../../homes/places.js").PayloadOf} payloadOf
 * @param {(element: HTMLElement, more: object) => Promise<void>} start
 */
export async function showAlone(payloadOf, start) {
  document.documentElement.classList.add("cl-alone");
  await whole();
  const { elements, named, nthOf } = findPlaces(payloadOf);
  const isStage = (/** @type {HTMLElement} */ element) => element.dataset.widget === "stage";
  const element = (await named()) ?? elements.find(isStage);
  const book = h("a", { target: "_blank", rel: "noopener" }, "Open this run in Consensus Lab");
  const follow = () => (book.href = location.pathname + location.hash);
  const frame = h("main.cl-only", element ?? "There is no run on this page.", h("p", book));
  document.body.append(frame);
  follow();
  fit();
  window.addEventListener("resize", fit);
  window.addEventListener("hashchange", follow);
  if (element) await start(element, { nth: await nthOf(element) });
  /* The page around may make the frame as high as this (share.js). */
  const tell = () => parent.postMessage({ height: frame.offsetTop + frame.offsetHeight }, "*");
  new ResizeObserver(tell).observe(frame);
}
