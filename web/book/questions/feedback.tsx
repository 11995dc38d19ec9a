/* Grades a prediction, explains the answer and refutes a misconception with a run. */

import { Figure } from "#lab/figure/figure.tsx";
import type { FigurePayload } from "#lab/figure/payload.ts";
import { Button } from "#lab/ui/controls.tsx";
import { useUnpacked } from "#lab/ui/hooks.ts";
import { Text } from "#lab/ui/text.tsx";
import type { Grade, PredictPayload } from "./payload.ts";

/** Grade an answer, which is the index of a choice, the ID of a message or a step. */
export function grade({ choices, selection }: PredictPayload, answer: number): Grade {
  if (selection?.correct.includes(answer)) return { correct: true };
  if (choices?.[answer]) return choices[answer];
  const wrong = new Map(selection?.wrong);
  const anyOtherAnswer = wrong.get(null);
  return wrong.get(answer) ?? anyOtherAnswer ?? { correct: false };
}

interface FeedbackProps {
  payload: PredictPayload;
  guess: number;
  /** The answer to refute, if it's wrong. */
  expanded: number | null;
  onReset(): void;
}

export function Feedback({ payload, guess, expanded, onReset }: FeedbackProps) {
  const { choices, selection, why } = payload;
  const { correct } = grade(payload, guess);
  const refuted = expanded === null ? null : grade(payload, expanded);
  return (
    <>
      <p>
        <Text>
          {selection && !correct && <b>{selection.answer} </b>}
          {why}
        </Text>
      </p>
      {refuted?.wrong && (
        <Refutation key={expanded} payload={payload} name={refuted.wrong} text={refuted.why} />
      )}
      <div class="cl-tools">
        {choices && !refuted?.wrong && (
          <Text class="cl-note">Click a wrong answer to see a run that refutes it.</Text>
        )}
        <Button icon="reset" text="Ask me again" class="cl-start-over" onClick={onReset} />
      </div>
    </>
  );
}

function Refutation(props: { payload: PredictPayload; name: string; text?: string }) {
  const { payload, name, text } = props;
  const figure = useUnpacked<Record<string, FigurePayload>>(payload.packed)?.[name];
  return (
    <div class="cl-refutation">
      <p>
        <Text>
          <b>Misconception: </b>
          <q>{payload.beliefs[name]}</q>
          {text && ` ${text}`}
        </Text>
      </p>
      <div class="cl-stage">{figure && <Figure payload={figure} />}</div>
    </div>
  );
}
