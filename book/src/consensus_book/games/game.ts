/* The state of a game: a run with a single branch, which the reader extends one move at a time. */

import { batch, computed, type Signal, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { describeMove, getMoveKey, matchesMove } from "#widgets/player/branches.ts";
import { Player } from "#widgets/player/player.ts";
import { everyStep } from "#widgets/player/stops.ts";
import { getEnabledEvents } from "#widgets/scene/enabled_events.ts";
import { indexScene, type Run } from "#widgets/scene/run.ts";
import type { Move, Scene } from "#widgets/scene/types.ts";
import type { Request } from "#widgets/ui/services.ts";
import { type Ask, type Tasks, useTasks } from "#widgets/ui/tasks.ts";

const SECONDS_PER_STEP = 0.4;

/** Every action is a task, so it applies to the step that the earlier clicks have led to. */
export class Game<S extends Scene = Scene> {
  readonly tasks: Tasks;
  readonly scene: Signal<S>;
  readonly run = computed(() => indexScene(this.scene.value));
  /** Whether Python is adding steps, which playback should wait for. */
  readonly isAutoplaying = signal(false);
  readonly player = new Player(() => ({
    ...everyStep(this.run.value),
    isGrowing: this.isAutoplaying.value,
  }));
  /** The step that the reader acts on. The picture may still be on its way there. */
  readonly k = computed(() => Math.floor(this.player.target.value));
  readonly events = computed(() =>
    getEnabledEvents(this.run.value, this.scene.value.next ?? {}, this.k.value),
  );

  constructor(tasks: Tasks, start: S) {
    this.tasks = tasks;
    this.scene = signal(start);
  }

  /** Show a scene from its start, and drop the pending actions. */
  restart(scene: S) {
    batch(() => {
      this.stop();
      this.tasks.reset();
      this.scene.value = scene;
      this.player.seek(0);
    });
  }
  /** Stop playback, but not the animation of a move. */
  stop() {
    this.isAutoplaying.value = false;
    if (this.player.playing.value) this.player.pause();
  }
  /** Make a move with a request of the game's own, or refuse it if it isn't enabled by its turn. */
  move(move: Move, request: Request) {
    const purpose = describeMove(this.run.value, move);
    this.stop();
    this.tasks.run(getMoveKey(move), purpose, async (ask) => {
      const [run, k] = [this.run.value, this.k.value];
      if (matchesMove(run.steps[k], move)) return this.player.goTo(k + 1, SECONDS_PER_STEP);
      if (!this.events.value.some((event) => isSameMove(run, event.move, move)))
        throw new Error(`It's no longer possible to ${purpose}.`);
      await this.extend(ask, { ...request, event: move });
    });
  }
  /** Replace the rest of the run with the steps that a request adds, and return their number. */
  async extend(ask: Ask, request: Request) {
    const at = this.k.value;
    const { scene } = await ask<{ scene: S }>({ ...request, run: this.scene.value.run, at });
    const count = scene.steps.length - at;
    batch(() => {
      this.player.seek(Math.min(this.player.position.value, at));
      this.scene.value = scene;
      this.player.goTo(at + count, SECONDS_PER_STEP * count);
    });
    return count;
  }
  undo() {
    this.stop();
    this.tasks.enqueue("undo", "undo", () => this.player.goTo(this.k.value - 1));
  }
}

/** Identical messages count as the same, because only the oldest of them is listed. */
function isSameMove({ messages }: Run, ...moves: [Move, Move]) {
  const [a, b] = moves.map((move) => {
    const m = messages[move.msg ?? -1];
    return m ? JSON.stringify([move.kind, m.from, m.to, m.label, m.fields]) : getMoveKey(move);
  });
  return a === b;
}

export function useGame<S extends Scene>(start: S) {
  const tasks = useTasks();
  return useMemo(() => new Game(tasks, start), []);
}
