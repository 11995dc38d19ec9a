/* The reader's progress through the drafts, which is kept in the browser. */

import { useState } from "preact/hooks";
import { createStore, keepValid } from "#lab/shared/store.ts";
import { type DerivePayload, type VerdictKind, VERDICTS } from "./payload.ts";

interface Progress {
  /** The index of the current draft. */
  at: number;
  /** The index of the furthest draft that is unlocked. */
  reached: number;
  /** The reader's prediction for each draft, by the draft's name. */
  answers: Record<string, VerdictKind>;
  /** The names of the fixes that were tried on each draft, by the draft's name. */
  tried: Record<string, string[]>;
}

/** The part of the widget that shows an action's result, and so gets the focus. */
type Section = "draft" | "verdict";

export type Derivation = ReturnType<typeof useDerivation>;

/** Return the derivation's state and actions. Each action names the section that shows its result. */
export function useDerivation(
  { steps, drafts }: DerivePayload,
  reveal: (section: Section) => void,
) {
  const store = createStore("localStorage", "derive", (stored) => sanitize(stored, steps));
  const [progress, setProgress] = useState(store.read);
  const [fix, setFix] = useState<string | null>(null);
  const { at, reached, answers, tried } = progress;
  const current = steps[at];
  const next = steps.at(at + 1);
  const find = (name: string) => drafts.find((draft) => draft.name === name)!;

  /** Save some progress, select a fix or none, and move the focus to `section`. */
  function change(changes: Partial<Progress>, section: Section, selectedFix: string | null = null) {
    const updated = { ...progress, ...changes };
    store.write(updated);
    setProgress(updated);
    setFix(selectedFix);
    reveal(section);
  }
  return {
    ...progress,
    steps,
    find,
    draft: find(current),
    /** The name of the correct fix, unless this is the last draft. */
    next,
    /** The name of the fix that is being tried. */
    fix,
    goTo: (at: number) => change({ at }, "draft"),
    startOver: () => change({ at: 0, reached: 0, answers: {}, tried: {} }, "draft"),
    predict: (kind: VerdictKind) => change({ answers: { ...answers, [current]: kind } }, "verdict"),
    /** Try a fix, or return to the draft if the fix is already selected. */
    toggleFix(name: string) {
      const triedFixes = new Set(tried[current]).add(name);
      const changes = {
        tried: { ...tried, [current]: [...triedFixes] },
        reached: name === next ? Math.max(reached, at + 1) : reached,
      };
      change(changes, "verdict", fix === name ? null : name);
    },
  };
}

/** Return a stored index if it is between 0 and `max`, and otherwise 0. */
function toIndex(stored: number, max: number) {
  return Number.isInteger(stored) && stored >= 0 && stored <= max ? stored : 0;
}

/** Drop invalid or outdated entries. */
function sanitize({ at, reached, answers, tried }: Record<string, any>, steps: string[]): Progress {
  const furthest = toIndex(reached, steps.length - 1);
  return {
    at: toIndex(at, furthest),
    reached: furthest,
    answers: keepValid(
      answers,
      (kind, name) => steps.includes(name) && Object.hasOwn(VERDICTS, kind),
    ),
    tried: keepValid(tried, (fixes, name) => steps.includes(name) && Array.isArray(fixes)),
  };
}
