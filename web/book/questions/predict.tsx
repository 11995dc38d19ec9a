/* A question whose answer is revealed after the reader guesses. A run refutes each wrong answer. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { markAnswered } from "#lab/figure/answer.ts";
import { NO_SCROLL, useAfterRender } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Announcement } from "#lab/ui/live_region.tsx";
import type { WidgetProps } from "#lab/ui/mount.tsx";
import { Text } from "#lab/ui/text.tsx";
import { useAnswers } from "./answers.ts";
import { Choices, getFeedback } from "./choices.tsx";
import { Feedback, grade } from "./feedback.tsx";
import type { PredictPayload } from "./payload.ts";
import { SelectionField } from "./selection.tsx";

export function Predict({ payload }: WidgetProps<PredictPayload>) {
  const { name, prompt, choices, selection } = payload;
  const box = useRef<HTMLElement>(null);
  const result = useRef<HTMLDivElement>(null);
  const afterRender = useAfterRender();
  const { answers, save, remove } = useAnswers("predictions", [name]);
  const guess = name in answers ? answers[name].answer : null;
  const [expanded, setExpanded] = useState<number | null>(guess); // the answer whose refutation is open
  const isAnswered = guess !== null;
  useLayoutEffect(() => setExpanded(guess), [guess]);
  useLayoutEffect(() => markAnswered(box.current!, isAnswered), [isAnswered]);

  function submit(answer: number) {
    save(name, { answer, correct: grade(payload, answer).correct });
    afterRender(() => {
      result.current?.focus(NO_SCROLL);
      const gradedAnswer = box.current?.querySelector(".cl-feedback")?.parentElement;
      gradedAnswer?.scrollIntoView({ block: "nearest" });
    });
  }
  function reset() {
    remove(name);
    afterRender(() => {
      box.current?.querySelector("button")?.focus(NO_SCROLL);
      box.current?.querySelector(".cl-name")?.scrollIntoView({ block: "nearest" });
    });
  }
  /** The first click answers. Later ones open or close the refutation of a wrong choice. */
  function onChoose(choice: number) {
    if (!isAnswered) submit(choice);
    else setExpanded(expanded === choice ? null : choice);
  }

  return (
    <section ref={box} class="cl-question" aria-label="Predict">
      <p class="cl-name">
        <Icon name="question" />
        <Text>Predict</Text>
      </p>
      {prompt.split("\n\n").map((text) => (
        <p class="cl-prompt">
          <Text>{text}</Text>
        </p>
      ))}
      {selection && <SelectionField {...{ payload, selection, guess }} onAnswer={submit} />}
      {choices && (
        <div class="cl-field">
          <Choices {...{ choices, guess, expanded, onChoose }} isGraded={isAnswered} />
        </div>
      )}
      <div ref={result} class="cl-result" tabIndex={-1} hidden={!isAnswered}>
        {isAnswered && <Feedback {...{ payload, guess, expanded }} onReset={reset} />}
      </div>
      <Announcement>{isAnswered && getFeedback(grade(payload, guess).correct)}</Announcement>
    </section>
  );
}
