/* Draws the cluster with the stage's ring and log table. */

import { getActiveElement, NO_SCROLL } from "#widgets/shared/dom.js";
import { createRuler } from "#widgets/shared/text.js";
import { isMotionAllowed } from "#widgets/shared/widget.js";
import { indexScene, messageProgress } from "#widgets/stage/model.js";
import { createOverlay } from "#widgets/stage/overlays/history/history.js";
import { createRing } from "#widgets/stage/ring.js";

const NARROW_WIDTH = 620; // pixels, as in raft_lab.css
const RING_HEIGHT = { narrow: 286, wide: 400 };

/** @param {HTMLElement} element */
export function createCluster(element) {
  const stage = /** @type {Stage} */ ({
    id: "cl-raft",
    width: 0,
    hoveredMessage: null,
    focused: () => getActiveElement(element),
    isMotionReduced: () => !isMotionAllowed(),
  });
  const ring = (stage.ring = createRing(stage));
  const logs = createOverlay(stage);
  stage.dom = /** @type {Stage["dom"]} */ ({ overlays: logs.el });
  /** @type {RaftExcerpt} */
  let excerpt;
  /** @type {RaftExcerpt["networks"][0]} */
  let network;

  function layout() {
    const isNarrow = element.clientWidth < NARROW_WIDTH;
    const focused = ring.el.contains(stage.focused()) && stage.focused().dataset.node;
    stage.ruler ??= createRuler(getComputedStyle(element).fontFamily);
    stage.maxViewHeight = RING_HEIGHT[isNarrow ? "narrow" : "wide"];
    ring.layout(ring.el.clientWidth, isNarrow);
    logs.layout();
    stage.k = -1;
    if (focused) ring.node(+focused)?.focus(NO_SCROLL);
  }

  /**
   * @param {{ excerpt: RaftExcerpt, time: number }} live
   * @param {boolean} isPlaying
   */
  function draw({ excerpt: next, time }, isPlaying) {
    if (next !== excerpt) {
      excerpt = next;
      const times = [0, ...excerpt.scene.steps.map(({ t }) => t)];
      stage.run = indexScene(excerpt.scene, { T: times, U: times });
      layout();
    }
    const { run } = stage;
    const k = run.stepAt(time);
    const messages = run.visibleMessages(k, k);
    network = excerpt.networks.findLast((state) => state.time <= time) ?? network;
    ring.showCuts(network.cut);
    stage.u = time;
    if (k !== stage.k) {
      stage.k = k;
      ring.step(k);
      run.states[k].forEach(({ status }, i) =>
        ring.node(i)?.setAttribute("data-role", status.split(",")[0]),
      );
      logs.step(k);
    }
    for (const m of messages) {
      const progress = messageProgress(m, time);
      if (progress >= 0 && progress <= 1)
        ring.place(m, progress, k >= (m.end ?? Infinity) ? "lost" : "", 1);
    }
    ring.frame([]);
    if (isPlaying !== stage.playing) {
      stage.playing = isPlaying;
      ring.updateTabStops();
    }
    return { run, k, network };
  }
  return { ring, logs, layout, draw };
}

/** @typedef {ReturnType<ReturnType<typeof createCluster>["draw"]>} Snapshot */
