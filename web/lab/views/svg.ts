/*
 * Creates and updates the SVG elements that views are made of.
 *
 *     svg("text.name", attrs({ x: 4 }), "A")   makes   <text class="name" x="4">A</text>
 *
 * Only the result of `attrs` becomes attributes. A run's data never does: strings become text
 * nodes, and other objects are rejected. The `update` functions skip writes that would change
 * nothing, since views call them on every animation frame.
 */

import { isPresent, round } from "../shared/values.ts";

type Value = string | number | boolean | null | undefined;
export type AttributeValues = Record<string, Value>;
export type Child = Attributes | Node | Value | Child[];

/** Attributes for a new element. Parsing JSON can't produce an instance, so data never is one. */
class Attributes {
  #values: AttributeValues;

  constructor(values: AttributeValues) {
    this.#values = values;
  }

  /** Set the attributes that aren't absent. */
  applyTo(element: Element) {
    for (const [name, value] of Object.entries(this.#values))
      if (isPresent(value)) setAttribute(element, name, value);
  }
}

export const attrs = (values: AttributeValues) => new Attributes(values);

function setAttribute(element: Element, name: string, value: Value) {
  if (/^on/i.test(name))
    throw new TypeError(`Attributes can't be event handlers, got ${name}; use addEventListener.`);
  element.setAttribute(name, String(value));
}

function append(element: Element, child: Child) {
  if (!isPresent(child)) return;
  if (Array.isArray(child)) {
    for (const item of child) append(element, item);
  } else if (child instanceof Attributes) {
    child.applyTo(element);
  } else if (child instanceof Node) {
    element.append(child);
  } else if (typeof child !== "object") {
    element.append(String(child));
  } else {
    throw new TypeError(
      "A child must be text or a node, got an object; use attrs() for attributes.",
    );
  }
}

/** Create an element from a selector such as "text.name". Absent children are skipped. */
export function svg<Result extends SVGElement = SVGElement>(
  selector: string,
  ...children: Child[]
) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag) as Result;
  if (classes.length) element.setAttribute("class", classes.join(" "));
  append(element, children);
  return element;
}

export const g = (...children: Child[]) => svg<SVGGElement>("g", ...children);

export const path = (classes: string, d?: string, attributes?: AttributeValues) =>
  svg(classes ? `path.${classes}` : "path", attrs({ d, ...attributes }));

export const circle = (classes: string, r?: number, attributes?: AttributeValues) =>
  svg(`circle.${classes}`, attrs({ r, ...attributes }));

export const translate = (x: number, y: number) => `translate(${round(x)} ${round(y)})`;

const lastValues = new WeakMap<Element, AttributeValues>();

/** Set an attribute, skipping the DOM write if the value is unchanged. */
export function updateAttribute(element: Element, name: string, value: Value) {
  let values = lastValues.get(element);
  if (!values) {
    values = {};
    lastValues.set(element, values);
  }
  if (values[name] === value) return;
  setAttribute(element, name, value);
  values[name] = value;
}

export function updateAttributes(element: Element, values: AttributeValues) {
  for (const name in values) updateAttribute(element, name, values[name]);
}

export const move = (element: Element, x: number, y: number) =>
  updateAttribute(element, "transform", translate(x, y));

export function setText(element: Element, text: string) {
  if (element.textContent !== text) element.textContent = text;
}

/** Replace an element's children, leaving alone those that are already in place. */
export function setChildren(parent: Element, children: Element[]) {
  const kept = new Set(children);
  for (const child of [...parent.children]) if (!kept.has(child)) child.remove();
  let next = parent.firstElementChild;
  for (const child of children)
    if (child === next) next = child.nextElementSibling;
    else parent.insertBefore(child, next);
}
