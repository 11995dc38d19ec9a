/*
 * Prose that a page's translator may translate.
 *
 * A translator replaces text nodes, and Preact would go on updating the old ones. So mount.tsx marks
 * every widget `translate="no"`, and its prose opts back in here. The element is keyed by its text:
 * when that changes, Preact replaces the whole element, and the translator sees a new one.
 */

import { type ComponentChildren, toChildArray } from "preact";
import { splitLongWords } from "../shared/fitting.ts";

function getText(children: ComponentChildren): string {
  const parts = toChildArray(children).map((child) =>
    typeof child === "object" ? getText(child.props.children) : child,
  );
  return parts.join("");
}

const addBreaks = (text: string) => splitLongWords(text).map((part, i) => [i > 0 && <wbr />, part]);

interface Props {
  class?: string;
  /** Text and inline markup. A component, a button or a live region belongs outside. */
  children: ComponentChildren;
}

export function Text(props: Props) {
  const text = getText(props.children);
  if (!text) return null;
  // Without the outer span, Google's translator joins neighbors, and leaves copies outside them.
  return (
    <span class={props.class}>
      <span key={text} translate>
        {typeof props.children === "string" ? addBreaks(text) : props.children}
      </span>
    </span>
  );
}

/** The same for an item of a menu, which can't hold an element. */
export const TextOption = ({ value, text }: { value?: string | number; text: string }) => (
  <option key={text} value={value} translate>
    {text}
  </option>
);
