/*
 * Opens runs from links and files. Links identify a recorded run by ID and encode any other run in
 * full.
 */

import { clamp, getErrorMessage } from "../../shared/values.js";
import { getSeedId } from "../branches.js";

/** @param {Stage} stage */
export function createLinks(stage) {
  const { library, player, requests } = stage;
  const { showToolNotice } = requests;
  const loadModule = /** @type {Load} */ (stage.loadModule); // non-null: it loaded this module

  /* Open the run in the URL fragment if it belongs to this stage. */
  async function follow() {
    const query = new URLSearchParams(location.hash.slice(1));
    const encodedRun = query.get("data");
    /** @param {string} name */
    const getInteger = (name) => Math.trunc(Number(query.get(name))) || 0;
    const k = getInteger("step");
    const entry = library.findIndex(
      ({ id, nth }) => id === query.get("run") && nth === (getInteger("nth") || 1),
    );
    if (entry < 0) return;
    const { seeds } = library[entry];
    const seed = Math.max(
      0,
      seeds.findIndex(({ branches }, i) => getSeedId(branches, i) === query.get("seed")),
    );
    const branch = clamp(getInteger("branch") - 1, 0, seeds[seed].branches.length - 1);
    player.pause();
    stage.load({ entry, seed, branch }, { k: encodedRun === null ? k : 0 });
    stage.element.scrollIntoView({ block: "start" });
    stage.onlink?.();
    if (encodedRun === null) return;
    importRun(
      (share) => share.decode(encodedRun),
      k,
      "open the linked run",
      "This link cannot be opened: ",
    );
  }

  /**
   * Read an external run and show it, reporting any error to the user.
   *
   * @param {(share: Modules["share"]) => Promise<RunJson>} readRun
   * @param {number} k
   * @param {string} description
   * @param {string} errorPrefix
   */
  async function importRun(readRun, k, description, errorPrefix) {
    try {
      const share = await loadModule("share");
      const run = await readRun(share);
      /** @type {(run: RunJson, onScene: (scene: Scene) => void) => void} */
      const replay = (run, onScene) =>
        requests.requestScene({ type: "open", run }, description, onScene, errorPrefix);
      share.importRun(run, stage.entry().seeds, k, stage.load, replay);
    } catch (error) {
      showToolNotice(getErrorMessage(error), true);
    }
  }
  /** @param {File} file */
  const open = (file) =>
    importRun((share) => share.read(file), 0, "open this run", "This file cannot be opened: ");

  return { follow, open };
}
