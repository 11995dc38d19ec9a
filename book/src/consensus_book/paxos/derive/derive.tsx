/*
 * Step-by-step derivation of the synod protocol. For each draft, the reader predicts the verdict,
 * watches the counterexample and picks a fix. Results are recorded, so Python is only needed to
 * rerun a search.
 */

import { useRef, useState } from "preact/hooks";
import {
  type ElementRef,
  NO_SCROLL,
  useAfterRender,
  useSize,
  useUnpacked,
} from "#widgets/ui/hooks.ts";
import { Icon } from "#widgets/ui/icons.tsx";
import type { WidgetProps } from "#widgets/ui/mount.tsx";
import { Code, Counterexample } from "./code.tsx";
import { Details } from "./details.tsx";
import { type DerivePayload, type DraftDetails, findDraft, type VerdictKind } from "./payload.ts";
import { NO_PROGRESS, type Progress, useProgress } from "./progress.ts";
import { Fixes, Prediction, Steps, Success, Verdict } from "./sections.tsx";

const NARROW_WIDTH = 620; // pixels; in narrower widgets, the fixes go below the figure
const FIGURE_HEIGHT = { crowded: 350, normal: 385 };

export function Derive({ payload }: WidgetProps<DerivePayload>) {
  const box = useRef<HTMLElement>(null);
  const heading = useRef<HTMLHeadingElement>(null);
  const afterRender = useAfterRender();
  const isNarrow = useSize(box).width < NARROW_WIDTH;
  const details = useUnpacked<Record<string, DraftDetails>>(payload.packed);
  const [progress, update] = useProgress(payload);
  const [visit, setVisit] = useState(0); // Each visit to a draft starts with no fix selected.
  const { at, reached, answers } = progress;

  /** Save a change, and then move the focus to the section that shows it. */
  function change(changes: Partial<Progress>, section: ElementRef) {
    update(changes);
    afterRender(() => {
      section.current?.focus(NO_SCROLL);
      box.current?.scrollIntoView({ block: "nearest" });
    });
  }
  function onGo(at: number, changes?: Progress) {
    setVisit(visit + 1);
    change({ ...changes, at }, heading);
  }

  return (
    <section ref={box} class="cl-derive-box" aria-label={payload.title}>
      <header class="cl-head">
        <h3 class="cl-title">{payload.title}</h3>
        <Steps {...{ payload, progress, onGo }} />
        {(reached > 0 || Object.keys(answers).length > 0) && (
          <button type="button" class="cl-start-over" onClick={() => onGo(0, NO_PROGRESS)}>
            <Icon name="reset" />
            Start over
          </button>
        )}
      </header>
      <div class="cl-draft">
        <h4 ref={heading} tabIndex={-1}>
          {`Draft ${at + 1}: ${findDraft(payload, payload.steps[at]).title}`}
        </h4>
        {details && (
          <CurrentDraft key={visit} {...{ payload, details, progress, isNarrow, change, onGo }} />
        )}
      </div>
    </section>
  );
}

interface CurrentDraftProps {
  payload: DerivePayload;
  details: Record<string, DraftDetails>;
  progress: Progress;
  isNarrow: boolean;
  change(changes: Partial<Progress>, section: ElementRef): void;
  onGo(at: number): void;
}

function CurrentDraft({ payload, details, progress, isNarrow, change, onGo }: CurrentDraftProps) {
  const verdict = useRef<HTMLDivElement>(null);
  const [fix, setFix] = useState<string | null>(null);
  const [progressOnArrival] = useState(progress);
  const { at, reached, answers, tried } = progress;
  const [current, next] = payload.steps.slice(at);
  const guess = answers[current];
  const shown = findDraft(payload, fix ?? current);
  const { excerpt, code, scene } = details[shown.name];
  const isFixed = fix === next;
  const isRevealed = !!guess && !isFixed;

  const predict = (kind: VerdictKind) =>
    change({ answers: { ...answers, [current]: kind } }, verdict);
  /** Try a fix, or return to the draft if the fix is already selected. */
  function toggleFix(name: string) {
    const fixes = [...new Set(tried[current]).add(name)];
    const furthest = name === next ? Math.max(reached, at + 1) : reached;
    setFix(fix === name ? null : name);
    change({ tried: { ...tried, [current]: fixes }, reached: furthest }, verdict);
  }

  return (
    <>
      {guess ? (
        <div
          ref={verdict}
          class="cl-verdict"
          data-kind={isFixed ? "holds" : shown.found.kind}
          role="status"
          tabIndex={-1}
        >
          {isFixed ? (
            <Success next={at + 1} onGo={onGo} />
          ) : (
            <Verdict draft={shown} guess={fix ? undefined : guess} />
          )}
        </div>
      ) : (
        <p>{shown.idea}</p>
      )}
      {isRevealed && scene ? (
        <Counterexample
          key={shown.name}
          name={shown.name}
          scene={scene}
          height={FIGURE_HEIGHT[isNarrow && !fix ? "crowded" : "normal"]}
          autoplay={progress !== progressOnArrival}
        />
      ) : (
        <Code code={excerpt} label="Key lines" />
      )}
      {guess ? (
        <Fixes payload={payload} progress={progress} selected={fix} onSelect={toggleFix} />
      ) : (
        <Prediction draft={shown} onGuess={predict} />
      )}
      <Details key={`${shown.name} ${guess}`} draft={shown} code={code} isRevealed={isRevealed} />
    </>
  );
}
