/* Folds away the text that gives away a question's answer, in a page or a notebook. */

import { useLayoutEffect, useState } from "preact/hooks";
import { holdAutoplay } from "#widgets/figure/autoplay.ts";
import type { ElementRef } from "#widgets/ui/hooks.ts";

/** The browser sends the first before it goes to a fragment or a match of its Find command. */
const REVEALING_EVENTS = ["beforematch", "focusin"];

/** Return what lies between a question and the next heading, which may be inside a cell. */
function listFollowing(question: Element) {
  const parts: Element[] = [];
  let part = question.closest(".cell, .jp-Cell")?.nextElementSibling;
  for (; part; part = part.nextElementSibling) {
    const heading = part.querySelector(":is(h2, h3, h4):not(.cl-stage *)");
    const siblings = [...(heading?.parentElement!.children ?? [])];
    if (heading) return [...parts, ...siblings.slice(0, siblings.indexOf(heading))];
    parts.push(part);
  }
  return parts;
}

/**
 * Return whether the text is folded, and a function that changes that. It folds when the start of
 * the question comes into view, so a reader who arrives further down never sees the page move.
 */
export function useFold(question: ElementRef, isOpen: boolean) {
  const [isFolded, setFolded] = useState<boolean>();
  useLayoutEffect(() => {
    if (!isOpen) return setFolded(undefined);
    const observer = new IntersectionObserver((entries) => {
      if (entries.at(-1)!.isIntersecting) setFolded((choice) => choice ?? true);
    });
    observer.observe(question.current!.firstElementChild!);
    return () => observer.disconnect();
  }, [isOpen]);

  // A figure there would give the answer away even if the reader has unfolded it.
  useLayoutEffect(() => {
    const parts = isOpen ? listFollowing(question.current!) : [];
    for (const part of parts) holdAutoplay(part, true);
    return () => parts.forEach((part) => holdAutoplay(part, false));
  }, [isOpen]);

  useLayoutEffect(() => {
    if (!isFolded) return;
    const parts = listFollowing(question.current!);
    const unfold = () => setFolded(false);
    for (const part of parts) {
      part.setAttribute("hidden", "until-found");
      for (const type of REVEALING_EVENTS) part.addEventListener(type, unfold);
    }
    return () => {
      for (const part of parts) {
        part.removeAttribute("hidden");
        for (const type of REVEALING_EVENTS) part.removeEventListener(type, unfold);
      }
    };
  }, [isFolded]);
  return [!!isFolded, setFolded] as const;
}
