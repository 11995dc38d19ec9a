/* Quorums on the ring: the last to form is lit, with a rim once somebody knows of it. */

import { g, path } from "../../../shared/dom.js";

/**
 * A function that lights the quorum of a step.
 *
 * @param {Run} run
 * @param {BallotsPart["quorums"]} quorums
 * @param {RingLayers} ring
 */
export function createQuorums(run, quorums, ring) {
  /** @type {string | undefined} */
  let lit;

  /** @param {number[]} nodes */
  function hull(nodes) {
    const spots = nodes.map((i) => ring.G.nodes[i]);
    const cx = spots.reduce((sum, p) => sum + p.x, 0) / spots.length;
    const cy = spots.reduce((sum, p) => sum + p.y, 0) / spots.length;
    /** @param {{ x: number, y: number }} p */
    const turn = (p) => Math.atan2(p.y - cy, p.x - cx);
    return `M${spots
      .sort((a, b) => turn(a) - turn(b))
      .map((p) => `${Math.round(p.x)} ${Math.round(p.y)}`)
      .join("L")}Z`;
  }
  /** @param {number} k */
  function light(k) {
    const formed = quorums.filter(([step]) => step <= k).at(-1);
    const key = formed && `${formed.slice(0, 3)} ${formed[0] === k}`;
    if (lit === key) return;
    lit = key;
    if (!formed) return ring.under.replaceChildren();
    const [step, row, kind, nodes, value] = formed;
    const width = 2 * (ring.G.r + 15);
    const d = hull(nodes);
    const fresh = step === k;
    const look = {
      class: `quorum ${kind === "prepared" ? "prepared" : "chosen"}`,
      "data-owner": run.owner(row),
      "data-slot": run.slot(value),
    };
    ring.under.replaceChildren(
      g(
        look,
        kind !== "chosen" && [
          path("rim", d, {
            "stroke-width": width + (fresh ? 5 : 2.5),
            opacity: fresh ? 0.9 : 0.45,
          }),
          path("inner", d, { "stroke-width": width }),
        ],
        path("tint", d, { "stroke-width": width, opacity: fresh ? 0.24 : 0.12 }),
      ),
    );
  }

  return light;
}
