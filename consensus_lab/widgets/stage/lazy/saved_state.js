/* Preserves user-created seeds and branches across reloads of the same tab. */

import { createStore } from "../../shared/store.js";
import { indexScene } from "../model.js";

/**
 * Restore saved branches now, and save the current ones when the page unloads.
 *
 * @param {Stage} stage
 * @param {AbortSignal} signal
 */
export function persistBranches(stage, signal) {
  const { library, position } = stage;
  const name = `branches ${location.pathname} ${library.map(({ id, nth }) => `${id} ${nth}`)}`;
  const store = createStore("sessionStorage", name, ({ size = 0, scenes: userScenes = [] }) => {
    return /** @type {{ size: number, scenes: Scene[][][] }} */ ({ size, scenes: userScenes });
  });
  /** @type {(select: (seed: Seed) => Scene[]) => Scene[][][]} by entry and seed */
  const collectScenes = (select) => library.map(({ seeds }) => seeds.map(select));
  // Branches refer to steps of the recorded runs, so discard them if those runs have changed.
  const size = JSON.stringify(
    collectScenes(({ branches, recordedCount }) => branches.slice(0, recordedCount)),
  ).length;

  const saved = store.read();
  if (saved.size === size && isRenderable(saved.scenes)) {
    saved.scenes.forEach((seeds, entry) =>
      seeds.forEach((branches, seed) => {
        const target = (library[entry].seeds[seed] ??= { branches: [], recordedCount: 0 });
        if (target.branches.length === target.recordedCount) target.branches.push(...branches);
      }),
    );
    stage.requests.switchBranch(position.branch, stage.k);
  }
  addEventListener(
    "pagehide",
    () => {
      const userScenes = collectScenes(({ branches, recordedCount }) =>
        branches.slice(recordedCount),
      );
      if (userScenes.flat(2).length) store.write({ size, scenes: userScenes });
    },
    { signal },
  );
}

/**
 * Return whether there are saved scenes and all of them are valid.
 *
 * @param {Scene[][][]} userScenes
 */
function isRenderable(userScenes) {
  try {
    return userScenes.flat(2).map((scene) => indexScene(scene)).length > 0;
  } catch {
    return false;
  }
}
