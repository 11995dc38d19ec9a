/* Playback: the animation loop, seeking and speed. The loop stops while the stage is not visible. */

import { clamp } from "../shared/values.js";
import { MAJOR_MARKS } from "../shared/glyphs.js";

const SECONDS_PER_UNIT = 2.4; // per unit of display time, at speed 1
const SECONDS_PER_STEP = 0.9; // with reduced motion, at speed 1
/** @type {Record<string, string>} */
const FRACTIONS = { "-3": "⅛", "-2": "¼", "-1": "½" }; // speed labels by slider value

/**
 * @param {Stage} stage
 * @param {StageOptions["onframe"]} onframe
 */
export function createPlayer(stage, onframe) {
  const { frame, diagram, events } = stage;
  const { speed: slider, rate } = stage.dom.playback;
  let speed = 1;
  let stepElapsed = 0;
  /** @type {{ from: number, to: number, k: number, progress: number, seconds: number } | null} */
  let tween = null; // the animated seek in progress
  let frameId = 0;
  let last = 0;
  let onScreen = true;
  let isVisible = true;

  /* -- animation loop -- */
  function requestFrame() {
    if (frameId || !isVisible || !stage.width) return;
    last = performance.now();
    frameId = requestAnimationFrame(tick);
  }
  /** @param {number} now */
  function tick(now) {
    const startTime = performance.now();
    const seconds = clamp((now - last) / 1000, 0, 0.04);
    frameId = 0;
    last = now;
    events.flush();
    if (tween) advanceTween(tween, seconds);
    else if (stage.playing) advance(seconds);
    const settling = diagram.settle(seconds);
    frame.draw();
    onframe?.(performance.now() - startTime, stage.picture.size());
    if (stage.playing || tween || settling) requestFrame();
  }
  /**
   * @param {{ from: number, to: number, progress: number, seconds: number }} animation
   * @param {number} seconds
   */
  function advanceTween(animation, seconds) {
    animation.progress = Math.min(1, animation.progress + seconds / animation.seconds);
    stage.u =
      animation.from + (animation.to - animation.from) * (1 - (1 - animation.progress) ** 3);
    if (animation.progress < 1) return;
    stage.u = animation.to;
    tween = null;
  }
  /** @param {number} seconds */
  function advance(seconds) {
    const { run, k } = stage;
    if (!stage.isMotionReduced()) {
      stage.u = Math.min(run.uEnd, stage.u + (seconds * speed) / SECONDS_PER_UNIT);
      if (stage.u === run.uEnd) handleEnd();
      return;
    }
    stepElapsed += seconds * speed; // reduced motion: jump from step to step
    if (stepElapsed < SECONDS_PER_STEP) return;
    stepElapsed = 0;
    if (k < run.N) stage.u = run.U[k + 1];
    else handleEnd();
  }
  function handleEnd() {
    if (stage.run.cycleStart !== null) stage.u = stage.run.cycleStart;
    else pause();
  }

  /* -- seeking -- */
  /** @param {number} u */
  function seek(u) {
    tween = null;
    stage.u = clamp(u, stage.run.uStart, stage.run.uEnd);
    frame.draw();
    if (onframe) requestFrame(); // notify the listener
  }
  /**
   * Animate to step k. `to` overrides the display time to stop at.
   *
   * @param {number} k
   * @param {number} [seconds]
   * @param {number | null} [to]
   */
  function goTo(k, seconds = 0.26, to = null) {
    const { run, u } = stage;
    const target = clamp(Math.round(k) || 0, 0, run.N);
    const end = to ?? run.U[target];
    pause();
    if (stage.isMotionReduced() || !seconds || !isVisible || !stage.width) return seek(end);
    tween = { from: u, to: end, k: target, progress: 0, seconds };
    requestFrame();
  }
  /* Return the step being animated to, or the current one. Rapid clicks build on this step. */
  const targetStep = () => (tween ? tween.k : stage.k);
  /** @param {number} direction */
  function stepBy(direction) {
    const between = !tween && stage.u > stage.run.U[stage.k] + 0.02;
    goTo(direction < 0 && between ? stage.k : targetStep() + direction);
  }
  /**
   * Go to the next or previous decision, crash, restart or violation.
   *
   * @param {number} direction
   */
  function nextMark(direction) {
    const { run } = stage;
    /** @param {number} k */
    const isNotable = (k) =>
      run.violations.some((p) => p.violated === k) || MAJOR_MARKS.includes(run.steps[k - 1].mark);
    let k = targetStep() + direction;
    while (k > 0 && k < run.N && !isNotable(k)) k += direction;
    goTo(k);
  }

  /* -- play and pause -- */
  /** @param {boolean} isPlaying */
  function setPlaying(isPlaying) {
    stepElapsed = 0.6;
    frame.setPlaying(isPlaying);
  }
  function pause() {
    if (stage.playing) setPlaying(false);
  }
  function play() {
    if (stage.k === stage.run.N) seek(stage.run.cycleStart ?? stage.run.uStart);
    tween = null;
    setPlaying(true);
    requestFrame();
  }
  function setSpeed() {
    speed = 2 ** slider.value;
    rate.textContent = `${FRACTIONS[slider.value] ?? +speed.toPrecision(2)}×`;
    slider.setAttribute("aria-valuetext", rate.textContent);
  }
  slider.addEventListener("input", setSpeed);
  setSpeed();

  /* -- visibility -- */
  function updateVisibility() {
    isVisible = onScreen && !document.hidden;
    if (isVisible && (stage.playing || tween)) requestFrame();
    if (!isVisible) stop();
  }
  function stop() {
    cancelAnimationFrame(frameId);
    frameId = 0;
  }
  /** @param {{ isIntersecting: boolean }[]} entries oldest first */
  function onIntersection(entries) {
    onScreen = entries[entries.length - 1].isIntersecting;
    updateVisibility();
  }

  return {
    requestFrame,
    seek,
    goTo,
    targetStep,
    stepBy,
    nextMark,
    play,
    pause,
    updateVisibility,
    onIntersection,
    stop,
    cancelTween() {
      tween = null;
    },
    isTweening: () => tween !== null,
  };
}
