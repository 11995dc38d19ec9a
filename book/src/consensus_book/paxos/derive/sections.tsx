/* The sections of the derivation: the list of drafts, a prediction, a verdict and the fixes. */

import { pluralize } from "#widgets/shared/text.ts";
import { Icon, SignIcon } from "#widgets/ui/icons.tsx";
import {
  type DerivePayload,
  type Draft,
  findDraft,
  type VerdictKind,
  VERDICTS,
} from "./payload.ts";
import type { Progress } from "./progress.ts";

const GUESSES: [VerdictKind, string][] = [
  ["holds", "It works"],
  ["disagrees", "Two nodes can disagree"],
  ["stuck", "It can get stuck"],
];

interface SectionProps {
  payload: DerivePayload;
  progress: Progress;
}

const VerdictIcon = ({ kind }: { kind: VerdictKind }) =>
  kind === "holds" ? <Icon name="check" /> : <SignIcon sign={kind === "stuck" ? "none" : "ne"} />;

export const Steps = ({ payload, progress, onGo }: SectionProps & { onGo(i: number): void }) => (
  <ol class="cl-steps" aria-label="Drafts">
    {payload.steps.map((name, i) => {
      const { title, found } = findDraft(payload, name);
      const isLocked = i > progress.reached;
      const label = `Draft ${i + 1}: ${isLocked ? "not reached yet" : title}`;
      return (
        <li>
          <button
            type="button"
            data-step={i}
            disabled={isLocked}
            title={label}
            aria-label={label}
            aria-current={i === progress.at && "step"}
            onClick={() => onGo(i)}
          >
            {progress.answers[name] && !isLocked ? <VerdictIcon kind={found.kind} /> : i + 1}
          </button>
        </li>
      );
    })}
  </ol>
);

export const Prediction = (props: { draft: Draft; onGuess(kind: VerdictKind): void }) => (
  <div>
    <h5>The checker will try every schedule. What will it find?</h5>
    <p class="cl-checked">Setup: {props.draft.checked}.</p>
    <div class="cl-guesses" role="group" aria-label="Your prediction">
      {GUESSES.map(([kind, text]) => (
        <button
          type="button"
          class="cl-guess"
          data-guess={kind}
          onClick={() => props.onGuess(kind)}
        >
          {text}
        </button>
      ))}
    </div>
  </div>
);

/** The verdict on a draft. Without a `guess` to compare it with, the draft is an attempted fix. */
export function Verdict({ draft, guess }: { draft: Draft; guess?: VerdictKind }) {
  const { kind, configurations, events, why } = draft.found;
  const comparison = guess === kind ? "as you predicted" : "not what you predicted";
  return (
    <>
      <h5>
        <VerdictIcon kind={kind} />
        {VERDICTS[kind]}
        <small>{guess ? comparison : `with “${draft.title}”`}</small>
      </h5>
      <p>
        {kind === "holds"
          ? `${pluralize(configurations, "configuration")} checked, with no violation.`
          : `After ${pluralize(events, "event")}, ${why}.`}
      </p>
    </>
  );
}

export const Success = ({ next, onGo }: { next: number; onGo(i: number): void }) => (
  <>
    <h5>
      <Icon name="check" />
      That fixes this bug
    </h5>
    <p>There may be others.</p>
    <button type="button" class="cl-go" data-go={next} onClick={() => onGo(next)}>
      {`Continue to draft ${next + 1}`}
      <Icon name="right" />
    </button>
  </>
);

interface FixesProps extends SectionProps {
  selected: string | null;
  onSelect(name: string): void;
}

export function Fixes({ payload, progress, selected, onSelect }: FixesProps) {
  const [current, correct] = payload.steps.slice(progress.at);
  return (
    <div class="cl-fixes">
      <h5>{correct ? "How would you fix it?" : "Can you simplify it?"}</h5>
      {findDraft(payload, current).fixes.map((name) => {
        const { title, idea } = findDraft(payload, name);
        const isTried = progress.tried[current]?.includes(name);
        const status = name === correct ? "right" : "wrong";
        return (
          <button
            type="button"
            class="cl-fix"
            data-fix={name}
            data-status={isTried ? status : undefined}
            aria-pressed={selected === name}
            onClick={() => onSelect(name)}
          >
            {isTried && <Icon name={name === correct ? "check" : "cross"} />}
            {isTried && <span class="vh">{status}: </span>}
            <b>{title}. </b>
            <span class="cl-idea">{idea}</span>
          </button>
        );
      })}
    </div>
  );
}
