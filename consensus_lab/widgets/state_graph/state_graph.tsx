/*
 * Interactive state graph. Each dot is a configuration, colored by valency. Clicking one shows a
 * run that reaches it.
 */

import { useMemo, useRef, useState } from "preact/hooks";
import { classes } from "../shared/values.ts";
import { useAfterRender } from "../ui/hooks.ts";
import { Icon } from "../ui/icons.tsx";
import type { WidgetProps } from "../ui/mount.tsx";
import { Notice } from "../ui/notice.tsx";
import {
  createGraph,
  describeOutlook,
  describePoint,
  formatNumber,
  type GraphPayload,
} from "./graph.ts";
import { Heading, Legend, Readout } from "./panels.tsx";
import { Plot } from "./plot.tsx";
import { useReplay } from "./replay.tsx";

const SIDE_BY_SIDE_WIDTH = 620; // pixels; in narrower widgets, a run replaces the graph

export function StateGraph({ payload }: WidgetProps<GraphPayload>) {
  const graph = useMemo(() => createGraph(payload), [payload]);
  const box = useRef<HTMLElement>(null);
  const afterRender = useAfterRender();
  const [isCollapsed, setCollapsed] = useState(graph.isCollapsible);
  const [selected, setSelected] = useState(0);
  const [hovered, setHovered] = useState<number | null>(null);
  const { tasks, shown, current, open, close } = useReplay(graph);
  const isFollowing = shown?.point === selected;
  const marks = {
    selected,
    target: hovered ?? selected,
    trail: isFollowing ? shown.trail : graph.pathTo(selected).map(graph.pointOf),
    current: (isFollowing ? current : undefined) ?? selected,
  };

  function select(point: number) {
    setSelected(point);
    setHovered(null);
    tasks.dismiss();
    if (!graph.core.has(point)) setCollapsed(false);
  }
  function onClick(point: number) {
    select(point);
    if (box.current!.offsetWidth >= SIDE_BY_SIDE_WIDTH) open(point);
  }
  function toggleRun() {
    if (shown) close();
    else open(selected, () => afterRender(() => box.current!.scrollIntoView({ block: "nearest" })));
  }

  return (
    <section
      ref={box}
      class={classes("cl-map", shown && "replaying")}
      aria-label={`State graph: ${graph.title}`}
    >
      <Heading graph={graph} />
      <Legend graph={graph} />
      <div class="panes">
        <Plot
          {...{ graph, marks, isCollapsed, onClick }}
          onHover={setHovered}
          onMove={select}
          onEnter={() => open(selected)}
        />
        {shown && <div class="scene cl-stage">{shown.figure}</div>}
      </div>
      <Readout graph={graph} marks={marks} onFollow={select} />
      <footer class="cl-tools">
        <button
          class={shown ? "close-run" : "go"}
          aria-busy={tasks.isPending(`${selected}`)}
          onClick={toggleRun}
        >
          {shown ? "Close the run" : [<Icon name="play" />, "Show how to get here"]}
        </button>
        {graph.isCollapsible && (
          <button class="all" onClick={() => setCollapsed(!isCollapsed)}>
            {isCollapsed ? `Show all ${formatNumber(graph.size)}` : "Show fewer"}
          </button>
        )}
        <Notice tasks={tasks} />
      </footer>
      <span class="vh" role="status">
        {isFollowing
          ? "The figure shows how to get here."
          : `${describePoint(graph, selected)} ${describeOutlook(graph, selected)}`}
      </span>
    </section>
  );
}
