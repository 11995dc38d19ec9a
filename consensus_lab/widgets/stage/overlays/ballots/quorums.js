/* Highlights the most recent quorum on the ring, with an outline once a node has observed it. */

import { attrs, g, path } from "../../../shared/dom.js";

/**
 * Return a function that highlights the latest quorum as of a step.
 *
 * @param {Run} run
 * @param {BallotsPart["quorums"]} quorums
 * @param {RingLayers} ring
 */
export function createQuorums(run, quorums, ring) {
  /** @type {string | undefined} */
  let renderedKey;

  /** @param {number[]} nodes */
  function hull(nodes) {
    const points = nodes.map((i) => ring.geometry.nodes[i]);
    const cx = points.reduce((sum, p) => sum + p.x, 0) / points.length;
    const cy = points.reduce((sum, p) => sum + p.y, 0) / points.length;
    /** @param {{ x: number, y: number }} p */
    const angle = (p) => Math.atan2(p.y - cy, p.x - cx);
    return `M${points
      .sort((a, b) => angle(a) - angle(b))
      .map((p) => `${Math.round(p.x)} ${Math.round(p.y)}`)
      .join("L")}Z`;
  }
  /** @param {number} k */
  function highlightQuorum(k) {
    const quorum = quorums.filter(([step]) => step <= k).at(-1);
    const key = quorum && `${quorum.slice(0, 3)} ${quorum[0] === k}`;
    if (renderedKey === key) return;
    renderedKey = key;
    if (!quorum) return ring.under.replaceChildren();
    const [step, row, kind, nodes, value] = quorum;
    const width = 2 * (ring.geometry.r + 15);
    const d = hull(nodes);
    const isNew = step === k;
    const attributes = {
      class: `quorum ${kind === "prepared" ? "prepared" : "chosen"}`,
      "data-owner": run.owner(row),
      "data-slot": run.slot(value),
    };
    ring.under.replaceChildren(
      g(
        attrs(attributes),
        kind !== "chosen" && [
          path("rim", d, {
            "stroke-width": width + (isNew ? 5 : 2.5),
            opacity: isNew ? 0.9 : 0.45,
          }),
          path("inner", d, { "stroke-width": width }),
        ],
        path("tint", d, { "stroke-width": width, opacity: isNew ? 0.24 : 0.12 }),
      ),
    );
  }

  return highlightQuorum;
}
