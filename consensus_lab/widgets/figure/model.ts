/* A figure's state: one or two runs, and a player that moves them from moment to moment. */

import { batch, computed, type ReadonlySignal, signal } from "@preact/signals";
import { describeEnding, listCaptions } from "../panels/caption.tsx";
import { describeMove, getMoveKey } from "../player/branches.ts";
import { Player } from "../player/player.ts";
import { createSessions, type Session } from "../player/session.ts";
import {
  chooseMoments,
  everyMoment,
  placeStops,
  toDisplayTime,
  toPosition,
} from "../player/stops.ts";
import type { Run } from "../scene/run.ts";
import type { Move, Scene, Stop } from "../scene/types.ts";
import { clamp, isMotionAllowed } from "../shared/values.ts";
import { Explorer } from "../stage/explorer.ts";
import type { Tasks } from "../ui/tasks.ts";
import type { Display, Target } from "../views/view.ts";
import type { FigurePayload } from "./payload.ts";

const MAX_FORK_EVENTS = 120; // Some protocols never stop.

/** One run of a figure. */
export interface Pane {
  session: Session;
  stops: ReadonlySignal<Stop[]>;
  /** The stop that the pane is at or has just left, and the next one. */
  around: ReadonlySignal<Stop[]>;
  position: ReadonlySignal<number>;
  /** The display time, and the step that it falls in. */
  u: ReadonlySignal<number>;
  k: ReadonlySignal<number>;
}

export class FigureModel {
  readonly payload: FigurePayload;
  readonly display: Display;
  readonly tasks: Tasks;
  readonly panes: Pane[];
  readonly player = new Player(() =>
    everyMoment(this.#moving.value.map(({ stops }) => stops.value)),
  );
  /** The pane that the reader last used, and what is selected in it. */
  readonly side = signal(0);
  readonly selected = signal<Target | null>(null);
  readonly active = computed(() => this.panes[this.side.value]);
  readonly isForked = computed(() => this.panes.some(({ session }) => !session.isOriginal.value));
  /** Whether the panes show only what the observer sees. */
  readonly isObserving = signal(false);
  /** The state of Explore, while it is open. */
  readonly explorer = signal<Explorer | null>(null);
  /** A fork has its own timeline, so the other run waits at one of these positions. */
  readonly #parked = signal([0, 0]);
  readonly #moving = computed(() => (this.isForked.value ? [this.active.value] : this.panes));
  /** A step before the first moment or after the last, which is shown until the player moves. */
  readonly #outlier = signal<{ run: Run; k: number } | null>(null);

  constructor(payload: FigurePayload, tasks: Tasks, storageKey?: string) {
    this.payload = payload;
    const { view, fields, roles, show } = payload;
    this.display = { view, fields, roles, show };
    this.tasks = tasks;
    this.panes = createSessions(payload, storageKey).map((session, i) =>
      this.#createPane(session, i),
    );
    this.player.position.subscribe(() => (this.#outlier.value = null));
    this.player.speed.value = payload.speed ?? 1;
    this.player.seek(payload.still ?? 0);
    const { k, text } = this.panes[0].around.value[0];
    const step = payload.open?.step ?? k;
    if (step !== k && (step || text)) this.#showStep(0, step);
    else if (payload.autoplay && isMotionAllowed())
      this.player.play({ loop: !!text && !this.player.hasEnded.value, restFirst: !!text });
  }

  #createPane(session: Session, side: number): Pane {
    const stops = computed(() => {
      const { seed, branch } = session.location.value;
      // Captions apply only to the run that they were written for.
      const narration = seed === 0 && this.payload.moments?.[side][branch];
      const run = session.run.value;
      return placeStops(run, narration || chooseMoments(run), this.payload.view !== "spacetime");
    });
    const position = computed(() => {
      const isParked = this.isForked.value && this.side.value !== side;
      const position = isParked ? this.#parked.value[side] : this.player.position.value;
      return Math.min(position, stops.value.length - 1);
    });
    const u = computed(() => {
      const outlier = this.#outlier.value;
      if (outlier?.run === session.run.value) return outlier.run.U[outlier.k];
      return toDisplayTime(stops.value, position.value);
    });
    const stop = computed(() => Math.floor(position.value));
    const around = computed(() => stops.value.slice(stop.value, stop.value + 2));
    const k = computed(() => session.run.value.stepAt(u.value));
    return { session, stops, around, position, u, k };
  }

  /** The steps' own captions. The last one of a fork also says how it turned out. */
  readonly #stepCaptions = computed(() => {
    const run = this.active.value.session.run.value;
    const captions = listCaptions(run);
    if (run.fork) captions[run.N] += ` ${describeEnding(run)}`;
    return captions;
  });
  readonly caption = computed(() => {
    const { around, k } = this.active.value;
    const isNarrated = !this.#outlier.value && this.#moving.value.length === this.panes.length;
    return (isNarrated && around.value[0].text) || this.#stepCaptions.value[k.value];
  });
  /** Every caption that the timeline can show. */
  readonly captions = computed(() =>
    this.active.value.stops.value[0].text
      ? this.payload.moments![0].flat().map(({ text = "" }) => text)
      : this.#stepCaptions.value,
  );

  /** Show a step of the first run. */
  goTo(k: number) {
    const explorer = this.explorer.value;
    if (explorer) explorer.player.seek(k);
    else this.#showStep(0, k);
  }
  #showStep(side: number, step: number) {
    const { session, stops, k: shown } = this.panes[side];
    const run = session.run.value;
    const k = clamp(step, 0, run.N);
    this.#activate(side, toPosition(stops.value, run, k));
    this.#outlier.value = null;
    if (shown.value !== k) this.#outlier.value = { run, k };
  }
  #activate(side: number, position = this.panes[side].position.value) {
    batch(() => {
      this.#parked.value = this.panes.map(({ position }) => position.value);
      this.side.value = side;
      this.selected.value = null;
      this.player.seek(position);
    });
  }

  /** Select a node or a message. If the author narrated a fork at that node, play it instead. */
  select(side: number, target: Target | null) {
    if (!target) return;
    const { session } = this.panes[side];
    const branch = session.entry.seeds[0].findIndex(
      ({ fork, steps }) => fork && this.payload.moments && steps[fork.step].node === target.node,
    );
    if (branch > 0) {
      this.tasks.cancel();
      session.open({ seed: 0, branch });
      return this.#playFromStart(side);
    }
    this.#activate(side);
    this.tasks.dismiss();
    this.selected.value = target;
  }
  /** Make a move now. A figure has no controls for further events, so simulate the rest. */
  move(move: Move) {
    const [side, { session, k }] = [this.side.value, this.active.value];
    const properties = this.payload.show ?? [];
    this.tasks.run(getMoveKey(move), describeMove(session.run.value, move), async (ask) => {
      const before = session.run.value;
      const step = await session.apply(move, k.value, async (message) => {
        const { scene } = await ask<{ scene: Scene }>({ ...message, properties });
        const rest = { run: scene.run, at: scene.steps.length, seed: 1, limit: MAX_FORK_EVENTS };
        return (await ask<{ scene: Scene }>({ type: "continue", ...rest, properties })).scene;
      });
      if (session.run.value === before) this.#showStep(side, step);
      else this.#playFromStart(side);
    });
  }
  #playFromStart(side: number) {
    this.#activate(side, 0);
    if (isMotionAllowed()) this.player.play({ restFirst: true });
  }
  /** Return to the original runs. */
  reset() {
    this.tasks.cancel();
    for (const { session } of this.panes) session.open({ seed: 0, branch: 0 });
    this.#activate(this.side.value, this.payload.still ?? 0);
  }

  explore() {
    this.tasks.cancel();
    this.#activate(this.side.value);
    const sessions = this.panes.map(({ session }) => session);
    const start = { index: this.side.value, steps: this.panes.map(({ k }) => k.value) };
    return (this.explorer.value = new Explorer(sessions, start, this.tasks, this.payload.show));
  }
  /** Close Explore, and show what it was showing. */
  leaveExplorer() {
    const explorer = this.explorer.value;
    if (!explorer) return;
    this.tasks.cancel();
    this.#showStep(explorer.index.value, explorer.target.value);
    this.#outlier.value = null; // A reader is better served by the nearest moment.
    this.explorer.value = null;
  }
}
