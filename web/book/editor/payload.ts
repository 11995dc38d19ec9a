/*
 * What Python sends to the editor: its payload, and the result of a check.
 * consensus_book/grading/editor/payload.py builds them.
 */

import type { FigurePayload } from "#lab/figure/payload.ts";
import type { StagePayload } from "#lab/player/session.ts";

/**
 * The editor serves three uses, and no field names which. Components test for a field that only one
 * of them has: `class_name` for an exercise, `original` for a listing, and `budgets` for the
 * playground, in which readers check a protocol of their own.
 */
export interface ExercisePayload {
  name: string;
  title: string;
  task: string;
  /** The starter code comes first. */
  templates: Template[];
  /** The title of a page to keep open, and the path of its source file. */
  reference?: [title: string, file: string];
  /** For a listing, its printed code, and the code that defines the names which it takes from earlier cells. */
  original?: string;
  context?: string;
  /** A few words under the toolbar, such as what Check verifies. */
  scope?: string;
  /** A description of each requirement that Check verifies. */
  bounds?: string[];
  /** The earlier steps whose code this one starts from, latest first. */
  follows?: string[];
  solution?: string;
  /** For a whole Raft server, how to run it on real processes. A pass links to the Raft playground. */
  how_to_run?: string;
  /** For an exercise, the class to complete. */
  class_name?: string;
  /** For the playground, the options of the system and an example of a custom property. */
  budgets?: Setting[];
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
  system?: Record<string, string | number>;
  /** The recorded result of checking `code`. */
  result?: CheckResult;
}

/** A menu of the playground's form. */
export interface Setting {
  name: string;
  label: string;
  choices: (string | number)[];
  labels: string[];
  default: string | number;
}

export type Status = "holds" | "violated" | "inconclusive";

export interface CheckResult {
  kind: "passed" | "violated" | "unreachable" | "inconclusive" | "error";
  headline: string;
  /** If the code passed but broke a rule, the headline says where, and this says the rest. */
  note?: string;
  why: string;
  /** The line of the reader's code at which an error happened. */
  line?: number | null;
  /** Whether the error is in the playground's custom property instead. */
  is_in_property?: boolean;
  /** Only if given code has changed: the starter's text to restore, or "" if there is none. */
  original?: string;
  /** One for each requirement that was checked. */
  lines?: [status: Status, text: string][];
  can_resume?: boolean;
  /** The runs to replay, if there are any. */
  stage?: CheckRuns | null;
  /** Instead of `stage`. */
  transcript?: CheckTranscript;
  hint?: string;
  /** How an edited listing compares with the printed one. */
  comparison?: string;
  /** What the code printed as it loaded. */
  output?: string;
  /** The protocol that was checked, for code that may define several. */
  class_name?: string;
  /** Instead of `class_name`, if the playground checked the code's `system` and not the form's. */
  has_own_system?: boolean;
}

/** The runs that a result replays. */
interface CheckRuns {
  entries: CheckEntry[];
  roles?: FigurePayload["roles"];
}

/** The runs of a result as text, if they can't be drawn. */
interface CheckTranscript {
  why: string;
  text: string;
}

type Entry = StagePayload["entries"][number];

interface CheckEntry extends Entry {
  /** Where the run went wrong. */
  step?: number;
  fields?: FigurePayload["fields"];
}

/** A check that has paused has `progress`, such as "Check 2 of 7: ...", and may have a result so far. */
export interface CheckReply {
  check?: CheckResult;
  progress?: string;
}
