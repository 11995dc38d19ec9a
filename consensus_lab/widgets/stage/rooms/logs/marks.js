/* Servers on the ring: the term as a ticket and a color, a crown for a leader, a square for each of the latest entries. */

import { g, path, put, s } from "../../../shared/dom.js";
import { ticket } from "../../../shared/glyphs.js";

/** @typedef {import("./versions.js").Log} Log */

export const CROWN = "M-7.5 5V-3.5L-3.4 .2 0-6 3.4 .2 7.5-3.5V5Z";

/**
 * A function that marks each server as it is at the stage's step.
 *
 * @param {Stage} stage
 * @param {LogsPart} data
 * @param {Log[]} logs
 * @param {RingLayers} ring
 */
export function createMarks(stage, data, logs, ring) {
  const { run } = stage;
  const { G, over, node } = ring;
  /** @type {LogMark[]} */
  const marks = data.servers.map((i) => {
    const { x, y } = G.nodes[i];
    const d = G.r * 0.84;
    /** @param {number} dx */
    const at = (dx) => ({ transform: `translate(${x + dx} ${y - d})` });
    const badge = g(at(-d));
    const crown = g(at(d));
    const up = G.nodes[i].up;
    const off = up ? -G.r + (G.sizes[i] ? -18 : -54) : G.r + (G.sizes[i] ? 19 : 60);
    const squares = g({ transform: `translate(${x} ${y + off})` });
    over.append(badge, crown, squares);
    return { i, node: node(i), badge, crown, squares, drawn: null };
  });

  /**
   * @param {Log} given
   * @param {number} commit
   * @param {number} room
   */
  function strip({ first, ids, known }, commit, room) {
    // the latest entries, a square each
    const shown = ids.slice(-room);
    const start = first + ids.length - shown.length;
    const more = start > 1;
    /** @param {number} j */
    const x = (j) => (j - (shown.length - 1) / 2) * 11;
    /**
     * @param {number | null} id
     * @param {number} j
     */
    const square = (id, j) =>
      id !== null &&
      s(`rect.sq${start + j > commit && !known.includes(start + j) ? ".open" : ""}`, {
        "data-owner": run.owner(data.entries[id][0]),
        x: x(j) - 4,
        y: -4,
        width: 8,
        height: 8,
        rx: 1.5,
      });
    return [more && s("circle.more", { cx: x(-1) + 2, r: 1.5 }), ...shown.map(square)].filter(
      Boolean,
    );
  }
  /**
   * @param {LogMark} given
   * @param {number} j
   */
  function showMark({ i, node, badge, crown, squares, drawn }, j) {
    const { term, role, state, log, commit } = run.states[stage.k][i];
    const key = `${term} ${role} ${state} ${log} ${commit}`;
    const up = state !== "crashed";
    if (drawn === key) return;
    marks[j].drawn = key;
    put(node, "data-owner", run.owner(term));
    put(badge, "data-owner", run.owner(term));
    put(crown, "data-owner", run.owner(term));
    badge.replaceChildren(
      ...(term === undefined ? [] : [ticket(stage, run.tag(term) ?? "", run.owner(term)).el]),
    );
    squares.replaceChildren(...strip(logs[log ?? 0], commit ?? 0, run.n > 5 ? 8 : 10));
    crown.replaceChildren(...(role === "leader" && up ? [path("crown", CROWN)] : []));
  }

  return () => marks.forEach(showMark);
}
