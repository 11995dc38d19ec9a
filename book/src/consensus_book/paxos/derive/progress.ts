/* The reader's progress through the drafts, which is kept in the browser. */

import { useState } from "preact/hooks";
import { createStore, isRecord } from "#widgets/shared/store.ts";
import { type DerivePayload, type VerdictKind, VERDICTS } from "./payload.ts";

export interface Progress {
  /** The index of the current draft. */
  at: number;
  /** The index of the furthest draft that is unlocked. */
  reached: number;
  /** The prediction for each draft. */
  answers: Record<string, VerdictKind>;
  /** The fixes that were tried on each draft. */
  tried: Record<string, string[]>;
}

export const NO_PROGRESS: Progress = { at: 0, reached: 0, answers: {}, tried: {} };

/** Return the progress, and a function that changes and saves it. */
export function useProgress({ steps }: DerivePayload) {
  const store = createStore("localStorage", "derive", (stored) => sanitize(stored, steps));
  const [progress, setProgress] = useState(store.read);
  function update(changes: Partial<Progress>) {
    store.write({ ...progress, ...changes });
    setProgress({ ...progress, ...changes });
  }
  return [progress, update] as const;
}

/** Drop invalid or outdated entries. */
function sanitize({ at, reached, answers, tried }: Record<string, any>, steps: string[]): Progress {
  const toIndex = (x: number, max: number) => (Number.isInteger(x) && x >= 0 && x <= max ? x : 0);
  const keep = (record: unknown, isValid: (value: any) => boolean) =>
    Object.fromEntries(
      Object.entries(isRecord(record) ? record : {}).filter(
        ([name, value]) => steps.includes(name) && isValid(value),
      ),
    );
  const furthest = toIndex(reached, steps.length - 1);
  return {
    at: toIndex(at, furthest),
    reached: furthest,
    answers: keep(answers, (value) => Object.hasOwn(VERDICTS, value)),
    tried: keep(tried, Array.isArray),
  };
}
