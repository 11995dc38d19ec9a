/* Server state on the ring: a term badge, a crown for the leader, and a square per recent entry. */

import { attrs, g, path, updateAttribute, s } from "../../../shared/dom.js";
import { createBadge } from "../../../shared/glyphs.js";

/** @typedef {import("./versions.js").Log} Log */

export const CROWN = "M-7.5 5V-3.5L-3.4 .2 0-6 3.4 .2 7.5-3.5V5Z";

/**
 * Return a function that updates each server's marks for the current step.
 *
 * @param {Stage} stage
 * @param {LogsPart} data
 * @param {Log[]} logs
 * @param {RingLayers} ring
 */
export function createMarks(stage, data, logs, ring) {
  const { run } = stage;
  const { geometry, over, node } = ring;
  /** @type {LogMark[]} */
  const marks = data.servers.map((i) => {
    const { x, y } = geometry.nodes[i];
    const d = geometry.r * 0.84;
    /** @param {number} dx */
    const placeAt = (dx) => attrs({ transform: `translate(${x + dx} ${y - d})` });
    const badge = g(placeAt(-d));
    const crown = g(placeAt(d));
    const up = geometry.nodes[i].isUpper;
    const offset = up
      ? -geometry.r + (geometry.fontSizes[i] ? -18 : -54)
      : geometry.r + (geometry.fontSizes[i] ? 19 : 60);
    const squares = g(attrs({ transform: `translate(${x} ${y + offset})` }));
    over.append(badge, crown, squares);
    return { i, node: node(i), badge, crown, squares, renderedKey: null };
  });

  /**
   * @param {Log} log
   * @param {number} commit
   * @param {number} maxEntries
   */
  function drawEntries({ first, ids, known }, commit, maxEntries) {
    const visible = ids.slice(-maxEntries);
    const start = first + ids.length - visible.length;
    const hasEarlier = start > 1;
    /** @param {number} j */
    const x = (j) => (j - (visible.length - 1) / 2) * 11;
    /**
     * @param {number | null} id
     * @param {number} j
     */
    const square = (id, j) =>
      id !== null &&
      s(
        `rect.sq${start + j > commit && !known.includes(start + j) ? ".open" : ""}`,
        attrs({
          "data-owner": run.owner(data.entries[id][0]),
          x: x(j) - 4,
          y: -4,
          width: 8,
          height: 8,
          rx: 1.5,
        }),
      );
    return [
      hasEarlier && s("circle.more", attrs({ cx: x(-1) + 2, r: 1.5 })),
      ...visible.map(square),
    ].filter(Boolean);
  }
  /**
   * @param {LogMark} mark
   * @param {number} j
   */
  function showMark({ i, node, badge, crown, squares, renderedKey }, j) {
    const { term, role, state, log, commit } = run.states[stage.k][i];
    const key = `${term} ${role} ${state} ${log} ${commit}`;
    const up = state !== "crashed";
    if (renderedKey === key) return;
    marks[j].renderedKey = key;
    updateAttribute(node, "data-owner", run.owner(term));
    updateAttribute(badge, "data-owner", run.owner(term));
    updateAttribute(crown, "data-owner", run.owner(term));
    badge.replaceChildren(
      ...(term === undefined ? [] : [createBadge(stage, run.tag(term) ?? "", run.owner(term)).el]),
    );
    squares.replaceChildren(...drawEntries(logs[log ?? 0], commit ?? 0, run.n > 5 ? 8 : 10));
    crown.replaceChildren(...(role === "leader" && up ? [path("crown", CROWN)] : []));
  }

  return () => marks.forEach(showMark);
}
