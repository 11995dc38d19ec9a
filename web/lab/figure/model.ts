/* A figure's state: one or two runs, and a player that moves them from moment to moment. */

import { batch, computed, type ReadonlySignal, signal } from "@preact/signals";
import { describeMove, getMoveKey } from "../player/branches.ts";
import { Player } from "../player/player.ts";
import { createSessions, type Session } from "../player/session.ts";
import { chooseMoments, everyMoment, getTime, listCaptions } from "../player/stops.ts";
import { listStories, placeOnDiagram, toPosition } from "../player/stops.ts";
import type { Run } from "../scene/run.ts";
import { getStep, planTiming, type Timing } from "../scene/timing.ts";
import type { KeyMoment, Move, Scene, Stop } from "../scene/types.ts";
import { clamp, isMotionAllowed } from "../shared/values.ts";
import { Explorer, type SceneOptions } from "../stage/explorer.ts";
import type { Tasks } from "../ui/tasks.ts";
import { type Display, isDiagram, type Target } from "../views/view.ts";
import type { FigurePayload } from "./payload.ts";

const MAX_FORK_EVENTS = 120; // Some protocols never stop.

/** One run of a figure. */
export interface Pane {
  session: Session;
  /** The timing of its key moments, and its position among them. */
  timing: ReadonlySignal<Timing>;
  position: ReadonlySignal<number>;
  /** The timing of the picture, which differs while that shows a step other than a key moment. */
  shown: ReadonlySignal<Timing>;
  /** The stop that the picture is at or has just left, and the next one. */
  around: ReadonlySignal<Stop[]>;
  /** The picture's time, and the step that it falls in. */
  u: ReadonlySignal<number>;
  k: ReadonlySignal<number>;
}

export class FigureModel {
  readonly payload: FigurePayload;
  readonly display: Display;
  readonly tasks: Tasks;
  readonly panes: Pane[];
  readonly player = new Player(() =>
    everyMoment(this.#moving.value.map(({ timing }) => timing.value.stops)),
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
  /** A step that isn't a key moment, which is shown until the player moves. */
  readonly #inspected = signal<{ run: Run; k: number; position: number } | null>(null);

  constructor(payload: FigurePayload, tasks: Tasks, storageKey?: string) {
    this.payload = payload;
    const { view, fields, roles, show } = payload;
    this.display = { view, fields, roles, show };
    this.tasks = tasks;
    this.panes = createSessions(payload, storageKey).map((session, i) =>
      this.#createPane(session, i),
    );
    // During a render, this hears of the seek that led to the inspected step only afterward.
    this.player.position.subscribe((position) => {
      if (position !== this.#inspected.peek()?.position) this.#inspected.value = null;
    });
    this.player.speed.value = payload.speed ?? 1;
    this.player.seek(payload.still ?? 0);
    const { k } = this.panes[0].around.value[0];
    if ((payload.open?.step ?? k) !== k) this.#showStep(0, payload.open!.step!);
  }

  /** Play once, at the figure's turn, unless it was opened at a step of the reader's choice. */
  queue() {
    const { player, payload } = this;
    if (!isMotionAllowed() || this.#inspected.value || !player.timeline.value.end) return;
    if (player.position.value !== (payload.still ?? 0)) return;
    if (player.hasEnded.value) player.seek(0);
    player.isQueued = true;
  }

  #createPane(session: Session, side: number): Pane {
    const plan = (run: Run, moments: KeyMoment[]) => {
      const timing = planTiming(run, moments);
      return isDiagram(this.payload) ? placeOnDiagram(run, timing) : timing;
    };
    const timing = computed(() => {
      const { seed, branch } = session.location.value;
      const run = session.run.value;
      const stories = listStories(run);
      // Captions apply only to the run that they were written for.
      const moments =
        (seed === 0 && this.payload.moments?.[side][branch]) ||
        chooseMoments(run).filter(({ k }) => k > (run.fork?.step ?? -1) || k === run.N);
      return plan(
        run,
        moments.map((moment) => ({ ...moment, text: moment.text || stories[moment.k] })),
      );
    });
    const position = computed(() => {
      const isParked = this.isForked.value && this.side.value !== side;
      const position = isParked ? this.#parked.value[side] : this.player.position.value;
      return Math.min(position, timing.value.stops.length - 1);
    });
    const shown = computed(() => {
      const { run, k = 0 } = this.#inspected.value ?? {};
      return run === session.run.value ? plan(run, [{ k }]) : timing.value;
    });
    const place = computed(() => Math.min(position.value, shown.value.stops.length - 1));
    const stop = computed(() => Math.floor(place.value));
    const around = computed(() => shown.value.stops.slice(stop.value, stop.value + 2));
    const u = computed(() => getTime(shown.value.stops, place.value));
    const k = computed(() => getStep(shown.value, u.value));
    return { session, timing, position, shown, around, u, k };
  }

  readonly #stepCaptions = computed(() => listCaptions(this.active.value.session.run.value));
  /** The caption of the next stop, which comes before the motion that it describes. */
  readonly caption = computed(() => {
    const { stops } = this.active.value.shown.value;
    const { k, text } = stops[Math.min(this.player.upcoming.value, stops.length - 1)];
    // The narration of two runs is false once the other has forked.
    const isOutdated = this.isForked.value && this.active.value.session.isOriginal.value;
    return (!isOutdated && text) || this.#stepCaptions.value[k];
  });
  /** Every caption that the timeline can show. */
  readonly captions = computed(() => {
    const { stops } = this.active.value.timing.value;
    const moments = stops[0].focus ? this.payload.moments![0].flat() : stops;
    return moments.map(({ text = "" }) => text);
  });

  /** Show a step of the first run. */
  goTo(k: number) {
    const explorer = this.explorer.value;
    if (explorer) explorer.player.seek(k);
    else this.#showStep(0, k);
  }
  #showStep(side: number, step: number) {
    const { session, timing } = this.panes[side];
    const run = session.run.value;
    const k = clamp(step, 0, run.N);
    const isMoment = timing.value.stops.some((stop) => stop.k === k);
    this.#activate(side, toPosition(timing.value, k));
    this.#inspected.value = isMoment ? null : { run, k, position: this.player.position.value };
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
    this.tasks.run(getMoveKey(move), describeMove(session.run.value, move), async (ask) => {
      const before = session.run.value;
      const step = await session.apply(move, k.value, async (message) => {
        const { scene } = await ask<{ scene: Scene }>(message);
        const rest = { run: scene.run, at: scene.steps.length, seed: 1, limit: MAX_FORK_EVENTS };
        const request = { type: "continue", ...rest, ...this.#sceneOptions };
        return (await ask<{ scene: Scene }>(request)).scene;
      });
      if (session.run.value === before) this.#showStep(side, step);
      else this.#playFromStart(side);
    });
  }
  get #sceneOptions(): SceneOptions {
    return { properties: this.payload.show, valencies: this.payload.outcomes };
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
    return (this.explorer.value = new Explorer(sessions, start, this.tasks, this.#sceneOptions));
  }
  /** Close Explore, and show what it was showing. */
  leaveExplorer() {
    const explorer = this.explorer.value;
    if (!explorer) return;
    this.tasks.cancel();
    this.#showStep(explorer.index.value, explorer.target.value);
    this.player.seek(Math.round(this.player.position.value)); // The nearest moment has a caption.
    this.#inspected.value = null;
    this.explorer.value = null;
  }
}
