/* A state graph's state: the selected point, and the run that leads to a point. */

import { computed, signal } from "@preact/signals";
import { createFigurePayload, type FigurePayload } from "../figure/payload.ts";
import type { Run } from "../scene/run.ts";
import type { Scene } from "../scene/types.ts";
import { pluralize } from "../shared/text.ts";
import type { Tasks } from "../ui/tasks.ts";
import type { Graph, Recording } from "./graph.ts";

const FIGURE_HEIGHT = 410; // pixels, to fit under the graph

export type ModelProps = { model: GraphModel };

export class GraphModel {
  readonly graph: Graph;
  readonly tasks: Tasks;
  readonly isCollapsed = signal(false);
  readonly selected = signal(0);
  readonly hovered = signal<number | null>(null);
  /** The point that is described. */
  readonly target = computed(() => this.hovered.value ?? this.selected.value);
  /** The open run, and the points that it visits. */
  readonly replay = signal<{ point: number; trail: number[]; payload: FigurePayload }>();
  readonly isFollowing = computed(() => this.replay.value?.point === this.selected.value);
  /** The point that the open run is at. */
  readonly reached = signal<number>();
  readonly #recordings: Recording[];
  #wanted?: number; // Only the last point that was asked for is shown.

  constructor(graph: Graph, tasks: Tasks) {
    this.graph = graph;
    this.tasks = tasks;
    this.isCollapsed.value = graph.isCollapsible;
    this.#recordings = [...graph.recorded];
  }

  select(point: number) {
    this.selected.value = point;
    this.hovered.value = null;
    this.tasks.dismiss();
    if (!this.graph.core.has(point)) this.isCollapsed.value = false;
  }
  /** Show the run to the selected point, and then call `onShown`. Python replays unrecorded runs. */
  open(onShown?: () => void) {
    const { graph } = this;
    const point = (this.#wanted = this.selected.value);
    const show = ({ scene, passes }: Recording) => {
      if (this.#wanted !== point) return;
      const title = `${graph.title}: after ${pluralize(graph.depth[point], "event")}`;
      const options = {
        open: { step: passes.indexOf(point) },
        height: FIGURE_HEIGHT,
      };
      const payload = createFigurePayload("state", { ...scene, title }, options);
      this.replay.value = { point, trail: passes.map(graph.pointOf), payload };
      onShown?.();
    };
    const recording = this.#recordings.find(({ passes }) => passes.includes(point));
    if (recording) return show(recording);
    this.tasks.run(`${point}`, "replay this run", async (ask) => {
      const passes = graph.pathTo(point);
      const events = passes.slice(1).map(graph.eventOf);
      const { scene } = await ask<{ scene: Scene }>({ type: "state", run: graph.run, events });
      this.#recordings.push({ scene, passes });
      show({ scene, passes });
    });
  }
  close() {
    this.#wanted = this.replay.value = undefined;
  }
  /** Follow the open run to step k, unless the reader has forked it. */
  onStep = (k: number, run: Run) => {
    const { trail, payload } = this.replay.value!;
    this.reached.value = run.steps === payload.entries[0].seeds[0][0].steps ? trail[k] : undefined;
  };
}
