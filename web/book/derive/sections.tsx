/* The sections of the derivation: the list of drafts, a prediction, a verdict and the fixes. */

import { pluralize } from "#lab/shared/text.ts";
import { Button } from "#lab/ui/controls.tsx";
import { Icon, SignIcon } from "#lab/ui/icons.tsx";
import { type DraftSummary, type VerdictKind, VERDICTS } from "./payload.ts";
import type { Derivation } from "./progress.ts";

const GUESSES: [VerdictKind, string][] = [
  ["holds", "It works"],
  ["disagrees", "Two nodes can disagree"],
  ["stuck", "It can get stuck"],
];

function VerdictIcon({ kind }: { kind: VerdictKind }) {
  if (kind === "holds") return <Icon name="check" />;
  return <SignIcon sign={kind === "stuck" ? "none" : "ne"} />;
}

/** The title, and a button for each draft. A draft that has been predicted shows its verdict. */
export function Header(props: Derivation & { title: string }) {
  const { at, reached, answers } = props;
  const hasStarted = reached > 0 || Object.keys(answers).length > 0;
  const items = props.steps.map(props.find).map(({ name, title, found }, i) => {
    const isLocked = i > reached;
    const label = `Draft ${i + 1}: ${isLocked ? "not reached yet" : title}`;
    return (
      <li>
        <button
          data-step={i}
          disabled={isLocked}
          title={label}
          aria-label={label}
          aria-current={i === at && "step"}
          onClick={() => props.goTo(i)}
        >
          {answers[name] && !isLocked ? <VerdictIcon kind={found.kind} /> : i + 1}
        </button>
      </li>
    );
  });
  return (
    <header class="cl-head">
      <h3 class="cl-title">{props.title}</h3>
      <ol class="cl-steps" aria-label="Drafts">
        {items}
      </ol>
      {hasStarted && (
        <Button icon="reset" text="Start over" class="cl-start-over" onClick={props.startOver} />
      )}
    </header>
  );
}

export const Prediction = ({ draft, predict }: Derivation) => (
  <div>
    <h5>The checker will try every schedule. What will it find?</h5>
    <p class="cl-checked">Setup: {draft.checked}.</p>
    <div class="cl-guesses" role="group" aria-label="Your prediction">
      {GUESSES.map(([kind, text]) => (
        <button class="cl-guess" data-guess={kind} onClick={() => predict(kind)}>
          {text}
        </button>
      ))}
    </div>
  </div>
);

/** The verdict on a draft. Without a `guess` to compare it with, the draft is an attempted fix. */
export function Verdict({ draft, guess }: { draft: DraftSummary; guess: VerdictKind | null }) {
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

/** What replaces the verdict once the reader has picked the right fix. */
export const Success = ({ at, goTo }: Derivation) => (
  <>
    <h5>
      <Icon name="check" />
      That fixes this bug
    </h5>
    <p>There may be others.</p>
    <button class="cl-go cl-accented" data-go={at + 1} onClick={() => goTo(at + 1)}>
      {`Continue to draft ${at + 2}`}
      <Icon name="right" />
    </button>
  </>
);

/** The ways to change a draft. Those that have been tried are marked right or wrong. */
export const Fixes = ({ draft, next, fix, tried, find, toggleFix }: Derivation) => (
  <div class="cl-fixes">
    <h5>{next ? "How would you fix it?" : "Can you simplify it?"}</h5>
    {draft.fixes.map(find).map(({ name, title, idea }) => {
      const isTried = tried[draft.name]?.includes(name);
      const status = name === next ? "right" : "wrong";
      return (
        <button
          class="cl-fix"
          data-fix={name}
          data-status={isTried ? status : undefined}
          aria-pressed={fix === name}
          onClick={() => toggleFix(name)}
        >
          {isTried && <Icon name={name === next ? "check" : "cross"} />}
          {isTried && <span class="vh">{status}: </span>}
          <b>{title}. </b>
          <span class="cl-idea">{idea}</span>
        </button>
      );
    })}
  </div>
);
