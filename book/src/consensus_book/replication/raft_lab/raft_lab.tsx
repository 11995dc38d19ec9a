/* The Raft playground: a cluster that keeps running while the reader interferes with it. */

import { useRef, useState } from "preact/hooks";
import { Figure } from "#widgets/figure/figure.tsx";
import type { FigurePayload } from "#widgets/figure/payload.ts";
import type { StagePayload } from "#widgets/player/session.ts";
import { Dialog } from "#widgets/ui/dialog.tsx";
import { SUPPRESS_SHORTCUTS, useSize } from "#widgets/ui/hooks.ts";
import type { WidgetProps } from "#widgets/ui/mount.tsx";
import { Cluster } from "./cluster.tsx";
import { Playback, Settings } from "./controls.tsx";
import { type Excerpt, useLiveRun } from "./live.ts";
import { Details, type Mission, Missions } from "./story.tsx";

const NARROW_WIDTH = 618; // pixels inside the border, as in raft_lab.css
const RING_HEIGHT = { narrow: 286, wide: 400 };

interface Payload {
  servers: number[];
  rules: string[];
  missions: Mission[];
  excerpt: Excerpt;
}

export function RaftLab({ payload: { servers, rules, missions, excerpt } }: WidgetProps<Payload>) {
  const ref = useRef<HTMLElement>(null);
  const live = useLiveRun(ref, excerpt);
  const { width } = useSize(ref);
  const [counterexample, setCounterexample] = useState<FigurePayload | null>(null);

  function findCounterexample(type: string, purpose: string) {
    live.player.pause();
    live.tasks.run(type, purpose, async (ask) => {
      const { stage } = await ask<{ stage: StagePayload }>({ type, ...live.excerpt.value.spec });
      const { properties } = stage.entries[0].seeds[0][0];
      const show = properties.filter(({ violated }) => violated).map(({ name }) => name);
      setCounterexample({ ...stage, history: true, show, autoplay: true });
    });
  }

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
        <Cluster live={live} height={RING_HEIGHT[width < NARROW_WIDTH ? "narrow" : "wide"]} />
        <Details live={live} />
        <Playback live={live} />
        <Settings live={live} rules={rules} servers={servers} onSearch={findCounterexample} />
      </section>
      {counterexample && (
        <Dialog
          label="Counterexample"
          backLabel="Back to the playground"
          onClose={() => setCounterexample(null)}
        >
          <p>{counterexample.entries[0].about}</p>
          <Figure payload={counterexample} />
        </Dialog>
      )}
    </>
  );
}
