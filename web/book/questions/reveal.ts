/* Lets the figures below a question show their endings, once it has been answered. */

import { useLayoutEffect } from "preact/hooks";
import { markAnswered } from "#lab/figure/answer.ts";
import type { ElementRef } from "#lab/ui/hooks.ts";

/** Return what lies between a question and the next heading, which may be inside a cell. */
function listFollowing(question: Element) {
  const parts: Element[] = [];
  let part = question.closest(".cell, .jp-Cell")?.nextElementSibling;
  while (part) {
    // A heading inside a widget (`.cl-stage`) doesn't start a new section.
    const heading = part.querySelector(":is(h2, h3, h4):not(.cl-stage *)");
    if (heading) {
      // The section ends inside this part, so include only what comes before the heading.
      const siblings = [...heading.parentElement!.children];
      return [...parts, ...siblings.slice(0, siblings.indexOf(heading))];
    }
    parts.push(part);
    part = part.nextElementSibling;
  }
  return parts;
}

/** Reveal the figures between a question and the next heading, for as long as it is answered. */
export function useReveal(question: ElementRef, isAnswered: boolean) {
  useLayoutEffect(() => {
    const parts = isAnswered ? listFollowing(question.current!) : [];
    for (const part of parts) markAnswered(part, true);
    return () => parts.forEach((part) => markAnswered(part, false));
  }, [isAnswered]);
}
