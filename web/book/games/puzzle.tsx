/* The frame of a puzzle: its goal, a choice of variants, and what the reader's attempt amounts to. */

import type { ComponentChildren } from "preact";
import { SUPPRESS_SHORTCUTS } from "#lab/ui/hooks.ts";

interface Props {
  goal: string;
  /** Buttons that choose a variant. */
  variants: ComponentChildren;
  status: ComponentChildren;
  children: ComponentChildren;
}

export const Puzzle = ({ goal, variants, status, children }: Props) => (
  <div class="cl-puzzle" role="group" aria-label={goal} {...SUPPRESS_SHORTCUTS}>
    <header>
      <b>{goal}</b>
      {variants}
    </header>
    {children}
    <p role="status">{status}</p>
  </div>
);
