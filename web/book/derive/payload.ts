/* The payload that derive_widget.py builds. derive_requests.py describes the fields. */

import type { FigurePayload } from "#lab/figure/payload.ts";
import type { Scene } from "#lab/scene/types.ts";

export const VERDICTS = {
  holds: "It works",
  disagrees: "Two nodes disagree",
  stuck: "It gets stuck",
};
export type VerdictKind = keyof typeof VERDICTS;

/** The result of model-checking a draft. */
export interface SearchResult {
  kind: VerdictKind;
  configurations: number;
  events: number;
  why: string;
  holds: string[];
  breaks: string | null;
}

export interface DraftSummary {
  name: string;
  title: string;
  idea: string;
  checked: string;
  found: SearchResult;
  fixes: string[];
}

/** A draft's code, and its counterexample or, for the last draft, a run that succeeds. */
export interface DraftDetails {
  excerpt: string;
  code: string;
  scene: Scene;
  narration?: Pick<FigurePayload, "moments" | "fields">;
}

export interface DerivePayload {
  title: string;
  /** The names of the drafts that lead to the synod. The other drafts are wrong turns. */
  steps: string[];
  drafts: DraftSummary[];
  /** What goes wrong with each of `steps`. */
  failures: Record<string, string>;
  /** The details of each draft, by name. */
  packed: string;
}
