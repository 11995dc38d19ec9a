/* Moves along a figure's timeline, resting at each stop. Nothing runs while it is off screen. */

import { clamp } from "../shared/values.js";
import { isMotionAllowed } from "../shared/widget.js";

const SKIP_SPEED = 3; // of Previous and Next, relative to Play

/**
 * @param {Element} element
 * @param {object} timeline
 * @param {() => number} timeline.last the index of the last stop
 * @param {(stop: number) => number} timeline.duration the seconds from a stop to the next
 * @param {(stop: number) => number} timeline.restAt the seconds to stay at a stop
 * @param {() => void} timeline.onmove
 * @param {() => void} timeline.ontoggle
 */
export function createPlayback(element, { last, duration, restAt, onmove, ontoggle }) {
  /** @type {number | null} */
  let target = null; // the stop being skipped to
  let rest = 0;
  let isLooping = false;
  let isVisible = true;
  let frameId = 0;
  let previousTime = 0;

  function requestFrame(now = performance.now()) {
    if (frameId || !isVisible || (!playback.playing && target === null)) return;
    previousTime = now;
    frameId = requestAnimationFrame(tick);
  }
  /** @param {number} now */
  function tick(now) {
    const seconds = clamp((now - previousTime) / 1000, 0, 0.1);
    frameId = 0;
    if (target !== null) approach(target, seconds);
    else if (playback.playing && (rest -= seconds) <= 0) advance(seconds);
    requestFrame(now);
  }
  /** @type {(stop: number, seconds: number) => void} */
  function approach(stop, seconds) {
    const { position } = playback;
    const isNext = stop > position && stop - position <= 1;
    const reach = (seconds * SKIP_SPEED) / (isNext ? Math.min(duration(stop - 1), 4) : 1);
    moveTo(clamp(stop, position - reach, position + reach));
    if (playback.position === stop) target = null;
  }
  /** @param {number} seconds */
  function advance(seconds) {
    const stop = Math.floor(playback.position);
    if (stop === last()) return isLooping && stop ? playback.play({ loop: true }) : pause();
    const distance = isMotionAllowed() ? seconds / duration(stop) : 1;
    moveTo(Math.min(playback.position + distance, stop + 1));
    if (playback.position < stop + 1) return;
    const isAtEnd = stop + 1 === last();
    if (isAtEnd && !isLooping) pause();
    rest = restAt(stop + 1);
  }
  /** @param {number} position */
  function moveTo(position) {
    playback.position = position;
    onmove();
  }
  function pause() {
    target = null;
    playback.playing = false;
    ontoggle();
  }

  const observer = new IntersectionObserver((entries) => {
    isVisible = entries[entries.length - 1].isIntersecting;
    requestFrame();
  });
  observer.observe(element);

  const playback = {
    position: 0,
    playing: false,
    pause,
    play({ loop = false, restFirst = false } = {}) {
      const isReplay = playback.position === last();
      if (isReplay) moveTo(0);
      target = null;
      isLooping = loop;
      rest = restFirst || isReplay ? restAt(Math.floor(playback.position)) : 0;
      playback.playing = true;
      ontoggle();
      requestFrame();
    },
    /** @param {number} position */
    seek(position) {
      pause();
      moveTo(clamp(position, 0, last()));
    },
    /** @param {number} direction 1 for the next stop, -1 for the previous one */
    skip(direction) {
      const from = target ?? (direction > 0 ? Math.floor : Math.ceil)(playback.position);
      if (!isMotionAllowed()) return playback.seek(from + direction);
      pause();
      target = clamp(from + direction, 0, last());
      requestFrame();
    },
    destroy() {
      observer.disconnect();
      cancelAnimationFrame(frameId);
    },
  };
  return playback;
}
