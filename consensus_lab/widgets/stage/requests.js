/* User actions that create or switch branches and seeds, calling Python when necessary. */

import { isPresent } from "../shared/values.js";
import { createRequestQueue } from "./request_queue.js";
import { formatMessage } from "./model.js";
import { matchesEvent, findBranch } from "./branches.js";

/** @param {Stage} stage */
export function createRequests(stage) {
  const { player, position, request, game } = stage;
  const { showToolNotice, showNotice, requestScene, enqueue, cancel, destroy } =
    createRequestQueue(stage);
  /** @type {{ branch: number, k: number }[]} */
  const undoStack = [];

  /* -- branches -- */
  const freshSeed = () =>
    1 +
    Math.max(
      0,
      ...stage.entry().seeds.flatMap(({ branches }) => branches.map((scene) => scene.seed ?? 0)),
    );
  /** @param {number} k */
  function stepForward(k) {
    const { N, uEnd } = stage.run;
    const isLast = game && k + 1 === N;
    player.goTo(k + 1, 0.5, isLast ? uEnd : null); // in a game, show new messages in flight
  }
  /**
   * Switch to a branch that matches the current one up to step k.
   *
   * @param {number} branch
   * @param {number} k
   */
  function switchBranch(branch, k) {
    const offset = stage.k === k ? stage.u - stage.run.U[k] : 0;
    player.pause();
    stage.load({ branch }, { k, offset });
  }
  /**
   * Return a callback that adds a scene as a branch forking at step k, and switches to it.
   *
   * @param {number} k
   * @param {(k: number) => void} onSwitch
   */
  function createBranchHandler(k, onSwitch) {
    const { branches } = stage.seed();
    const { branch } = position;
    return (/** @type {Scene} */ scene) => {
      const to = game ? branch : branches.push({ ...scene, fork: { branch, step: k } }) - 1;
      if (branches !== stage.branches())
        return showNotice("The result was added as a branch of the previous run.");
      if (game) branches[to] = scene;
      else undoStack.push({ branch: position.branch, k: stage.k });
      switchBranch(to, k);
      onSwitch(k);
    };
  }

  /* -- user actions -- */
  /** @param {Move} event */
  function change(event) {
    const { run } = stage;
    const { branch } = position;
    const k = player.targetStep();
    if (run.steps.slice(stage.k, k).some((step) => matchesEvent(step, event))) return; // already animating to it
    if (matchesEvent(run.steps[k], event)) return stepForward(k);
    const existing = findBranch(stage.branches(), branch, event, k);
    if (existing < 0)
      return requestScene(
        { type: "extend", run: run.run, at: k, event },
        describeEvent(event),
        createBranchHandler(k, stepForward),
      );
    undoStack.push({ branch, k });
    switchBranch(existing, k);
    stepForward(stage.run.fork?.step ?? k);
    showNotice(`Switched to branch ${existing + 1}. Branch ${branch + 1} is still available.`);
  }
  /** @param {Move} event */
  function describeEvent({ kind, msg, node, name, value }) {
    const { messages, names } = stage.run;
    const subject = isPresent(msg) ? formatMessage(messages[msg]) : names[node ?? 0];
    if (kind === "timeout") return `fire timer ${name} of ${subject}`;
    return kind === "propose" ? `let ${subject} propose ${value}` : `${kind} ${subject}`;
  }
  /**
   * Return the name of the existing branch that an event leads to, or "".
   *
   * @param {Move} event
   */
  function describeTarget(event) {
    const existing = findBranch(stage.branches(), position.branch, event, stage.k);
    return matchesEvent(stage.run.steps[stage.k], event)
      ? "this branch"
      : existing < 0
        ? ""
        : `branch ${existing + 1}`;
  }
  function undo() {
    const { branch } = position;
    const previous = undoStack.pop();
    if (game) return player.goTo(player.targetStep() - 1);
    if (!previous) return showNotice("Nothing to undo.");
    player.pause();
    stage.load({ branch: previous.branch }, previous);
    showNotice(`Undone. Your change is saved as branch ${branch + 1}.`);
  }
  function anotherSeed() {
    const { seeds } = stage.entry();
    const next = position.seed + 1;
    /** @param {number} i */
    const playSeed = (i) => {
      player.pause();
      stage.load({ seed: i, branch: 0 });
      player.play();
    };
    if (next < seeds.length) return playSeed(next);
    if (!request && next > 1) return playSeed(0);
    const message = { type: "seed", run: stage.branches()[0].run, seed: freshSeed() };
    requestScene(message, "try another seed", (scene) =>
      playSeed(seeds.push({ branches: [scene], recordedCount: 0 }) - 1),
    );
  }
  function continueRun() {
    const k = player.targetStep();
    const message = { type: "continue", run: stage.run.run, at: k, seed: freshSeed() };
    requestScene(message, "simulate from here", createBranchHandler(k, player.play));
  }

  function explain() {
    const branches = stage.branches();
    const { branch } = position;
    /** @param {Scene} scene */
    const onScene = async (scene) =>
      (await stage.loadModule?.("explain"))?.applyExplanation(stage, branches, branch, scene);
    requestScene({ type: "why", run: stage.run.run }, "explain the violation", onScene);
  }

  /** @type {(action: (argument?: any) => void) => (argument?: any) => void} queues the action */
  const withQueue = (action) => (argument) => enqueue(() => action(argument));

  return {
    showToolNotice,
    requestScene,
    explain: withQueue(explain),
    cancel,
    switchBranch,
    createBranchHandler,
    applyEvent: withQueue(change),
    describeTarget,
    undo,
    nextSeed: withQueue(anotherSeed),
    continueRun: withQueue(continueRun),
    undoCount: () => undoStack.length,
    clearUndo() {
      undoStack.length = 0;
    },
    destroy,
  };
}
