/* Replaces a run with its annotated counterexample and adds the closest correct run as a branch. */

/**
 * @param {Stage} stage
 * @param {Scene[]} branches the branch list at the time of the request
 * @param {number} branch
 * @param {Scene} scene
 */
export function applyExplanation(stage, branches, branch, scene) {
  const { branch: other, ...annotation } = scene.annotation ?? { caption: "", lines: 1 };
  const alternative =
    other &&
    branches.push({
      ...other,
      fork: { ...other.fork, branch, step: other.fork?.step ?? 0 },
    }) - 1;
  const { title, fork, next } = branches[branch];
  branches[branch] = { ...scene, title, fork, next, annotation: { ...annotation, alternative } };
  if (branches === stage.branches()) stage.requests.switchBranch(branch, stage.player.targetStep());
}
