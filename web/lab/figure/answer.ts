/*
 * Lets a figure leave its cliffhanger once the reader is done with the question above it: when they
 * have answered it or, on a page, scrolled past it.
 *
 * The figure finds the question in the DOM, because each bundle has its own copy of this module,
 * and either widget may be mounted first. A question that the reader jumps past is never mounted.
 */

import { useLayoutEffect, useState } from "preact/hooks";
import { type ElementRef, useEvent } from "../ui/hooks.ts";
import { useServices } from "../ui/services.ts";
import type { FigureModel } from "./model.ts";

const QUESTION = ".cl-predict";
const HEADING = ":is(h1, h2, h3, h4):not(.cl-stage *)"; // One inside a widget starts no section.
const ATTRIBUTE = "data-answered";
const EVENT = "consensus-lab-answer";
/** All that lies below the page's header. Within the window alone, a jump would go unnoticed. */
const UNREAD_MARGIN = "-48px 0px 1000000px";

/** Tell the figures below a question whether it has been answered. */
export function markAnswered(question: Element, isAnswered: boolean) {
  question.closest(QUESTION)!.toggleAttribute(ATTRIBUTE, isAnswered);
  document.dispatchEvent(new Event(EVENT));
}

/** Return the last question above a figure, unless there is a heading between them. */
function findQuestion(figure: Element) {
  const isAbove = (element: Element) =>
    figure.compareDocumentPosition(element) === Node.DOCUMENT_POSITION_PRECEDING;
  const nearest = [...document.querySelectorAll(`${QUESTION}, ${HEADING}`)].findLast(isAbove);
  return nearest?.matches(QUESTION) ? nearest : null;
}

/** Call back when an element has left the top of the window. Return a function that stops this. */
function onPassed(element: Element, callback: () => void) {
  function check(entries: IntersectionObserverEntry[]) {
    const { isIntersecting, boundingClientRect } = entries.at(-1)!;
    const isLaidOut = boundingClientRect.width > 0;
    if (isLaidOut && !isIntersecting) callback();
  }
  const observer = new IntersectionObserver(check, { root: document, rootMargin: UNREAD_MARGIN });
  observer.observe(element);
  return () => observer.disconnect();
}

/** Scrolling back up doesn't hide the ending again, but taking back an answer does. */
export function useAnswer(figure: ElementRef, model: FigureModel) {
  const { isNotebook } = useServices();
  const [isAnswered, setAnswered] = useState(false);
  const getQuestion = () => (model.hasCliffhanger ? findQuestion(figure.current!) : null);
  const update = () => setAnswered(!!getQuestion()?.hasAttribute(ATTRIBUTE));
  useEvent(document, EVENT, update);
  useLayoutEffect(update, [model]);
  useLayoutEffect(() => {
    model.setPastQuestion(isAnswered);
    const question = getQuestion();
    if (question && !isNotebook) return onPassed(question, () => model.setPastQuestion(true));
  }, [model, isAnswered]);
}
