/*
 * The player: the only animation loop. It moves a position along a timeline whose whole numbers
 * are its stops, and knows nothing about what they show (see stops.ts for that).
 *
 * Playback repeats three phases: it *rests* at a stop, waits out a *lead* while the next stop's
 * caption is read, and then moves there. A seek jumps, and a *glide* is an animated seek. The
 * position is a signal, so components that read it render again as it moves.
 *
 * For example, position 1.5 is halfway from stop 1 to stop 2. The phase isn't stored as such. While
 * `#wait` is positive, playback is in a lead if `#isLeading` is set, and otherwise in a rest. When
 * `#wait` is 0, it moves.
 */

import { batch, computed, type ReadonlySignal, signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { clamp, isMotionAllowed } from "../shared/values.ts";
import type { ElementRef } from "../ui/hooks.ts";

const MAX_FRAME_SECONDS = 0.1; // Don't catch up after a slow frame or a hidden tab.
const GLIDE_SECONDS = 0.3;
const MAX_SKIP_SECONDS = 5;

export interface Timeline {
  /** The last position. It needn't be a whole number. */
  end: number;
  /** Return the seconds from a stop to the next. */
  getDuration(stop: number): number;
  /**
   * Return the seconds to stay at a stop. `isUnread` says that its caption has only just appeared.
   */
  getRest?(stop: number, isUnread: boolean): number;
  /** Return the seconds to wait, after that, with the next stop's caption in view. */
  getLead?(stop: number): number;
  /** Where to go on from the end, instead of pausing. */
  loopStart?: number;
  /** Whether to wait at the end for the timeline to grow. */
  isGrowing?: boolean;
}

export class Player {
  readonly timeline: ReadonlySignal<Timeline>;
  readonly playing = signal(false);
  readonly speed = signal(1);
  /** How many times playback has looped since the last seek. */
  readonly laps = signal(0);
  readonly #position = signal(0);
  /** An animated seek, and its speed in stops per second. */
  readonly #glide = signal<{ to: number; speed: number } | null>(null);
  readonly position = computed(() => this.#clamp(this.#position.value));
  /** The position, or where it is gliding to. Rapid clicks build on this. */
  readonly target = computed(() => this.#clamp(this.#glide.value?.to ?? this.position.value));
  /** Whether playing would start over. */
  readonly hasEnded = computed(() => {
    const { end, isGrowing } = this.timeline.value;
    return this.position.value === end && !isGrowing;
  });
  /**
   * Whether the next stop's caption is up, ahead of its motion. A pause leaves it there to be read.
   */
  readonly #isLeading = signal(false);
  /** The stop that the position is at, or is about to move toward. Its caption is shown. */
  readonly upcoming = computed(() => {
    const stop = Math.ceil(this.position.value);
    return this.#clamp(this.#isLeading.value ? stop + 1 : stop);
  });
  /**
   * Whether it is waiting for its turn to play, which figure/autoplay.ts gives it. Anything that
   * the reader does to it cancels that, because every control goes through `pause`.
   */
  isQueued = false;
  /** The seconds left in the current rest or lead. */
  #wait = 0;
  #isOnScreen = true;
  #frameId = 0;

  /** `getTimeline` may read signals. */
  constructor(getTimeline: () => Timeline) {
    this.timeline = computed(getTimeline);
  }

  /** Play, from the start if the position is at the end. */
  play({ restFirst = false } = {}) {
    const { loopStart } = this.timeline.value;
    const isReplay = this.hasEnded.value;
    batch(() => {
      this.pause();
      if (isReplay) this.seek(loopStart ?? 0);
      this.#wait = restFirst || isReplay ? this.#getReadingTime() : 0;
      this.playing.value = true;
    });
    this.#requestFrame();
  }
  pause() {
    this.isQueued = false;
    batch(() => {
      this.playing.value = false;
      this.#glide.value = null;
    });
  }
  /** If it is playing, pause until its next turn. */
  suspend() {
    if (!this.playing.value) return;
    this.pause();
    this.isQueued = true;
  }
  toggle() {
    if (this.playing.value) this.pause();
    else this.play();
  }
  /** Pause, and jump to a position. */
  seek(position: number) {
    batch(() => {
      this.pause();
      this.laps.value = 0;
      this.#isLeading.value = false;
      this.#position.value = this.#clamp(position);
    });
  }
  /** Pause, and glide to a position. */
  goTo(position: number, seconds = GLIDE_SECONDS) {
    const from = this.position.value;
    const to = this.#clamp(position);
    if (!seconds || from === to || !isMotionAllowed() || !this.#isOnScreen) return this.seek(to);
    batch(() => {
      this.seek(from);
      this.#glide.value = { to, speed: Math.abs(to - from) / seconds };
    });
    this.#requestFrame();
  }
  /** Glide to the next stop (1) or the previous one (-1). */
  skip(direction: number) {
    const target = this.target.value;
    if (direction > 0) {
      const stop = Math.floor(target);
      this.goTo(stop + direction, this.#getSkipDuration(stop));
    } else if (this.#isLeading.value) {
      this.seek(this.position.value); // Only the caption has moved on, so take that back.
    } else {
      this.goTo(Math.ceil(target) + direction);
    }
  }
  /**
   * The way to the next stop is worth watching, so it takes its usual time unless clicks pile up.
   */
  #getSkipDuration(stop: number) {
    const { end, getDuration } = this.timeline.value;
    if (stop >= end || this.#glide.value) return GLIDE_SECONDS;
    const seconds = ((stop + 1 - this.position.value) * getDuration(stop)) / this.speed.value;
    return clamp(seconds, GLIDE_SECONDS, MAX_SKIP_SECONDS);
  }

  /** Animate only while an element is on screen. Return a function that stops the player. */
  watch(element: Element) {
    const observer = new IntersectionObserver((entries) => {
      this.#isOnScreen = entries.at(-1)!.isIntersecting;
      this.#requestFrame();
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      this.#isOnScreen = false;
    };
  }

  /** Let some seconds pass. */
  tick(seconds: number) {
    const glide = this.#glide.value;
    if (!glide) return this.#advance(seconds * this.speed.value);
    const position = this.position.value;
    const reach = seconds * glide.speed;
    this.#position.value = clamp(this.target.value, position - reach, position + reach);
    if (this.position.value === this.target.value) this.pause();
  }

  #requestFrame(previous = performance.now()) {
    if (this.#frameId || !this.#isOnScreen) return;
    if (!this.playing.value && !this.#glide.value) return;
    this.#frameId = requestAnimationFrame((now) => {
      this.#frameId = 0;
      batch(() => this.tick(clamp((now - previous) / 1000, 0, MAX_FRAME_SECONDS)));
      this.#requestFrame(now);
    });
  }

  /**
   * Play for some seconds, which may take it through several phases. Each pass of the loop spends
   * them first on the current wait, and then either starts a lead or moves toward the next stop.
   */
  #advance(seconds: number) {
    const { end, isGrowing } = this.timeline.value;
    while (this.playing.value) {
      const waited = Math.min(seconds, this.#wait);
      this.#wait -= waited;
      seconds -= waited;
      if (seconds <= 0) return;
      if (this.position.value === end) {
        if (!isGrowing) this.#loop();
        return;
      }
      this.#updateLead();
      if (this.#isLeading.value) continue;
      seconds = this.#move(seconds);
    }
  }
  /**
   * Start or end the lead, when a wait has run out. If that wait was a rest, the lead starts,
   * provided that the timeline has one here. If it was the lead, the lead ends and motion can
   * begin.
   */
  #updateLead() {
    const position = this.position.value;
    const isLeaving = Number.isInteger(position) && !this.#isLeading.value && isMotionAllowed();
    this.#wait = isLeaving ? (this.timeline.value.getLead?.(position) ?? 0) : 0;
    this.#isLeading.value = this.#wait > 0;
  }
  /**
   * Move toward the next stop and, on reaching it, start the rest there. Return the seconds left
   * over.
   */
  #move(seconds: number) {
    const { end, getDuration, getRest, isGrowing, loopStart } = this.timeline.value;
    const position = this.position.value;
    const stop = Math.floor(position);
    const next = Math.min(stop + 1, end);
    const isMotionReduced = !isMotionAllowed();
    const needed = isMotionReduced ? 0 : (next - position) * getDuration(stop);
    if (seconds < needed) {
      this.#position.value = position + seconds / getDuration(stop);
      return 0;
    }
    this.#position.value = next;
    // With reduced motion there was no lead or trip in which to read the caption, so that time is
    // spent at the stop.
    const isUnread = isMotionReduced;
    if (getRest) this.#wait = getRest(Math.floor(next), isUnread);
    else this.#wait = isMotionReduced ? getDuration(stop) : 0;
    if (next === end && !isGrowing && loopStart === undefined) this.pause();
    return seconds - needed;
  }
  #loop() {
    const start = this.timeline.value.loopStart;
    if (start === undefined || start >= this.position.value) return this.pause();
    this.#position.value = start;
    this.#wait = this.#getReadingTime();
    this.laps.value++;
  }
  /**
   * Return the seconds to wait for a reader who has only just seen the caption. At a stop, that is
   * a rest. Once the next stop's caption is up, it is as long as a lead.
   */
  #getReadingTime() {
    const { getRest, getLead } = this.timeline.value;
    const position = this.position.value;
    const isResting = Number.isInteger(position) && !this.#isLeading.value;
    if (!isResting) return getLead?.(Math.floor(position)) ?? 0;
    return getRest?.(position, true) ?? 0;
  }
  #clamp(position: number) {
    return clamp(position, 0, this.timeline.value.end);
  }
}

/** Run a player while a component's element is on screen. */
export function useAnimation(ref: ElementRef, player: Player) {
  useLayoutEffect(() => player.watch(ref.current!), [player]);
}
