/*
 * DOM helpers. `h` creates HTML elements and `s` creates SVG elements. Only the result of `attrs`
 * becomes attributes. Data never does: strings become text nodes, and other objects are rejected.
 */

import { isPresent, round } from "./values.js";

export const SUPPRESS_SHORTCUTS = { "data-lm-suppress-shortcuts": true }; // disables JupyterLab's shortcuts
export const NO_SCROLL = { preventScroll: true }; // options for focus()

/** @type {(x: number, y: number) => string} */
export const translate = (x, y) => `translate(${round(x)} ${round(y)})`;

/** Attributes for a new element. Parsing JSON can't produce an instance, so data never is one. */
class Attributes {
  #values;
  /** @param {object} values */
  constructor(values) {
    this.#values = values;
  }
  /**
   * Set the attributes that aren't absent. ARIA attributes keep an explicit "false".
   *
   * @param {Element} element
   */
  applyTo(element) {
    for (const [name, value] of Object.entries(this.#values)) {
      const aria = name.startsWith("aria-");
      const isSet = aria ? value !== null && value !== undefined : isPresent(value);
      if (isSet) setAttribute(element, name, value === true && !aria ? "" : value);
    }
  }
}
/** @param {object} values */
export const attrs = (values) => new Attributes(values);

/** @type {(element: Element, name: string, value: any) => void} */
function setAttribute(element, name, value) {
  if (/^on/i.test(name))
    throw new TypeError(`Attributes can't be event handlers, got ${name}; use addEventListener.`);
  element.setAttribute(name, value);
}

/** @typedef {Node | string | number | boolean | null | undefined} Child */
/** @typedef {Child | (Child | Child[])[]} Children */

/**
 * Return a hyperscript-style element factory for a namespace, called as `h("b.name",
 * attrs({ title }), "text", child)`. Absent values are skipped, and arrays of children are
 * flattened two levels deep.
 *
 * @param {string} namespace
 * @returns {(selector: string, ...children: (Attributes | Children)[]) => any}
 */
const createFactory =
  (namespace) =>
  (selector, ...children) => {
    const [tag, ...classes] = selector.split(".");
    const element = document.createElementNS(namespace, tag);
    if (classes.length) element.setAttribute("class", classes.join(" "));
    for (const child of children.flat(2).filter(isPresent))
      if (child instanceof Attributes) child.applyTo(element);
      else if (child instanceof Node || typeof child !== "object")
        element.append(/** @type {Node | string} */ (child));
      else
        throw new TypeError(
          "A child must be text or a node, got an object; use attrs() for attributes.",
        );
    return element;
  };

export const h = createFactory("http://www.w3.org/1999/xhtml");
export const s = createFactory("http://www.w3.org/2000/svg");
/** @param {(Attributes | Children)[]} children */
export const g = (...children) => s("g", ...children);
/** @type {(classes: string, d?: string, attributes?: object) => any} */
export const path = (classes, d, attributes) =>
  s(`path${classes && "."}${classes}`, attrs({ d, ...attributes }));
/** @type {(classes: string, r?: number, attributes?: object) => any} */
export const circle = (classes, r, attributes) =>
  s(`circle.${classes}`, attrs({ r, ...attributes }));

/**
 * Return the focused element in the document or shadow root that contains `element`.
 *
 * @param {Element} element
 * @returns {any} an element, or null
 */
export const getActiveElement = (element) =>
  /** @type {Document | ShadowRoot} */ (element.getRootNode()).activeElement;

const attributeCache = new WeakMap(); // element -> last values set by updateAttribute

/**
 * Set an attribute, skipping the DOM write if the value is unchanged.
 *
 * @param {Element} element
 * @param {string} name
 * @param {any} value
 */
export function updateAttribute(element, name, value) {
  let memo = attributeCache.get(element);
  if (!memo) attributeCache.set(element, (memo = {}));
  if (memo[name] === value) return;
  setAttribute(element, name, value);
  memo[name] = value;
}
/** @type {(element: Element, attributes: { slot: any }) => void} */
export function setColors(element, { slot }) {
  updateAttribute(element, "data-slot", slot);
}
/** @type {(element: Element, x: number, y: number) => void} */
export const move = (element, x, y) => updateAttribute(element, "transform", translate(x, y));
/** @type {(element: Element, isVisible: any) => void} */
export const setVisible = (element, isVisible) =>
  updateAttribute(element, "visibility", isVisible ? "visible" : "hidden");
