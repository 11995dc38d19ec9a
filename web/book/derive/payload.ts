/* The payload that derive_widget.py builds, which also describes the fields. */

import type { FigurePayload } from "#lab/figure/payload.ts";
import type { KeyMoment, Scene } from "#lab/scene/types.ts";
import type { Demo, Level, Place } from "../games/payload.ts";

export interface DraftSummary {
  name: string;
  title: string;
  idea: string;
  checked: string;
  verdict: string;
  fixes: string[];
}

export interface Rematch {
  attack: Place;
  replay: Demo;
}

export interface DraftLevel extends Level {
  rule: string;
  roles: string[];
  hidden: string[];
  replays: string | null;
  rematches: Rematch[];
  example: Demo | null;
}

/** Why a fix works: a question, a picture of one moment, and the answer. */
export interface Reason {
  title: string;
  question: string;
  scene: Scene;
  moment: KeyMoment;
  fields: string[][];
  points: { claim: string; support: string }[];
}

/** A draft's code, and its level or, for a wrong turn, its counterexample. */
export interface DraftDetails {
  excerpt: string;
  code: string;
  /** A `DraftLevel`, compressed. */
  level?: string;
  reason?: Reason;
  counterexample?: { scene: Scene } & Pick<FigurePayload, "moments" | "fields" | "still">;
}

export interface DerivePayload {
  title: string;
  /** The names of the drafts that lead to the synod. The other drafts are wrong turns. */
  steps: string[];
  drafts: DraftSummary[];
  /** The details of each draft, by name. */
  details: Record<string, DraftDetails>;
  /** For a stored picture: open at the first level, however far the reader has come. */
  ignores_progress?: boolean;
}
