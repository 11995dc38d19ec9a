/*
 * Links to a step of a figure. Steps count from 1, as in the figure's list, and so do branches.
 *
 *     figure=ID&step=5                       the original run
 *     figure=ID&step=2&branch=3              a fork that the author narrated
 *     figure=ID&step=2&fork=7&data=1.eJy...  the reader's own run, which forks after event 7
 *
 * A fork's steps count from where it forks. The figure also lists the reader's moves before that,
 * and those steps are 0, -1 and so on.
 *
 * `observer=on` or `observer=off` follows if the reader has switched that view. player/links.ts
 * describes `data`.
 */

import { encode } from "../player/links.ts";
import type { Session } from "../player/session.ts";
import { chooseMomentsAfterFork } from "../player/stops.ts";

export interface FigureLink {
  /** The ID of the run's entry. */
  id: string;
  /** The index of the key moment, counted from the fork. It may be out of range, or not a number. */
  moment: number;
  /** The index of the recorded branch. The same applies. */
  branch: number;
  /** The reader's own run. */
  data: string | null;
  /** The number of events that this run shares with the one from which it forked, if it did. */
  fork: number | null;
  /** Null leaves the choice to the narration. */
  isObserving: boolean | null;
}

/** Return how many of a figure's moments come before the one that a link calls step 1. */
export function countEarlierMoments(session: Session) {
  const run = session.run.value;
  if (session.isRecorded || !run.fork) return 0;
  const { step } = run.fork;
  return chooseMomentsAfterFork(run).filter(({ k }) => k <= step && k < run.stepCount).length;
}

/** Return the query for a key moment of a session's current run. */
export async function createFigureQuery(
  session: Session,
  moment: number,
  isObserving: FigureLink["isObserving"],
) {
  const step = moment - countEarlierMoments(session) + 1;
  const query = new URLSearchParams({ figure: session.entry.id, step: `${step}` });
  if (isObserving !== null) query.set("observer", isObserving ? "on" : "off");
  if (session.isOriginal.value) return query;
  if (session.isRecorded) {
    query.set("branch", `${session.location.value.branch + 1}`);
    return query;
  }
  const { fork, run } = session.run.value;
  if (fork) query.set("fork", `${fork.step}`);
  query.set("data", await encode(run));
  return query;
}

export function readFigureQuery(query: URLSearchParams): FigureLink {
  const getIndex = (name: string) => Number(query.get(name) ?? 1) - 1;
  const fork = query.get("fork") ?? "";
  return {
    id: query.get("figure") ?? "",
    moment: getIndex("step"),
    branch: getIndex("branch"),
    data: query.get("data"),
    fork: /^\d+$/.test(fork) ? Number(fork) : null,
    isObserving: query.has("observer") ? query.get("observer") === "on" : null,
  };
}
