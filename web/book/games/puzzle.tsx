/* The frame of a puzzle: its goal, a choice of variants, and what the reader's attempt amounts to. */

import type { ComponentChildren } from "preact";
import { SUPPRESS_SHORTCUTS } from "#lab/ui/hooks.ts";
import { LiveRegion } from "#lab/ui/live_region.tsx";
import { Text } from "#lab/ui/text.tsx";

interface Props {
  goal: string;
  /** Buttons that choose a variant. */
  variants: ComponentChildren;
  status: string;
  children: ComponentChildren;
}

export const Puzzle = ({ goal, variants, status, children }: Props) => (
  <div class="cl-puzzle" role="group" aria-label={goal} {...SUPPRESS_SHORTCUTS}>
    <header>
      <b>
        <Text>{goal}</Text>
      </b>
      {variants}
    </header>
    {children}
    <LiveRegion as="p" role="status">
      <Text>{status}</Text>
    </LiveRegion>
  </div>
);
