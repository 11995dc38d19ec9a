/* What an exercise offers for as long as its code is the code that passed. */

import { type ComponentType, createContext } from "preact";
import { useContext, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button } from "#lab/ui/controls.tsx";
import { NO_SCROLL } from "#lab/ui/hooks.ts";
import type { ModelProps } from "./model.ts";
import { Disclosure, Prose } from "./prose.tsx";

/** A button that runs the code that passed an exercise, such as in the Raft playground. */
export type RunOffer = ComponentType<{ exercise: string; code: string }>;
export const RunOfferContext = createContext<RunOffer | undefined>(undefined);

/**
 * The first selector finds an exercise on a page, even before it is mounted. The second finds one
 * in a notebook, which has no `data-widget`. Only an exercise has `.cl-bounds` (see task.tsx).
 */
const EXERCISES = "[data-widget=exercise], .cl-task:has(.cl-bounds)";
const POLL_MS = 1000;

/** Return the first exercise after an element, on the same page or in the same notebook. */
function findNextExercise(element: Element) {
  const scope = element.closest(".jp-Notebook") ?? document.body;
  // The position is a bit mask. Comparing it with `===` leaves out an exercise inside `element`.
  return [...scope.querySelectorAll<HTMLElement>(EXERCISES)].find(
    (other) => element.compareDocumentPosition(other) === Node.DOCUMENT_POSITION_FOLLOWING,
  );
}

/** Scroll to the first exercise after an element, and move the focus there. */
export function showNextExercise(element: Element) {
  const next = findNextExercise(element);
  if (!next) return;
  next.tabIndex = -1;
  next.focus(NO_SCROLL);
  next.scrollIntoView({ behavior: "instant" });
}

/** The "Next challenge" button, and the ways to run the code. */
export function PassActions({ model, onNext }: ModelProps & { onNext?(): void }) {
  const { name, how_to_run } = model.payload;
  const Offer = useContext(RunOfferContext);
  const element = useRef<HTMLDivElement>(null);
  const [hasNext, setHasNext] = useState(false);
  useLayoutEffect(() => {
    function update() {
      if (element.current) setHasNext(findNextExercise(element.current) !== undefined);
    }
    update();
    // Later exercises may still be loading, or their cells may not have run yet.
    const timer = setInterval(update, POLL_MS);
    return () => clearInterval(timer);
  }, []);
  return (
    <div ref={element} class="cl-reward">
      <div class="cl-result-actions">
        {hasNext && (
          <Button
            icon="right"
            text="Next challenge"
            class="cl-resume cl-accented"
            onClick={onNext}
          />
        )}
        {how_to_run && Offer && <Offer exercise={name} code={model.draft.value.text.value} />}
      </div>
      {how_to_run && (
        <Disclosure label="Run it on real processes">
          <div class="cl-prose">
            <Prose text={how_to_run} />
          </div>
        </Disclosure>
      )}
    </div>
  );
}
