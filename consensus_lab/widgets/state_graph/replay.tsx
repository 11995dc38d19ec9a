/* The run that leads to a point of a state graph. Python replays runs that were not recorded. */

import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import { Figure } from "../figure/figure.tsx";
import { createFigurePayload } from "../figure/payload.ts";
import type { Run } from "../scene/run.ts";
import type { Scene } from "../scene/types.ts";
import { pluralize } from "../shared/text.ts";
import { useTasks } from "../ui/tasks.ts";
import type { Graph, Recording } from "./graph.ts";

export function useReplay(graph: Graph) {
  const tasks = useTasks();
  const recordings = useRef([...graph.recorded]).current;
  const wanted = useRef<number | null>(null); // Only the last point that was asked for is shown.
  const [shown, setShown] = useState<{ point: number; trail: number[]; figure: VNode }>();
  const [current, setCurrent] = useState<number>();

  function show(point: number, { scene, passes }: Recording) {
    const trail = passes.map(graph.pointOf);
    const title = `${graph.title}: after ${pluralize(graph.depth[point], "event")}`;
    const options = { autoplay: false, open: { step: passes.indexOf(point) } };
    const payload = createFigurePayload("state", { ...scene, title }, options);
    const onStep = (k: number, run: Run) =>
      setCurrent(run.steps === scene.steps ? trail[k] : undefined);
    setShown({ point, trail, figure: <Figure payload={payload} onStep={onStep} /> });
  }
  /** Show the run to a point, and then call `onShown`. */
  function open(point: number, onShown?: () => void) {
    wanted.current = point;
    function finish(recording: Recording) {
      if (wanted.current !== point) return;
      show(point, recording);
      onShown?.();
    }
    const recording = recordings.find(({ passes }) => passes.includes(point));
    if (recording) return finish(recording);
    tasks.run(`${point}`, "replay this run", async (ask) => {
      const passes = graph.pathTo(point);
      const events = passes.slice(1).map(graph.eventOf);
      const { scene } = await ask<{ scene: Scene }>({ type: "state", run: graph.run, events });
      recordings.push({ scene, passes });
      finish({ scene, passes });
    });
  }
  function close() {
    wanted.current = null;
    setShown(undefined);
  }
  return { tasks, shown, current, open, close };
}
