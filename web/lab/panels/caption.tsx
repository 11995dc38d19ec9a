/* The sentence under a picture. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { clip } from "../shared/text.ts";
import { useSize } from "../ui/hooks.ts";
import { LiveRegion } from "../ui/live_region.tsx";
import { Text } from "../ui/text.tsx";

/**
 * How many of the longest texts to lay out invisibly, to reserve the caption's height. One isn't
 * enough, because the text with the most characters may not wrap onto the most lines.
 */
const PLACEHOLDERS = 6;

interface Props {
  text: string;
  /** All the texts that it may show. It keeps room for the longest, so that controls never move. */
  texts: string[];
  isPlaying: boolean;
  /** What follows the text. */
  children?: ComponentChildren;
}

export function Caption({ text, texts, isPlaying, children }: Props) {
  const longest = useMemo(
    () => texts.toSorted((a, b) => b.length - a.length).slice(0, PLACEHOLDERS),
    [texts],
  );
  const { ref, height } = useSize();
  // A caption that scrolls starts at its top, and is a tab stop so that the keyboard can scroll it.
  useLayoutEffect(() => {
    const element = ref.current!;
    element.scrollTop = 0;
    if (element.scrollHeight > element.clientHeight) element.tabIndex = 0;
    else if (element.hasAttribute("tabindex")) element.tabIndex = -1;
  }, [text, height]);
  return (
    <div class="cl-narration cl-stack">
      <LiveRegion ref={ref} isMuted={isPlaying}>
        <Text>{clip(text)}</Text>
        {children}
      </LiveRegion>
      {/* These are invisible, and stacked under the text. */}
      {longest.map((text) => (
        <div>
          <Text>{clip(text)}</Text>
        </div>
      ))}
    </div>
  );
}
