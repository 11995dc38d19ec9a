/* The Raft playground: a cluster that keeps running while the reader interferes with it. */

import { useRef } from "preact/hooks";
import { Figure } from "#widgets/figure/figure.tsx";
import { Dialog } from "#widgets/ui/dialog.tsx";
import { SUPPRESS_SHORTCUTS } from "#widgets/ui/hooks.ts";
import type { WidgetProps } from "#widgets/ui/mount.tsx";
import { Cluster } from "./cluster.tsx";
import { Playback, Settings } from "./controls.tsx";
import { type Excerpt, useLiveRun } from "./live.ts";
import { type Mission, Missions, Story } from "./story.tsx";

interface Payload {
  servers: number[];
  rules: string[];
  missions: Mission[];
  excerpt: Excerpt;
}

export function RaftLab({ payload: { servers, rules, missions, excerpt } }: WidgetProps<Payload>) {
  const ref = useRef<HTMLElement>(null);
  const live = useLiveRun(ref, excerpt);
  const counterexample = live.counterexample.value;

  return (
    <>
      <section
        ref={ref}
        class="cl-playground"
        aria-label="Raft playground"
        aria-busy={live.tasks.isPending()}
        tabindex={-1}
        {...SUPPRESS_SHORTCUTS}
      >
        <Missions live={live} missions={missions} />
        <Cluster live={live} />
        <Story live={live} />
        <Playback live={live} />
        <Settings live={live} rules={rules} servers={servers} />
      </section>
      {counterexample && (
        <Dialog
          label="Counterexample"
          backLabel="Back to the playground"
          onClose={() => (live.counterexample.value = null)}
        >
          <p>{counterexample.entries[0].about}</p>
          <Figure payload={counterexample} isRequested />
        </Dialog>
      )}
    </>
  );
}
