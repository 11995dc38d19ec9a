/*
 * The JSON of the Raft playground. Python declares the same types in
 * `consensus_book/chapters/replication/raft_lab`. All times are simulated.
 */

import type { Link, Scene } from "#lab/scene/types.ts";

export type NodeActionKind = "command" | "crash" | "restart" | "timeout" | "isolate" | "reconnect";
export type LinkActionKind = "block" | "unblock" | "drop";

/** Something that the reader does. */
export interface Action {
  kind: NodeActionKind | LinkActionKind;
  /** A server, or the sender on a link. A command without one goes to the leader. */
  node?: number;
  /** The receiver on a link. */
  to?: number;
}

export interface TimedAction extends Action {
  time: number;
}

/** Everything that determines a run. */
export interface Spec {
  /** The name of the rule that is turned off. */
  rule: string;
  servers: number;
  /** Whether election timeouts are random. */
  randomized: boolean;
  seed: number;
  actions: TimedAction[];
  /**
   * The reader's own server, and the challenge that it is a draft of. It replaces `rule`. Python
   * gets it separately from the rest; see `fetchExcerpt`.
   */
  own?: { exercise: string; code: string };
}

/** The error or violation with which a run of the reader's code stops. */
export interface Stop {
  text: string;
  line: number | null;
}

/** The network's faults from `time` on. */
export interface Network {
  time: number;
  isolated: number[];
  blocked: Link[];
}

/** A log entry that is overwritten or lost, or that a refused candidate lacks. */
export interface NotedEntry {
  index: number;
  term: number;
  command: string;
  /** In whose logs to mark it. */
  servers: number[];
}

/** The ID of a mission, and the kind of note that wins it. */
export type Goal = "split-vote" | "two-leaders" | "overwritten" | "lost";

/** A sentence about an event. */
export interface Note {
  time: number;
  text: string;
  kind: Goal | "candidacy" | "elected" | "refused" | "other";
  entry: NotedEntry | null;
  /** A note replaces the earlier ones with its topic. */
  topic: string | null;
}

/** The time from crashing or cutting off the only leader to the next election. */
export interface Wait {
  start: number;
  end: number;
}

/** An item of the "Rule turned off" menu: a variant of Raft that lacks one rule. */
export interface Rule {
  /** The variant. `Spec.rule` holds this name. */
  name: string;
  /** The heading that it is listed under. */
  group: string;
}

/** Something for the reader to bring about. */
export interface Mission {
  id: Goal;
  title: string;
  situation: string;
  tip: string;
  hint: string;
  lesson: string;
  /** Its position is this run at `time`. */
  spec: Spec;
  time: number;
  solution: TimedAction[];
}

/** The part of a run from time `start` to `end`, and the contents of the menus. */
export interface Excerpt {
  spec: Spec;
  start: number;
  end: number;
  /** Why the run goes no further than `end`. */
  stop: Stop | null;
  scene: Scene;
  /** The longest election timeout. */
  timeout: number;
  networks: Network[];
  notes: Note[];
  waits: Wait[];
  /** The numbers of servers to choose from. */
  sizes: number[];
  /** The first turns nothing off. */
  rules: Rule[];
  missions: Mission[];
}

/** A challenge whose draft the playground can run. Inside that challenge, it needs only a name. */
export interface Challenge {
  name: string;
  title?: string;
  /** The ID of its section in challenges.html. */
  section?: string;
}

export interface RaftLabPayload {
  /** The last challenge comes first. */
  drafts: Challenge[];
  excerpt: Excerpt;
  /** Where playback starts. The default is shortly before the first election. */
  time?: number;
  /** The excerpts that play while Python loads, compressed. */
  packed?: string;
}
