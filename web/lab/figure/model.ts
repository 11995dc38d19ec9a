/*
 * A figure's state: one or two runs, and a player that moves them from moment to moment.
 *
 * Each run has a pane, whose index is its `side`. Both panes follow the same player until the reader
 * forks one of the runs. A fork has key moments of its own, so the other pane is then parked where
 * it was. Explore works on the same sessions, so a fork made in either shows in both.
 */

import { batch, computed, signal } from "@preact/signals";
import { describeMove, getMoveKey } from "../player/branches.ts";
import { Player } from "../player/player.ts";
import { createSessions, type FetchScene, type Session } from "../player/session.ts";
import { everyMoment, listCaptions, toPosition } from "../player/stops.ts";
import type { Move, Scene } from "../scene/types.ts";
import { clamp, isMotionAllowed } from "../shared/values.ts";
import { Explorer, type SceneOptions } from "../stage/explorer.ts";
import type { Tasks } from "../ui/tasks.ts";
import type { Display, Target } from "../views/view.ts";
import { createPaneModel, type InspectedStep, type PaneModel } from "./pane_model.ts";
import type { FigurePayload } from "./payload.ts";

const MAX_FORK_EVENTS = 120; // Some protocols never stop.

export class FigureModel {
  readonly payload: FigurePayload;
  readonly display: Display;
  readonly tasks: Tasks;
  readonly panes: PaneModel[];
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
  readonly #inspected = signal<InspectedStep | null>(null);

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
    const [stop] = this.panes[0].around.value;
    const openingStep = payload.open?.step ?? stop.k;
    if (openingStep !== stop.k) this.#showStep(0, openingStep);
  }

  /** Play once, at the figure's turn, unless it was opened at a step of the reader's choice. */
  queue() {
    const { player, payload } = this;
    if (!isMotionAllowed() || this.#inspected.value || !player.timeline.value.end) return;
    if (player.position.value !== (payload.still ?? 0)) return;
    if (player.hasEnded.value) player.seek(0);
    player.isQueued = true;
  }

  #createPane(session: Session, side: number) {
    const getPosition = () => {
      const isParked = this.isForked.value && this.side.value !== side;
      return isParked ? this.#parked.value[side] : this.player.position.value;
    };
    const inspected = this.#inspected;
    return createPaneModel({ payload: this.payload, side, session, getPosition, inspected });
  }

  readonly #stepCaptions = computed(() => listCaptions(this.active.value.session.run.value));
  /** The caption of the next stop, which comes before the motion that it describes. */
  readonly caption = computed(() => {
    const { stops } = this.active.value.shown.value;
    const { k, text } = stops[Math.min(this.player.upcoming.value, stops.length - 1)];
    // The narration of two runs is false once the other has forked.
    const isOutdated = this.isForked.value && this.active.value.session.isOriginal.value;
    if (text && !isOutdated) return text;
    return this.#stepCaptions.value[k];
  });
  /** Every caption that the timeline can show. */
  readonly captions = computed(() => {
    const { stops } = this.active.value.timing.value;
    const isNarrated = !!stops[0].focus; // Then the reader can switch to any narrated branch.
    const moments = isNarrated ? this.payload.moments![0].flat() : stops;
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
    const k = clamp(step, 0, run.stepCount);
    const isMoment = timing.value.stops.some((stop) => stop.k === k);
    this.#activate(side, toPosition(timing.value, k));
    this.#inspected.value = isMoment ? null : { run, k, position: this.player.position.value };
  }
  /** Give the player to one pane, and remember where the panes are in case the other is parked. */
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
    const branch = this.#findNarratedBranch(session, target);
    if (branch > 0) {
      this.tasks.cancel();
      session.open({ seed: 0, branch });
      this.#playFromStart(side);
      return;
    }
    this.#activate(side);
    this.tasks.dismiss();
    this.selected.value = target;
  }
  /** Return the index of the narrated branch whose first own step is at the target, or -1. */
  #findNarratedBranch({ entry }: Session, target: Target) {
    if (!this.payload.moments) return -1;
    const [branches] = entry.seeds;
    return branches.findIndex(({ fork, steps }) => fork && steps[fork.step].node === target.node);
  }
  /** Make a move now. A figure has no controls for further events, so simulate the rest. */
  move(move: Move) {
    const side = this.side.value;
    const { session, k } = this.active.value;
    const purpose = describeMove(session.run.value, move);
    this.tasks.run(getMoveKey(move), purpose, async (ask) => {
      const extendAndContinue: FetchScene = async (extendRequest) => {
        const extended = await ask<{ scene: Scene }>(extendRequest);
        const continued = await ask<{ scene: Scene }>({
          type: "continue",
          run: extended.scene.run,
          at: extended.scene.steps.length,
          seed: 1,
          limit: MAX_FORK_EVENTS,
          ...this.#sceneOptions,
        });
        return continued.scene;
      };
      const before = session.run.value;
      const step = await session.apply(move, k.value, extendAndContinue);
      const wasNextAnyway = session.run.value === before;
      if (wasNextAnyway) this.#showStep(side, step);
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

  /** Open Explore at the current step. */
  explore() {
    this.tasks.cancel();
    this.#activate(this.side.value);
    const sessions = this.panes.map(({ session }) => session);
    const start = { index: this.side.value, steps: this.panes.map(({ k }) => k.value) };
    const explorer = new Explorer(sessions, start, this.tasks, this.#sceneOptions);
    this.explorer.value = explorer;
    return explorer;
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
