/* The sentence under a picture. */

import { useMemo } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import { clip, joinWords, splitCamelCase } from "../shared/text.ts";

interface Props {
  text: string;
  /** All the texts that it may show. It keeps room for the longest, so that controls never move. */
  texts: string[];
  isPlaying: boolean;
}

export function Caption({ text, texts, isPlaying }: Props) {
  const longest = useMemo(() => texts.toSorted((a, b) => b.length - a.length).slice(0, 6), [texts]);
  return (
    <div class="cl-narration cl-stack">
      <div aria-live={isPlaying ? "off" : "polite"}>
        <span>{clip(text)}</span>
      </div>
      {longest.map((text) => (
        <div>{clip(text)}</div>
      ))}
    </div>
  );
}

/** Say how a run turned out. */
export function describeEnding({ states, names, violations, N }: Run) {
  const statuses = new Set(states[N].map(({ status }) => status));
  const groups = [...statuses].map(
    (status) => `${joinWords(names.filter((_, i) => states[N][i].status === status))} ${status}`,
  );
  const failures = violations.map(({ name }) => ` ${splitCamelCase(name)} is violated.`);
  return `Outcome: ${groups.join("; ")}.${failures.join("")}`;
}
