/* The stage: Explore as a widget of its own. */

import { useImperativeHandle, useLayoutEffect, useMemo } from "preact/hooks";
import { createSessions, type StagePayload } from "../player/session.ts";
import { chooseMoments, formatTranscript } from "../player/stops.ts";
import type { ChangedRun, WidgetProps } from "../ui/mount.tsx";
import { useTasks } from "../ui/tasks.ts";
import { chooseView } from "../views/views.ts";
import { Explore } from "./explore.tsx";
import { Explorer } from "./explorer.ts";

interface Payload extends StagePayload {
  /** For a stored picture: show the end in place of step 0, where nothing has happened. */
  skips_start?: boolean;
}

export function Stage({ payload, address, handle, onStep, onRun }: WidgetProps<Payload>) {
  const tasks = useTasks();
  const explorer = useMemo(() => {
    const { entry: index = 0, step = 0 } = payload.open ?? {};
    const opening = payload.skips_start && step === 0 ? Infinity : step;
    const steps = payload.entries.map((_, i) => (i === index ? opening : 0));
    return new Explorer(createSessions(payload, address?.key), { index, steps }, tasks);
  }, [payload, tasks]);
  const { player } = explorer;
  useImperativeHandle(
    handle ?? null,
    () => ({
      goTo: (k) => player.seek(k),
      play: () => player.play(),
      pause: () => player.pause(),
      createQuery: () => explorer.createQuery(),
      openLink: (query) => explorer.openLink(query),
    }),
    [explorer],
  );
  const k = explorer.k.value;
  const run = explorer.run.value;
  useLayoutEffect(() => {
    onStep?.(k, run);
  }, [k, run]);
  useLayoutEffect(() => {
    onRun?.(describeChangedRun(explorer, payload));
  }, [run]);
  const view = chooseView(payload.entries.flatMap(({ seeds }) => seeds.map(([run]) => run)));
  return <Explore explorer={explorer} display={{ view }} address={address} />;
}

/** Return a stage of the run on screen that opens at its end, or null if that is the first run. */
function describeChangedRun(explorer: Explorer, payload: Payload): ChangedRun | null {
  const session = explorer.session.value;
  if (explorer.index.value === 0 && session.isOriginal.value) return null;
  const run = explorer.run.value;
  const { title, about } = session.entry;
  return {
    kind: "stage",
    payload: { ...payload, entries: [session.isolateRun()], open: { step: run.stepCount } },
    title,
    about,
    captions: chooseMoments(run, session.isRecorded).map(({ text }) => text!),
    transcript: formatTranscript(title, run),
  };
}
