/*
 * The counterexample overlay. It marks the cycle of a nonterminating run, or the step at
 * which a violation became unavoidable.
 */

import { attrs, g, h, path, s, translate } from "../../../shared/dom.js";
import { icon } from "../../../shared/glyphs.js";
import { lastCommonStep } from "../../branches.js";
import styles from "./counterexample.css";

/** @param {Stage} stage */
export function createOverlay(stage) {
  const { player, requests } = stage;
  const round = h("b.num");
  const text = h("p");
  const replayButton = h("button", attrs({ type: "button" }), icon("seed"), "Replay the cycle");
  const alternativeButton = h(
    "button",
    attrs({ type: "button" }),
    icon("branch"),
    "Show the closest correct run",
  );
  const box = h(
    "div.cl-counterexample",
    attrs({ role: "group", "aria-label": "Explanation of the outcome" }),
    text,
  );
  const el = h("div", h("style", styles), box);
  /** @type {CounterexamplePart} */
  let data;
  let count = 1;
  let last = 0;

  function layout() {
    if (!stage.run.annotation) return;
    if (data !== stage.run.annotation) count = 1;
    data = stage.run.annotation;
    text.replaceChildren(...(data.cycle ? [round, " "] : []), data.caption);
    box.replaceChildren(
      text,
      ...(data.cycle ? [replayButton] : []),
      ...(stage.branches()[data.alternative ?? -1] ? [alternativeButton] : []),
    );
  }
  /** @param {number} k */
  function step(k) {
    if (!data.cycle) return;
    const [begin, end] = data.cycle;
    if (k === begin && last === end) count++;
    if (k < begin) count = 1;
    last = k;
    round.textContent = k < begin ? "Before the cycle." : `Round ${count}.`;
  }

  /** @param {number} k */
  function playFrom(k) {
    player.seek(stage.run.U[k]);
    player.play();
  }
  replayButton.addEventListener("click", () => playFrom(data.cycle?.[0] ?? 0));
  alternativeButton.addEventListener("click", () => {
    const branch = data.alternative ?? 0;
    requests.switchBranch(branch, lastCommonStep(stage.branches(), stage.position.branch, branch));
    player.play();
  });

  /**
   * Return the annotations below the lifelines: a bracket for the cycle and markers for decisive steps.
   *
   * @param {DiagramScales} places
   * @returns {DiagramItem[]}
   */
  function items({ toX, toY }) {
    const { run } = stage;
    if (!run.annotation) return [];
    const { cycle, marks = [] } = run.annotation;
    const y = toY(run.n - 1) + 24;
    /** @type {DiagramItem[]} */
    const brackets = (cycle ? [cycle] : []).map(([a, b]) => ({
      a,
      b,
      layer: "marks",
      create: () => drawBracket(a, toX(run.U[a]), toX(run.U[b]), y),
    }));
    const lines = marks.map(([k, label], i) => ({
      a: k,
      b: k,
      layer: /** @type {Layer} */ ("marks"),
      create: () => drawMarker(k, label, toX(run.U[k]), toY(0) - 12, y + 16 * i),
    }));
    return [...brackets, ...lines];
  }
  /**
   * @param {number} k
   * @param {number} x0
   * @param {number} x1
   * @param {number} y
   */
  function drawBracket(k, x0, x1, y) {
    const tip = `M${x0 - 3.5} ${y + 1}L${x0} ${y - 5}L${x0 + 3.5} ${y + 1}`;
    const box = s("rect", attrs({ x: x0, y: y - 8, width: x1 - x0, height: 34 }));
    const el = g(
      attrs({ class: "spanhit" }),
      box,
      path("span", `M${x0 + 1} ${y - 4}V${y + 6}H${x1 - 1}V${y - 4}${tip}`),
      s("text", attrs({ x: (x0 + x1) / 2, y: y + 21 }), "repeats forever"),
    );
    el.addEventListener("pointerdown", (/** @type {PointerEvent} */ event) => {
      event.stopPropagation(); // don't start a drag in the diagram
      playFrom(k);
    });
    return el;
  }
  /**
   * @param {number} k
   * @param {string} label
   * @param {number} x
   * @param {number} top
   * @param {number} y
   */
  const drawMarker = (k, label, x, top, y) =>
    g(
      attrs({ class: "tk spanhit since", "data-k": k }),
      s("rect", attrs({ x: x - 4, y: y - 6, width: 64, height: 24 })),
      path("line", `M${x} ${top}V${y + 6}`),
      s("text", attrs({ transform: translate(x + 6, y + 10) }), label),
    );

  return { el, layout, step, items };
}
