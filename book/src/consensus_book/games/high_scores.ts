/* The reader's best score at each level of a game, kept for the lifetime of the tab. */

import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { createStore, keepValid } from "#widgets/shared/store.ts";

export interface Ranking<Score> {
  /** Checks what was stored. */
  isScore(value: any): boolean;
  isBetter(score: Score, best: Score): boolean;
}

/** Record the current score, if there is one, and return the level's best. */
export function useHighScore<Score>(
  storeName: string,
  { isScore, isBetter }: Ranking<Score>,
  level: string,
  score: Score | null,
): Score | undefined {
  const sanitize = (stored: object): Record<string, Score> => keepValid(stored, isScore);
  const store = useMemo(() => createStore("sessionStorage", storeName, sanitize), []);
  const [best, setBest] = useState(store.read);
  useLayoutEffect(() => {
    if (score === null || (best[level] && !isBetter(score, best[level]))) return;
    const updated = { ...best, [level]: score };
    store.write(updated);
    setBest(updated);
  });
  return best[level];
}
