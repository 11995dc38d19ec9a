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
 * If the library chose the moments, `event=9` follows with the number of events that have happened.
 * That takes precedence, because it means the same in every release.
 *
 * Once either of two runs has forked, each has a place of its own. The parked one's has the same
 * fields, with `other-` before their names. Its step has a fraction if it was parked in motion.
 *
 * `observer=on` or `observer=off` follows if the reader has switched that view. player/links.ts
 * describes `data`.
 */

import { encode } from "../player/links.ts";
import type { Session } from "../player/session.ts";
import { chooseMomentsAfterFork } from "../player/stops.ts";
import type { Stop } from "../scene/types.ts";

const OTHER = "other-";

/** A run of one pane, and a moment of it. */
export interface Place {
  /** The index of the key moment, counted from the fork. It may be out of range, or not a number. */
  moment: number;
  /** The number of events before that moment, if the link gives it. */
  event: number | null;
  /** The index of the recorded branch. The same applies. */
  branch: number;
  /** The reader's own run. */
  data: string | null;
  /** The number of events that this run shares with the one from which it forked, if it did. */
  fork: number | null;
}

export interface FigureLink {
  /** The ID of the active run's entry. */
  id: string;
  place: Place;
  /** Where the other pane is parked, if it is. */
  other: Place | null;
  /** Null leaves the choice to the narration. */
  isObserving: boolean | null;
}

/** What a pane shows: its session's current run, at a position among the key moments. */
interface Shown {
  session: Session;
  stops: Stop[];
  position: number;
}

/** Return how many of a figure's moments come before the one that a link calls step 1. */
export function countEarlierMoments(session: Session) {
  const run = session.run.value;
  if (session.isRecorded || !run.fork) return 0;
  const { step } = run.fork;
  return chooseMomentsAfterFork(run, false).filter(({ k }) => k <= step && k < run.stepCount)
    .length;
}

/** Return the query for a key moment of the active pane, and for the other if that is parked. */
export async function createFigureQuery(
  active: Shown,
  parked: Shown | undefined,
  isObserving: FigureLink["isObserving"],
) {
  const query = new URLSearchParams({ figure: active.session.entry.id });
  await writePlace(query, "", active);
  if (parked) await writePlace(query, OTHER, parked);
  if (isObserving !== null) query.set("observer", isObserving ? "on" : "off");
  return query;
}

async function writePlace(query: URLSearchParams, prefix: string, shown: Shown) {
  const { session, stops, position } = shown;
  const step = Math.max(position, 0) - countEarlierMoments(session) + 1;
  query.set(`${prefix}step`, `${Number(step.toFixed(3))}`);
  if (stops[position]?.isAutomatic) query.set(`${prefix}event`, `${stops[position].k}`);
  if (session.isOriginal.value) return;
  if (session.isRecorded) {
    query.set(`${prefix}branch`, `${session.location.value.branch + 1}`);
    return;
  }
  const { fork, run } = session.run.value;
  if (fork) query.set(`${prefix}fork`, `${fork.step}`);
  query.set(`${prefix}data`, await encode(run));
}

function readPlace(query: URLSearchParams, prefix: string): Place {
  const getIndex = (name: string) => Number(query.get(prefix + name) ?? 1) - 1;
  const getCount = (name: string) =>
    /^\d+$/.test(query.get(prefix + name) ?? "") ? getIndex(name) + 1 : null;
  return {
    moment: getIndex("step"),
    branch: getIndex("branch"),
    data: query.get(`${prefix}data`),
    fork: getCount("fork"),
    event: getCount("event"),
  };
}

export const readFigureQuery = (query: URLSearchParams): FigureLink => ({
  id: query.get("figure") ?? "",
  place: readPlace(query, ""),
  other: query.has(`${OTHER}step`) ? readPlace(query, OTHER) : null,
  isObserving: query.has("observer") ? query.get("observer") === "on" : null,
});
