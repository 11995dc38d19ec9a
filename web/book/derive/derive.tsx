/*
 * Step-by-step derivation of the synod protocol. For each draft, the reader predicts the verdict,
 * watches the counterexample and picks a fix. Results are recorded, so Python is only needed to
 * rerun a search.
 *
 * One fix of each draft is right, and is the next draft. The others are wrong turns, which have
 * counterexamples of their own. progress.ts keeps the state, and sections.tsx draws the parts.
 */

import { useRef } from "preact/hooks";
import { NO_SCROLL, useAfterRender, useSize, useUnpacked } from "#lab/ui/hooks.ts";
import type { WidgetProps } from "#lab/ui/mount.tsx";
import { Code, Counterexample } from "./code.tsx";
import { Details } from "./details.tsx";
import { Ending } from "./ending.tsx";
import type { DerivePayload, DraftDetails } from "./payload.ts";
import { useDerivation } from "./progress.ts";
import { Fixes, Header, Prediction, Success, Verdict } from "./sections.tsx";

const NARROW_WIDTH = 620; // pixels; in narrower widgets, the fixes go below the figure
const FIGURE_HEIGHT = { crowded: 350, normal: 385 };

export function Derive({ payload }: WidgetProps<DerivePayload>) {
  const { ref: box, width } = useSize<HTMLElement>();
  const sections = {
    draft: useRef<HTMLHeadingElement>(null),
    verdict: useRef<HTMLDivElement>(null),
  };
  const afterRender = useAfterRender();
  // After each action, move the focus to the section that shows its result, once that has rendered.
  const derivation = useDerivation(payload, (section) =>
    afterRender(() => {
      sections[section].current?.focus(NO_SCROLL);
      box.current?.scrollIntoView({ block: "nearest" });
    }),
  );
  const { at, draft, fix, next, answers } = derivation;
  const guess = answers[draft.name];
  // While the reader tries a fix, its code and verdict take the place of the draft's.
  const shown = fix ? derivation.find(fix) : draft;
  const details = useUnpacked<Record<string, DraftDetails>>(payload.packed)?.[shown.name];
  // The reader has picked the right fix. On the last draft, `next` is undefined, which `fix` (a
  // name or null) never equals.
  const isFixed = fix === next;
  // Whether to show the search's result for `shown`. The right fix is the next draft, so its result
  // stays hidden until the reader has predicted it.
  const isRevealed = !!guess && !isFixed;
  const kind = isFixed ? "holds" : shown.found.kind;
  const isCrowded = width < NARROW_WIDTH && !fix;
  const height = isCrowded ? FIGURE_HEIGHT.crowded : FIGURE_HEIGHT.normal;

  function renderEvidence() {
    if (isRevealed && kind === "holds")
      return <Ending {...derivation} failures={payload.failures} details={details} />;
    if (isRevealed && details)
      return <Counterexample key={shown} details={details} height={height} />;
    return <Code code={details?.excerpt ?? ""} label="Key lines" />;
  }

  return (
    <section ref={box} class="cl-derive-box" aria-label={payload.title}>
      <Header {...derivation} title={payload.title} />
      <div class="cl-draft">
        <h4 ref={sections.draft} tabIndex={-1}>{`Draft ${at + 1}: ${draft.title}`}</h4>
        {!guess && <p>{draft.idea}</p>}
        {guess && (
          <div
            ref={sections.verdict}
            class="cl-verdict"
            data-kind={kind}
            role="status"
            tabIndex={-1}
          >
            {isFixed ? (
              <Success {...derivation} />
            ) : (
              <Verdict draft={shown} guess={fix ? null : guess} />
            )}
          </div>
        )}
        {renderEvidence()}
        {guess ? <Fixes {...derivation} /> : <Prediction {...derivation} />}
        <Details
          key={`${shown.name} ${guess}`}
          draft={shown}
          code={details?.code ?? ""}
          isRevealed={isRevealed}
        />
      </div>
    </section>
  );
}
