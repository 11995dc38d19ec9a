/* A state graph's state: the selected point, and the run that leads to a point. */

import { computed, signal } from "@preact/signals";
import { createFigurePayload, type FigurePayload, getFirstScene } from "../figure/payload.ts";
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
  /** Whether only the graph's core is drawn. */
  readonly isCollapsed = signal(false);
  readonly selected = signal(0);
  readonly hovered = signal<number | null>(null);
  /** The point that the readout describes: the hovered one, or else the selected one. */
  readonly target = computed(() => this.hovered.value ?? this.selected.value);
  /**
   * The run that is open in a figure, if any. `point` is the point that it was opened for, and
   * `trail[k]` is the point that it is at after k steps. A recorded run may go on past `point`.
   */
  readonly replay = signal<{ point: number; trail: number[]; payload: FigurePayload }>();
  /** Whether the open run is the one that leads to the selected point. */
  readonly isFollowing = computed(() => this.replay.value?.point === this.selected.value);
  /** The point that the open run is at. */
  readonly reached = signal<number>();
  readonly #recordings: Recording[];
  /** The point that was last opened. A late reply about another one is kept, but not shown. */
  #wanted?: number;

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
    const point = this.selected.value;
    this.#wanted = point;
    const recorded = this.#recordings.find(({ passes }) => passes.includes(point));
    if (recorded) {
      this.#show(recorded, point);
      onShown?.();
      return;
    }
    this.tasks.run(`${point}`, "replay this run", async (ask) => {
      const passes = graph.pathTo(point);
      const events = passes.slice(1).map(graph.eventOf);
      const { scene } = await ask<{ scene: Scene }>({ type: "state", run: graph.run, events });
      const recording = { scene, passes };
      this.#recordings.push(recording);
      if (this.#wanted !== point) return;
      this.#show(recording, point);
      onShown?.();
    });
  }
  #show({ scene, passes }: Recording, point: number) {
    const { graph } = this;
    const title = `${graph.title}: after ${pluralize(graph.depth[point], "event")}`;
    const options = { open: { step: passes.indexOf(point) }, height: FIGURE_HEIGHT };
    const payload = createFigurePayload("state", { ...scene, title }, options);
    this.replay.value = { point, trail: passes.map(graph.pointOf), payload };
  }
  close() {
    this.#wanted = undefined;
    this.replay.value = undefined;
  }
  /** Follow the open run to step k, unless the reader has forked it. */
  onStep = (k: number, run: Run) => {
    const { trail, payload } = this.replay.value!;
    // A `Run` shares the `steps` array of the scene that it was made from. A fork has its own.
    const isOriginal = run.steps === getFirstScene(payload).steps;
    this.reached.value = isOriginal ? trail[k] : undefined;
  };
}
