/*
 * Tells a figure that the question above it has been answered, so that it can leave its cliffhanger.
 *
 * The question marks the elements below it in the DOM, because each bundle has its own copy of this
 * module, and either widget may be mounted first. A figure that hears nothing keeps its secret.
 */

import { useLayoutEffect } from "preact/hooks";
import { type ElementRef, useEvent } from "../ui/hooks.ts";
import type { FigureModel } from "./model.ts";

const ATTRIBUTE = "data-question-answered";
const EVENT = "consensus-lab-answer";

/** Say whether the figures inside an element may show their endings. */
export function markAnswered(element: Element, isAnswered: boolean) {
  element.toggleAttribute(ATTRIBUTE, isAnswered);
  document.dispatchEvent(new Event(EVENT));
}

export function useAnswer(figure: ElementRef, model: FigureModel) {
  function update() {
    const isAnswered = figure.current!.closest(`[${ATTRIBUTE}]`) !== null;
    model.setAnswered(isAnswered);
  }
  useEvent(document, EVENT, update);
  useLayoutEffect(update, [model]);
}
