/* Describes a figure whose run the reader has changed, so that a notebook can save it. */

import { formatTranscript } from "../player/stops.ts";
import type { KeyMoment } from "../scene/types.ts";
import type { ChangedRun } from "../ui/mount.tsx";
import type { FigureModel } from "./model.ts";
import type { PaneModel } from "./pane_model.ts";
import type { FigurePayload } from "./payload.ts";

const isChanged = ({ session }: PaneModel) => !session.isOriginal.value;

const listMoments = ({ timing }: PaneModel): KeyMoment[] =>
  timing.value.stops.map(({ k, text, focus, observed }) => ({ k, text, focus, observed }));

/** Return the end of a changed run, or the moment at which an original one is parked. */
function findRestingMoment(pane: PaneModel) {
  const moments = listMoments(pane);
  return moments.at(isChanged(pane) ? -1 : Math.max(Math.floor(pane.position.value), 0))!;
}

/** Return a figure of the runs on screen that rests at their end, or null if they are the originals. */
export function describeChangedRun(model: FigureModel): ChangedRun | null {
  const changed = model.panes.filter(isChanged);
  if (!changed.length) return null;
  const narrated = changed.includes(model.active.value) ? model.active.value : changed[0];
  const moments = listMoments(narrated);
  // Runs that play side by side need equally many moments, so the other one repeats a single moment.
  const listAlignedMoments = (pane: PaneModel) =>
    pane === narrated ? moments : moments.map(() => findRestingMoment(pane));
  const outcome = model.payload.outcome && (narrated.session.run.value.ending ?? "");
  const payload: FigurePayload = {
    ...model.payload,
    entries: model.panes.map(({ session }) => session.isolateRun()),
    moments: model.panes.map((pane) => [listAlignedMoments(pane)]),
    still: moments.length - 1,
    cliffhanger: null,
    open: {},
    outcome,
  };
  return {
    kind: "figure",
    payload,
    title: payload.entries.map(({ title }) => title).join(" / "),
    about: payload.about,
    outcome,
    captions: moments.map(({ text }) => text!),
    transcript: changed
      .map(({ session }) => formatTranscript(session.entry.title, session.run.value))
      .join("\n\n"),
  };
}
