/* The end of the derivation: the rules that the reader picked, and a run in which they all work. */

import { useMemo } from "preact/hooks";
import { Figure } from "#lab/figure/figure.tsx";
import { createFigurePayload } from "#lab/figure/payload.ts";
import type { DraftDetails } from "./payload.ts";
import type { Derivation } from "./progress.ts";

const FIGURE_HEIGHT = 420; // pixels

interface Props extends Derivation {
  /** What went wrong with each draft, by its name. */
  failures: Record<string, string>;
  /** Missing until the widget's data has been decompressed. */
  details?: DraftDetails;
}

export function Ending({ steps, find, failures, details }: Props) {
  const payload = useMemo(
    () =>
      details &&
      createFigurePayload("derive", details.scene, { ...details.narration, height: FIGURE_HEIGHT }),
    [details],
  );
  // Each draft after the first is a rule that fixed the draft before it.
  const rules = steps.slice(1).map((name, i) => ({ ...find(name), failure: failures[steps[i]] }));
  return (
    <div class="cl-ending">
      <h5>You’ve invented Paxos</h5>
      <ol>
        {rules.map(({ title, idea, failure }) => (
          <li>
            <span>{failure}</span> <b>{title}.</b> {idea}
          </li>
        ))}
      </ol>
      {payload && (
        <div class="cl-stage">
          <Figure payload={payload} isCompact />
        </div>
      )}
    </div>
  );
}
