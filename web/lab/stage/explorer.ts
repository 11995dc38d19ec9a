/*
 * The state of Explore: which run is shown, at which step, and what the reader can do to it.
 *
 * It has a session for each entry of the payload, which holds that entry's runs and the reader's
 * forks. Choosing among those is immediate. Changing a run usually needs Python, so each change is
 * a task that waits its turn, and choosing another run cancels the ones that are left.
 *
 * Unlike a figure's player, whose position counts key moments, this one's position counts steps:
 * 4.5 is halfway from step 4 to step 5. player/stops.ts defines key moments and stops.
 */

import { batch, computed, signal } from "@preact/signals";
import {
  describeMove,
  findClosestBranch,
  getMoveKey,
  inheritChoices,
  lastCommonStep,
} from "../player/branches.ts";
import { copyLink, createQuery, openLinkedRun, readQuery } from "../player/links.ts";
import { Player } from "../player/player.ts";
import type { FetchScene, Location, Session } from "../player/session.ts";
import { chooseMoments, everyStep, listStepStops } from "../player/stops.ts";
import type { Run } from "../scene/run.ts";
import { planTiming } from "../scene/timing.ts";
import type { EventRequest, RunJson, Scene } from "../scene/types.ts";
import type { Address } from "../ui/mount.tsx";
import type { Tasks } from "../ui/tasks.ts";
import type { Target } from "../views/view.ts";

/** What the scene of a fork needs besides the defaults. See requests.md. */
export interface SceneOptions {
  properties?: string[];
  valencies?: boolean;
}

export interface ExplorerProps {
  explorer: Explorer;
}

export class Explorer {
  readonly sessions: Session[];
  readonly tasks: Tasks;
  /** The index of the current session. */
  readonly index = signal(0);
  readonly session = computed(() => this.sessions[this.index.value]);
  readonly run = computed(() => this.session.value.run.value);
  /** The time on screen of each step, and a stop for each key moment, where playback rests. */
  readonly timing = computed(() => {
    const run = this.run.value;
    return planTiming(run, chooseMoments(run, this.session.value.isRecorded));
  });
  /** A stop for every step, by step number. The arrow buttons move from one to the next. */
  readonly steps = computed(() => listStepStops(this.timing.value));
  readonly player = new Player(() => everyStep(this.run.value, this.steps.value));
  /** The step that is on screen. Use it to draw. */
  readonly k = computed(() => Math.floor(this.player.position.value));
  /**
   * The step that the player is gliding to, or `k` if it isn't gliding. Use it for the reader's
   * actions, so that a quick second click builds on the first. It is unrelated to the type
   * `Target`, which is a node or a message.
   */
  readonly target = computed(() => Math.floor(this.player.target.value));
  /**
   * The stop that the picture is at or has just left, and the next one. During playback these are
   * key moments, and otherwise they are consecutive steps.
   */
  readonly around = computed(() => {
    const k = this.k.value;
    const stops = this.player.playing.value ? this.timing.value.stops : this.steps.value;
    const i = stops.findLastIndex((stop) => stop.k <= k);
    return stops.slice(i, i + 2);
  });
  /** The label of the tab that the reader has chosen, if any. */
  readonly tab = signal("");
  readonly hovered = signal<Target | null>(null);
  readonly #selection = signal<{ target: Target; run: Run; isInTab: boolean } | null>(null);
  /** A node stays selected in a fork, but a message may not exist there. */
  readonly selected = computed(() => {
    const selection = this.#selection.value;
    if (!selection) return null;
    const isNode = selection.target.msg === undefined;
    return isNode || selection.run === this.run.value ? selection.target : null;
  });
  /** Whether the selection was made in a tab's picture, rather than in the main one. */
  readonly isSelectedInTab = computed(() => this.#selection.value?.isInTab ?? false);
  readonly #openingSteps: number[];
  readonly #sceneOptions: SceneOptions;

  /** `start.steps` has the step at which to open each session. */
  constructor(
    sessions: Session[],
    start: { index: number; steps: number[] },
    tasks: Tasks,
    sceneOptions: SceneOptions = {},
  ) {
    this.sessions = sessions;
    this.tasks = tasks;
    this.#openingSteps = start.steps;
    this.#sceneOptions = sceneOptions;
    this.index.value = start.index;
    this.player.seek(start.steps[start.index]);
  }

  select(target: Target | null, isInTab = false) {
    if (target?.msg !== undefined) this.player.pause();
    this.#selection.value = target ? { target, run: this.run.value, isInTab } : null;
  }

  /* -- Choosing a run -- */

  openSession(index: number) {
    this.#switch(() => (this.index.value = index), this.#openingSteps[index]);
  }
  /** Show another run of this session, from the last step that it shares with the current one. */
  openRun(location: Location) {
    const session = this.session.value;
    const { seed, branch } = session.location.value;
    const shared =
      seed === location.seed ? lastCommonStep(session.branches.value, branch, location.branch) : 0;
    this.#switch(() => session.open(location), Math.min(this.target.value, shared));
  }
  /** Drop whatever belongs to the current run, let `change` choose another, and show its step k. */
  #switch(change: () => void, k: number) {
    batch(() => {
      this.tasks.cancel();
      this.hovered.value = null;
      this.#selection.value = null;
      change();
      this.player.seek(k);
    });
  }

  /* -- Changing the run -- */

  move(move: EventRequest) {
    const purpose = describeMove(this.run.value, move);
    this.#change(getMoveKey(move), purpose, async (session, k, fetch) => {
      const step = await session.apply(move, k, fetch);
      // The run may be a different branch by now. Animate it from step k through the move, at the
      // pace of normal playback.
      this.player.seek(k);
      const stops = this.steps.value;
      const seconds = stops[step].u - stops[k].u;
      this.player.goTo(step, seconds);
    });
  }
  undo() {
    this.#change("undo", "undo", (session) => {
      if (!session.canUndo.value) {
        this.tasks.notify("Nothing to undo.");
        return;
      }
      const { branch } = session.location.value;
      batch(() => this.player.seek(session.undo()));
      this.tasks.notify(`Undone. Your change is saved as branch ${branch + 1}.`);
    });
  }
  continue() {
    this.#change("continue", "simulate from here", async (session, k, fetch) => {
      const { run } = session.run.value;
      const scene = await fetch({ type: "continue", run, at: k, seed: session.freshSeed });
      if (scene.steps.length === k) {
        this.tasks.notify("There is nothing to simulate from here.");
        return;
      }
      session.addBranch(scene, k);
      this.player.seek(k);
      this.player.play();
    });
  }
  /** Queue a change. It applies to the run and the step at which the earlier ones end. */
  #change(
    key: string,
    purpose: string,
    change: (session: Session, k: number, fetch: FetchScene) => unknown,
  ) {
    if (this.player.playing.value) this.player.pause();
    this.tasks.run(key, purpose, (ask) => {
      const fetch: FetchScene = async (message) => {
        const reply = await ask<{ scene: Scene }>({ ...message, ...this.#sceneOptions });
        return reply.scene;
      };
      return change(this.session.value, this.target.value, fetch);
    });
  }

  /* -- Links -- */

  createQuery() {
    return createQuery(this.session.value, this.target.value);
  }
  copyLink(address: Address) {
    const create = async () => address.createLink(await this.createQuery());
    return copyLink(this.tasks, create, "Link to this event copied.");
  }
  /** Open the run of a link. It is a recorded one, unless the link has the run itself as `data`. */
  openLink(query: URLSearchParams) {
    const index = this.sessions.findIndex(({ entry }) => entry.id === query.get("run"));
    if (index < 0) return;
    const { location, k, data } = readQuery(query, this.sessions[index].entry.seeds);
    const open = () => {
      this.index.value = index;
      this.sessions[index].open(location);
    };
    if (data === null) {
      this.#switch(open, k);
      return;
    }
    this.#switch(open, 0);
    this.#change("link", "open the linked run", (session, _, fetch) =>
      openLinkedRun(data, (run) => this.#import(session, run, k, fetch)),
    );
  }
  /**
   * Show a linked run at step k. If it begins like a branch that the session already has, show
   * that branch while Python replays the run, and then add the run as a fork of it. Otherwise the
   * run becomes a new seed. Python isn't needed if the branch is the very same run.
   */
  async #import(session: Session, run: RunJson, k: number, fetch: FetchScene) {
    const match = findClosestBranch(session.seeds.value, run);
    if (match) {
      session.open({ seed: match.seed, branch: match.branch });
      this.player.seek(Math.min(k, match.step));
      if (match.isIdentical) return;
    }
    const linked = inheritChoices(session.entry.seeds, run);
    const scene = await fetch({ type: "open", run: linked, fork: match?.step ?? 0 });
    if (match) session.addBranch(scene, match.step);
    else session.addSeed(scene);
    this.player.seek(k);
  }
}
