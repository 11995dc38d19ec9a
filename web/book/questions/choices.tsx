/* The buttons that predictions and the quiz share. */

import { Icon, SignIcon } from "#lab/ui/icons.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { Choice } from "./payload.ts";

export const getFeedback = (correct: boolean) =>
  correct ? "Right." : "Wrong, but it’s a reasonable thing to think.";

export const Mark = ({ correct }: { correct: boolean }) =>
  correct ? <Icon name="check" /> : <SignIcon sign="cross" />;

interface PillButtonProps {
  action: string;
  text: string;
  disabled?: boolean;
  onClick(): void;
}

export const PillButton = ({ action, text, disabled, onClick }: PillButtonProps) => (
  <button class="cl-pill-button" data-do={action} disabled={disabled} onClick={onClick}>
    <Text>{text}</Text>
  </button>
);

export interface ChoicesProps {
  choices: Choice[];
  guess: number | null;
  /** Whether to mark the choices as correct or wrong. */
  isGraded?: boolean;
  /** The choice whose refutation is open, if any. */
  expanded?: number | null;
  onChoose(index: number): void;
}

export const Choices = ({ choices, guess, isGraded, expanded, onChoose }: ChoicesProps) => (
  <ul class="cl-choices">
    {choices.map(({ text, correct }, i) => {
      const grade = correct ? "correct" : "wrong";
      const status = isGraded ? grade : undefined;
      const isExpandable = status === "wrong";
      return (
        <li>
          <button
            class="cl-choice"
            data-choice={i}
            data-status={status}
            aria-pressed={isGraded ? undefined : guess === i}
            aria-expanded={isExpandable ? expanded === i : undefined}
            disabled={isGraded && !isExpandable}
            onClick={() => onChoose(i)}
          >
            <i>{isGraded && <Mark correct={correct} />}</i>
            <Text>{text}</Text>
            {isGraded && guess === i && (
              <b class="cl-feedback">
                <Text>{getFeedback(correct)}</Text>
              </b>
            )}
            {isGraded && guess !== i && (
              <b class="vh">
                <Text>{status}</Text>
              </b>
            )}
          </button>
        </li>
      );
    })}
  </ul>
);
