/*
 * The state of the playground's run: a time, and the excerpt of the run around it.
 *
 * Python computes an excerpt from a spec (settings, seed and timed actions) and returns the spec
 * with it. A change therefore takes effect only when Python has applied it. The components read
 * the signals of a `LiveRun`, and call `act`, `prepare`, `restart` and `seek`.
 *
 * If the page has a recording of the spec, Python isn't asked; see recordings.ts.
 *
 * All times here are simulated, and a picture's time on screen is the same number. A signal's
 * `value` is its current content, and whatever reads it is updated when it changes.
 */

import { batch, computed, type Signal, signal, useSignal, useSignalEffect } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo } from "preact/hooks";
import { type FigurePayload, listViolated } from "#lab/figure/payload.ts";
import { Player, useAnimation } from "#lab/player/player.ts";
import { indexScene } from "#lab/scene/run.ts";
import type { Timing } from "#lab/scene/timing.ts";
import { getErrorMessage, isMotionAllowed } from "#lab/shared/values.ts";
import type { ElementRef } from "#lab/ui/hooks.ts";
import { useServices } from "#lab/ui/services.ts";
import { type Ask, type Tasks, useTasks } from "#lab/ui/tasks.ts";
import { Recordings } from "./recordings.ts";
import type { Action, Excerpt, RaftLabPayload, Spec, TimedAction } from "./types.ts";

const START_TIME = 5; // of a new run; skips half of the wait for the first timeout
const PREFETCH = 20; // fetch the next excerpt when less simulated time than this remains
const UNITS_PER_SECOND = 1.1; // simulated time, at normal speed; a message takes about 1.2
const FAST_FORWARD = 5; // how many times faster a `Wait` plays

type Fetch = (spec: Spec, time: number) => Promise<Excerpt>;

/** A time in another run, at which the reader joins it. */
interface Position {
  excerpt: Excerpt;
  time: number;
  isPlaying?: boolean;
  /** Called as part of the same update. */
  onShown(): void;
}

export class LiveRun {
  /** The reader's changes, in the order of the clicks. */
  readonly tasks: Tasks;
  /** The request for the next excerpt, ahead of playback. */
  readonly background: Tasks;
  readonly excerpt: Signal<Excerpt>;
  readonly #payload: RaftLabPayload;
  readonly #recordings: Recordings;
  readonly isPythonReady: () => boolean;
  /** Where the run was last paused for the reader. A move made there starts it again. */
  #restTime: number | null = null;
  /** While Python computes an excerpt, the time at which playback is held. Otherwise null. */
  readonly #heldAt = signal<number | null>(null);
  /** Its position is the simulated time. */
  readonly player = new Player(() => ({
    end: this.#heldAt.value ?? this.excerpt.value.end,
    getDuration: (time) => this.#getDuration(time),
    isGrowing: true,
  }));
  readonly time = this.player.position;
  /** The time of a prepared position, or else 0. It is the left end of the slider. */
  readonly origin = signal(0);
  readonly isAtOrigin = computed(() => this.time.value === this.origin.value);
  /** The furthest time that the run has reached, which is the right end of the slider. */
  readonly latest = signal(START_TIME);
  /** The last time that the reader asked to see. */
  readonly sought = signal(START_TIME);
  /** Whether the reader has found out that a server has a menu, and used it. */
  readonly hasActedOnServer = signal(false);
  readonly #unapplied = signal<Action[]>([]);
  /** The moves that are waiting to take effect. One that failed or was canceled has no task. */
  readonly queued = computed(() =>
    this.#unapplied.value.filter(({ kind }) => this.tasks.isPending(kind)),
  );
  /** A run that breaks a property, while the reader is looking at it. */
  readonly counterexample = signal<FigurePayload | null>(null);

  /** The excerpt's scene, indexed for drawing. */
  readonly run = computed(() => {
    const { scene } = this.excerpt.value;
    const times = [0, ...scene.steps.map(({ t }) => t)];
    return indexScene(scene, { simulatedTimes: times, displayTimes: times });
  });
  /** Unlike a figure, it shows each step at its simulated time, and never rests at a caption. */
  readonly timing = computed((): Timing => ({
    displayTimes: this.run.value.displayTimes,
    stops: [],
    longestTimeout: this.excerpt.value.timeout,
  }));
  /** The current step of `run`. */
  readonly k = computed(() => this.run.value.stepAt(this.time.value));
  readonly network = computed(() => this.excerpt.value.networks.findLast(this.#isPast)!);
  /**
   * The number of notes so far. `notes` depends on this and not on the time, which changes in every
   * frame, so that it is rebuilt only when the count or the excerpt changes.
   */
  readonly #noteCount = computed(() => this.excerpt.value.notes.filter(this.#isPast).length);
  readonly notes = computed(() => this.excerpt.value.notes.slice(0, this.#noteCount.value));
  /** Why the run has stopped, once it has. */
  readonly stop = computed(() => {
    const { stop, end } = this.excerpt.value;
    return this.time.value >= end ? stop : null;
  });
  /** Whether playback has run out, and is waiting for the next excerpt. */
  readonly isStalled = computed(
    () => this.time.value >= this.excerpt.value.end && this.background.isPending(),
  );
  readonly isFastForwarding = computed(() => {
    const time = this.time.value;
    const isMoving = this.player.playing.value && this.#heldAt.value === null;
    return isMoving && this.#waits.value.some(({ start, end }) => start <= time && time < end);
  });
  /** A crash that is part of a prepared position doesn't hurry the reader. */
  readonly #waits = computed(() =>
    this.excerpt.value.waits.filter(({ start }) => start > this.origin.value),
  );
  readonly #isPast = ({ time }: { time: number }) => time <= this.time.value;

  constructor(
    payload: RaftLabPayload,
    tasks: Tasks,
    background: Tasks,
    isPythonReady: () => boolean,
  ) {
    this.#payload = payload;
    this.tasks = tasks;
    this.background = background;
    this.isPythonReady = isPythonReady;
    this.#recordings = new Recordings(payload);
    this.excerpt = signal(payload.excerpt);
    this.player.seek(payload.time ?? START_TIME);
    this.latest.value = this.time.value;
  }

  /** Make an action happen now, in place of any later actions. */
  act(action: Action) {
    if (action.node !== undefined) this.hasActedOnServer.value = true;
    if (this.stop.value) {
      this.tasks.warn("This run has stopped. Rewind it or start over.");
      return;
    }
    this.#unapplied.value = [...this.queued.value, action];
    this.tasks.enqueue(action.kind, "change this run", async (ask) => {
      const wasResting = this.time.value === this.#restTime;
      const earlier = this.excerpt.value.spec.actions.filter(this.#isPast);
      // The scene's times are rounded to thousandths. Acting two thousandths from now puts the
      // action after every step that the reader has seen, whichever way its time was rounded.
      const now = Math.round(this.time.value * 1000 + 2) / 1000;
      const time = (await this.#findStandInTime(earlier, action)) ?? now;
      await this.#load(ask, time, { actions: [...earlier, { ...action, time }] });
      this.#unapplied.value = this.#unapplied.value.filter((other) => other !== action);
      if (wasResting) this.player.play();
    });
  }
  /** Go to the position that `find` returns, and drop any moves that are waiting for Python. */
  prepare(find: (fetch: Fetch) => Promise<Position>) {
    this.tasks.reset();
    this.player.pause();
    this.tasks.enqueue("prepare", "set this up", async (ask) => {
      const position = await find((spec, time) => this.#fetch(ask, spec, time));
      const { excerpt, time, isPlaying, onShown } = position;
      batch(() => {
        this.#heldAt.value = null;
        this.#show(excerpt, time, { isChanged: true });
        this.origin.value = time;
        this.#restTime = time;
        if (isPlaying) this.player.play();
        onShown();
      });
    });
  }
  /** Go back to the run with which the playground opened. */
  reopen(onShown: () => void) {
    this.prepare(async () => ({
      excerpt: this.#payload.excerpt,
      time: this.#payload.time ?? START_TIME,
      isPlaying: isMotionAllowed(),
      onShown: () => {
        this.#forgetPosition();
        onShown();
      },
    }));
  }
  /** Start a new run, with some settings changed. */
  restart(settings: Partial<Spec>, onShown: () => void) {
    this.tasks.enqueue("start", "start another run", async (ask) => {
      // If the old run paused by itself, the new one should play.
      const hadStopped = this.stop.value || this.time.value === this.#restTime;
      await this.#load(ask, START_TIME, { ...settings, actions: [] });
      this.#forgetPosition();
      onShown();
      if (hadStopped && isMotionAllowed()) this.player.play();
    });
  }
  /** Pause at a time. If that interrupts playback, the reader's next move resumes it. */
  rest(time: number) {
    if (this.player.playing.value) this.#restTime = time;
    this.player.seek(time);
    this.latest.value = time;
  }
  /** Pause, and show a time, which may be outside the excerpt. */
  seek(time: number) {
    this.player.pause();
    this.sought.value = time;
    this.tasks.enqueue("seek", "show that time", async (ask) => {
      const { start, end } = this.excerpt.value;
      if (time !== this.sought.value) return; // The slider has moved on.
      if (start <= time && time <= end) this.player.seek(time);
      else await this.#load(ask, time);
    });
  }
  /** Play the scripted counterexample for the rule that is turned off. */
  showFailure() {
    this.player.pause();
    this.tasks.run("failure", "show a known failure", async (ask) => {
      const { rule } = this.excerpt.value.spec;
      const { stage } = await ask<{ stage: FigurePayload }>({ type: "raft_example", rule });
      const [entry] = stage.entries;
      const [[scene]] = entry.seeds; // one seed, with no branches
      const show = listViolated(scene);
      this.counterexample.value = { ...stage, show };
    });
  }

  /** Return the seconds that playback takes from a whole-numbered time to the next. */
  #getDuration(from: number) {
    const to = from + 1;
    const isFast = this.#waits.value.some(({ start, end }) => start < to && to <= end);
    return (isFast ? 1 / FAST_FORWARD : 1) / UNITS_PER_SECOND;
  }

  #forgetPosition() {
    this.origin.value = 0;
    this.#restTime = null;
  }

  /**
   * While Python loads, return the time at which an action was recorded, if that can stand in for
   * now: nothing of note happens in between, and no election is under way.
   */
  async #findStandInTime(actions: TimedAction[], action: Action) {
    const now = this.time.value;
    if (this.isPythonReady() || now < (this.#payload.time ?? START_TIME)) return;
    if (this.run.value.states[this.k.value].some(({ status }) => status === "candidate")) return;
    const { spec, notes } = this.excerpt.value;
    const recorded = await this.#recordings.findTime({ ...spec, actions }, action);
    if (recorded === undefined) return;
    const from = Math.min(now, recorded);
    const to = Math.max(now, recorded);
    if (!notes.some(({ time }) => from < time && time < to)) return recorded;
  }
  async #fetch(ask: Ask, spec: Spec, time: number) {
    const recording = await this.#recordings.find(spec, time);
    return recording ?? fetchExcerpt(ask, spec, time);
  }

  /** Go to a time in a new excerpt, of this run or of one with `changes` to its spec. */
  async #load(ask: Ask, time: number, changes?: Partial<Spec>) {
    this.#heldAt.value = this.time.value;
    const spec = { ...this.excerpt.value.spec, ...changes };
    const excerpt = await this.#fetch(ask, spec, time).finally(() => {
      this.#heldAt.value = null;
    });
    this.#show(excerpt, time, { isChanged: !!changes });
  }
  #show(excerpt: Excerpt, time: number, { isChanged }: { isChanged: boolean }) {
    batch(() => {
      const wasPlaying = this.player.playing.value;
      this.excerpt.value = excerpt;
      // A change discards the rest of the old run, so the slider now ends here.
      if (isChanged) this.latest.value = Math.min(time, excerpt.end);
      this.player.seek(time);
      if (wasPlaying) this.player.play();
    });
  }
}

/**
 * Ask for the excerpt around a time. To run the reader's code (`own`), the request is wrapped in a
 * "with" request, which loads that code, and `yours` tells Python to use it. Python's copy of the
 * spec doesn't have the code, so it is put back for the next request.
 */
export async function fetchExcerpt(ask: Ask, { own, ...spec }: Partial<Spec>, time = START_TIME) {
  const request = { type: "raft_live", ...spec, yours: own !== undefined, time };
  const { excerpt } = await ask<{ excerpt: Excerpt }>(
    own ? { type: "with", ...own, request } : request,
  );
  return { ...excerpt, spec: { ...excerpt.spec, own } };
}

/** Create the run, and play it while an element is on screen. */
export function useLiveRun(ref: ElementRef, payload: RaftLabPayload) {
  const { request, preload, isPythonLoading } = useServices();
  const isPythonReady = () => !!request && !isPythonLoading?.();
  const tasks = useTasks();
  const background = useTasks();
  const live = useMemo(() => new LiveRun(payload, tasks, background, isPythonReady), []);
  useAnimation(ref, live.player);
  useLayoutEffect(() => {
    if (isMotionAllowed()) live.player.play();
  }, []);
  useSignalEffect(() => {
    live.latest.value = Math.max(live.latest.peek(), live.time.value);
  });
  usePrefetch(live);
  useEffect(() => preload?.(), []); // Most moves in the sandbox need Python.
  return live;
}

/** Fetch the next excerpt ahead of playback. A failure is reported when playback gets there. */
function usePrefetch({ tasks, background, excerpt, player, time, origin, isPythonReady }: LiveRun) {
  // A prefetch that failed: the excerpt that it was to follow, and the error message.
  const failure = useSignal<{ after: Excerpt; text: string } | null>(null);

  async function prefetch(ask: Ask) {
    const after = excerpt.value;
    try {
      const next = await fetchExcerpt(ask, after.spec, time.value);
      // Discard it if the reader has changed the run meanwhile, or gone back to before its start.
      if (excerpt.value === after && next.start <= time.value) excerpt.value = next;
    } catch (error) {
      failure.value = { after, text: getErrorMessage(error) };
    }
  }
  useSignalEffect(() => {
    const remaining = excerpt.value.end - time.value;
    if (!player.playing.value || tasks.isPending() || remaining >= PREFETCH) return;
    if (origin.value && !isPythonReady() && remaining > 0) return; // A mission may never need it.
    if (excerpt.value.stop) {
      // There is no next excerpt.
      if (remaining === 0) player.pause();
    } else if (failure.value?.after !== excerpt.value) {
      // No prefetch has failed for this excerpt.
      background.run("next", "continue this run", prefetch);
    } else if (remaining === 0) {
      // One has, and playback has now run out. Clearing the failure lets Play try again.
      const canRetryClick = tasks.status.peek()?.retry; // Replacing that message would lose the click.
      if (!canRetryClick) tasks.warn(failure.value.text);
      failure.value = null;
      player.pause();
    }
  });
}
