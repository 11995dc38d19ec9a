/* The reader picks a majority for red and one for blue, and sees which nodes are in both. */

import { attrs, h, SUPPRESS_SHORTCUTS } from "#widgets/shared/dom.js";
import { joinWords, pluralize } from "#widgets/shared/text.js";
import { attachWidget } from "#widgets/shared/widget.js";

const COLORS = ["red", "blue"]; // in palette order

/** @typedef {{ names: string[], majority: number }} Cluster */

/**
 * @param {HTMLElement} element
 * @param {{ clusters: Cluster[], open: number }} payload
 */
export function mount(element, { clusters, open }) {
  const board = h("div");
  const status = h("p", attrs({ role: "status" }));
  const sizes = clusters.map(({ names }, i) => {
    const button = h("button", attrs({ "aria-label": `${names.length} nodes` }), names.length);
    button.addEventListener("click", () => showCluster(i));
    return button;
  });

  /** @param {number} index */
  function showCluster(index) {
    sizes.forEach((button, i) => (button.ariaPressed = `${i === index}`));
    board.replaceChildren(...createBoard(clusters[index], status));
  }

  showCluster(open);
  const header = h(
    "header",
    h("b", "Pick two majorities with no node in common"),
    h("div", attrs({ role: "group", "aria-label": "Cluster size" }), h("span", "Nodes"), sizes),
  );
  const about = { role: "group", "aria-label": "Two majorities", ...SUPPRESS_SHORTCUTS };
  attachWidget(
    element,
    ["cl-stage", "cl-majorities"],
    h("div.cl-puzzle", attrs(about), header, board, status),
  );
  return { destroy: () => element.replaceChildren() };
}

/**
 * Create a row of nodes between two rows of toggles. Red starts out with a majority.
 *
 * @param {Cluster} cluster
 * @param {HTMLElement} status
 */
function createBoard(cluster, status) {
  const { names, majority } = cluster;
  const groups = [new Set(names.slice(0, majority)), new Set()];
  const nodes = names.map((name) => h("span", name));
  const counts = COLORS.map((_, slot) => h("div.cl-score", attrs({ "data-slot": slot })));
  const toggles = COLORS.map((color, slot) =>
    names.map((name) => {
      const attributes = { "data-slot": slot, "aria-label": `${name} votes ${color}` };
      const button = h("button", attrs(attributes), h("span", color));
      button.addEventListener("click", () => {
        if (!groups[slot].delete(name)) groups[slot].add(name);
        update();
      });
      return button;
    }),
  );

  function update() {
    groups.forEach((group, slot) => {
      names.forEach((name, i) => (toggles[slot][i].ariaPressed = `${group.has(name)}`));
      const verdict = group.size < majority ? `(needs ${majority})` : "(a majority)";
      counts[slot].replaceChildren(h("b", `${group.size} for ${COLORS[slot]}`), verdict);
    });
    names.forEach((name, i) => {
      const slots = [0, 1].filter((slot) => groups[slot].has(name));
      nodes[i].dataset.slot = slots.length === 2 ? "both" : (slots[0] ?? "none");
    });
    status.textContent = describe(cluster, groups);
  }

  update();
  const rows = [toggles[0], nodes, toggles[1]].map((cells) => h("div", cells));
  return [counts[0], h("div.cl-voters", rows), counts[1]];
}

/**
 * Say how close the reader is to two separate majorities.
 *
 * @param {Cluster} cluster
 * @param {Set<string>[]} groups
 */
function describe({ names, majority }, groups) {
  const shared = names.filter((name) => groups.every((group) => group.has(name)));
  const free = names.filter((name) => !groups.some((group) => group.has(name)));
  const missing = groups.map((group) => Math.max(0, majority - group.size));
  const needs = COLORS.flatMap((color, slot) =>
    missing[slot] ? [`${color} needs ${pluralize(missing[slot], "more vote")}`] : [],
  );
  const progress = needs.length
    ? needs.join(" and ").replace(/^./, (letter) => letter.toUpperCase())
    : "Both colors have a majority";
  if (shared.length)
    return `${progress}, ${needs.length ? "and" : "but"} ${joinWords(shared)} would have to vote twice.`;
  if (!free.length) return `${progress}, but every node has already voted.`;
  return `${progress}. Click “red” or “blue” to change a node’s vote.`;
}
