/* Autoplay: Python's adversary chooses the events and the stage animates them. */

import { isOver } from "./score.js";

const POLL_INTERVAL_MS = 60;

/**
 * Play from the current step, prefetching the next events during each animation. Resolve to the
 * reason the game ended, or to "" if the reader stopped it.
 * @param {(message: Message) => Promise<Reply>} request
 * @param {{
 *   getStage: () => Stage,
 *   controls: GameControls,
 *   isStopped: () => boolean,
 *   cacheStatus: (run: RunJson, status: GameStatus) => void,
 * }} game
 * @returns {Promise<string>}
 */
export async function playAdversary(request, { getStage, controls, isStopped, cacheStatus }) {
  /** @type {(run: RunJson, step: number) => Promise<Reply>} */
  const requestRound = (run, step) => request({ type: "adversary", run, at: step });
  let { run, k } = getStage();
  let next = requestRound(run.run, k);
  while (true) {
    const { scene, status } = await next;
    if (isStopped()) return "";
    if (!scene || !status) throw new Error("Python did not reply.");
    const lastStep = scene.steps.length;
    const isFinal = isOver(status.state);
    cacheStatus(scene.run, status);
    if (lastStep === k) return "No events are left.";
    if (!isFinal) {
      next = requestRound(scene.run, lastStep);
      next.catch(() => {}); // The error is rethrown when `next` is awaited.
    }
    controls.createBranchHandler(k, controls.play)({ ...scene, title: run.title });
    await waitUntil(() => isStopped() || !getStage().playing);
    if (isStopped() || getStage().k < lastStep) return ""; // Stopped by the reader.
    if (isFinal)
      return status.state === "stuck"
        ? "Nobody will ever decide."
        : "The adversary could not delay the decision any longer.";
    ({ run, k } = getStage());
  }
}

/** @param {() => boolean} condition */
const waitUntil = (condition) =>
  new Promise((/** @type {(value?: any) => void} */ resolve) => {
    const check = () => (condition() ? resolve() : setTimeout(check, POLL_INTERVAL_MS));
    check();
  });
