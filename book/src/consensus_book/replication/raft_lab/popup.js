/* A small panel that shows a menu, a hint or an error next to whatever was clicked. */

import { attrs, getActiveElement, h, NO_SCROLL } from "#widgets/shared/dom.js";
import { clamp } from "#widgets/shared/values.js";

const GAP = 6; // pixels

/** @param {HTMLElement} box the positioned ancestor */
export function createPopup(box) {
  const content = h("div");
  const status = h("p", attrs({ role: "status" }));
  const el = h("div.cl-popup", attrs({ hidden: true, tabindex: -1 }), content, status);
  /** @type {() => any} */
  let getAnchor = () => null; // a function, because the ring's elements get replaced
  /** @type {() => HTMLElement[]} */
  let render = () => [];
  box.append(el);

  function place() {
    const frame = box.getBoundingClientRect();
    const { left, width, top, bottom } = (getAnchor() ?? box).getBoundingClientRect();
    const x = left + (width - el.offsetWidth) / 2 - frame.left;
    const fitsBelow = bottom + GAP + el.offsetHeight < Math.min(innerHeight, frame.bottom);
    const y = fitsBelow ? bottom + GAP : Math.max(0, top - GAP - el.offsetHeight);
    el.style.left = `${clamp(x, GAP, frame.width - el.offsetWidth - GAP)}px`;
    el.style.top = `${y - frame.top}px`;
  }
  /** @type {(anchor: () => any, contents?: () => HTMLElement[], message?: string) => void} */
  function open(anchor, contents = () => [], message = "") {
    [getAnchor, render] = [anchor, contents];
    el.hidden = false;
    content.replaceChildren(...render());
    status.textContent = message;
    place();
    el.focus(NO_SCROLL);
  }
  /* Replace only the parts that changed, so that buttons keep their focus during playback. */
  function update() {
    if (el.hidden) return;
    render().forEach((part, i) => {
      if (!part.isEqualNode(content.children[i])) content.children[i].replaceWith(part);
    });
  }
  function close() {
    if (el.contains(getActiveElement(el))) getAnchor()?.focus(NO_SCROLL);
    el.hidden = true;
  }
  return { el, open, update, close, anchor: () => getAnchor };
}
