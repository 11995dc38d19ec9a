/* What Python sends to the editor: its payload, and the result of a check. */

import type { FigurePayload } from "#lab/figure/payload.ts";
import type { StagePayload } from "#lab/player/session.ts";

export interface ExercisePayload {
  name: string;
  title: string;
  task: string;
  /** The starter code comes first. */
  templates: Template[];
  /** The names of templates that earlier editions had. */
  retired_templates?: string[];
  /** The title of a page to keep open, and its path without a suffix. */
  reference?: [string, string];
  /** For a listing, its printed code, and the code that defines the names which it takes from earlier cells. */
  original?: string;
  context?: string;
  /** What is checked, in a few words and in full. */
  scope?: string;
  bounds?: string[];
  /** The earlier steps whose code this one starts from, latest first. */
  follows?: string[];
  solution?: string;
  /** For a whole Raft server, how to run it on real processes. A pass also offers the playground. */
  how_to_run?: string;
  /** For an exercise, the class to complete. */
  class_name?: string;
  /** For the playground, the options of the system and an example of a custom property. */
  budgets?: Budget[];
  example?: string;
}

/** Code that a reader can start from. */
export interface Template {
  /** Identifies its draft, so it never changes. Empty for the starter code. */
  name: string;
  title?: string;
  about?: string;
  code: string;
  /** Values for the form. */
  system?: Record<string, unknown>;
  /** The recorded result of checking `code`. */
  result?: CheckResult;
}

interface Budget {
  name: string;
  label: string;
  choices: unknown[];
  labels: string[];
  default: unknown;
}

export type Status = "holds" | "violated" | "inconclusive";

export interface CheckResult {
  kind: "passed" | "violated" | "unreachable" | "inconclusive" | "error";
  headline: string;
  /** If the code passed but broke a rule, the headline says where, and this says the rest. */
  note?: string;
  why: string;
  line?: number | null;
  lines?: [Status, string][];
  can_resume?: boolean;
  stage?: CheckRuns | null;
  hint?: string;
  /** How an edited listing compares with the printed one. */
  comparison?: string;
  /** What the code printed as it loaded. */
  output?: string;
}

interface CheckRuns extends Pick<FigurePayload, "roles"> {
  /** `step` is where things went wrong. */
  entries: (StagePayload["entries"][number] & Pick<FigurePayload, "fields"> & { step?: number })[];
}
