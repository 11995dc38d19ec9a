/* The sentence under a picture. */

import { useMemo } from "preact/hooks";
import { clip } from "../shared/text.ts";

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
