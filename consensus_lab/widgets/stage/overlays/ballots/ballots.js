/*
 * The Paxos overlay: promises, votes and quorums on the ring, and a table with one row per ballot
 * and one column per acceptor. An acceptor's floor is its highest promise, and its flag is its
 * latest vote.
 */

import { attrs, g, h, path, updateAttribute, s } from "../../../shared/dom.js";
import { swatch, createBadge } from "../../../shared/glyphs.js";
import styles from "./ballots.css";
import { drawPromise, drawVote } from "./promises_and_votes.js";
import { createQuorums } from "./quorums.js";

const MAX_ROWS = 6; // only the latest ballots are shown

/** @typedef {BallotsPart["grants"][number]} Grant */
/** @typedef {{ box: Element, glyphs: Element, label: Element, renderedKey: string }} Cell */
/** @typedef {{ el: Element, head: Element, status: Element, cells: Cell[], renderedKey: string }} ChartRow */
/** @typedef {{ row: Element, badge: Element, ringWidth: number, x: number, y: number, view: View | null }} Mark */

/** @param {Stage} stage */
export function createOverlay(stage) {
  const chart = h(
    "div.cl-ballots",
    attrs({
      role: "table",
      "aria-label": "Promises and votes by ballot and acceptor, latest ballot first",
    }),
  );
  const el = h("div", h("style", styles), chart);
  /** @type {Run} */
  let run;
  /** @type {BallotsPart} */
  let data;
  /** @type {(k: number) => void} */
  let highlightQuorum;
  /** @type {ChartRow[]} */
  let rows = [];
  /** @type {Element[]} */
  let heads = [];
  /** @type {Mark[]} */
  let marks = [];

  /** @param {number} row */
  const owner = (row) => run.owner(row);
  /** @param {number} row */
  const createBallotBadge = (row) => createBadge(stage, run.tag(row) ?? "", owner(row));

  /* -- acceptor state on the ring; a promise and a vote in one ballot share a badge -- */
  /** @param {Pick<View, "floor" | "flag">} options */
  function drawAcceptorState({ floor, flag: vote }) {
    const elements = [];
    const badges = [];
    if (vote) badges.push({ row: vote[0], vote: vote[1], isPromised: vote[0] === floor });
    if (floor !== undefined && floor !== vote?.[0]) badges.push({ row: floor, isPromised: true });
    let x = 0;
    for (const { row, vote, isPromised } of badges) {
      const { w, el } = createBallotBadge(row);
      const indent = vote === undefined ? 0 : 17;
      elements.push(
        g(
          attrs({ transform: `translate(${x} 0)`, "data-owner": owner(row) }),
          s("rect.back", attrs({ x: -2, y: -8, width: w + indent + 4, height: 17, rx: 4 })),
          vote !== undefined &&
            g(attrs({ transform: "translate(1.5 1)" }), drawVote(run.slot(vote))),
          g(attrs({ transform: `translate(${indent + w / 2} -.5)` }), el),
          isPromised && path("promise-line", `M-2 9H${indent + w + 2}`),
        ),
      );
      x += w + indent + 12;
    }
    return { out: elements, width: x - 12 };
  }
  /**
   * @param {Mark} mark
   * @param {View} view
   */
  function showMark(mark, view) {
    if (mark.view === view) return;
    mark.view = view;
    const { out: elements, width } = drawAcceptorState(view);
    mark.row.replaceChildren(...elements);
    updateAttribute(
      mark.row,
      "transform",
      `translate(${Math.max(6, Math.min(mark.ringWidth - width - 6, mark.x - width / 2))} ${mark.y})`,
    );
    mark.badge.replaceChildren(
      ...(view.ballot === undefined || view.state === "crashed"
        ? []
        : [createBallotBadge(view.ballot).el]),
    );
  }

  /* -- the table -- */
  function createCell() {
    const glyphs = g();
    const box = h(
      "div.cell",
      attrs({ role: "cell" }),
      s(
        "svg",
        attrs({ width: 44, height: 22, viewBox: "-22 -11 44 22", "aria-hidden": true }),
        glyphs,
      ),
      h("span.vh"),
    );
    return { box, glyphs, label: box.lastChild, renderedKey: "" };
  }
  /**
   * @param {Cell} cell
   * @param {number} row
   * @param {number} i
   * @param {number} k
   * @param {number | undefined} floor
   */
  function showCell(cell, row, i, k, floor) {
    const grants = data.grants.filter(
      ([ballot, node, step]) => ballot === row && node === i && step <= k,
    );
    const key = JSON.stringify([
      row,
      grants.map(([, , , receivedAt, value]) => [value, receivedAt !== null && receivedAt <= k]),
      floor,
    ]);
    if (cell.renderedKey === key) return;
    cell.renderedKey = key;
    const below = floor !== undefined && floor > row;
    const votes = grants.filter((grant) => grant[4] !== null);
    updateAttribute(
      cell.box,
      "class",
      `cell${below ? " below" : ""}${floor === row ? " floor" : ""}`,
    );
    updateAttribute(cell.box, "data-owner", owner(row));
    /** @param {Grant} grant */
    const isReceived = ([, , , receivedAt]) => receivedAt !== null && receivedAt <= k;
    cell.glyphs.replaceChildren(
      ...grants.map((grant) => {
        const sent = !isReceived(grant);
        const value = grant[4];
        if (value === null) return drawPromise(-17, sent);
        return g(
          attrs({ transform: `translate(${4 + 14 * votes.indexOf(grant)} 1)` }),
          drawVote(run.slot(value), sent),
        );
      }),
    );
    /** @param {Grant} grant */
    const describeGrant = (grant) =>
      (grant[4] === null ? "promised" : `accepted ${grant[4]}`) +
      (isReceived(grant) ? "" : ", not yet received");
    cell.label.textContent = grants
      .map(describeGrant)
      .concat(floor === row ? "its floor" : below ? "below its floor" : [])
      .join("; ");
  }
  function build() {
    const acceptors = data.acceptors;
    const names = acceptors.map((i) => run.names[i]);
    const count = Math.min(data.opened.length, MAX_ROWS);
    chart.style.setProperty("--n", acceptors.length);
    rows = Array.from({ length: count }, () => {
      const head = h("div", attrs({ role: "rowheader" }));
      const status = h("div.ballot-status", attrs({ role: "cell" }));
      const cells = names.map(() => createCell());
      return {
        el: h(
          "div",
          attrs({ role: "row" }),
          head,
          cells.map((cell) => cell.box),
          status,
        ),
        head,
        status,
        cells,
        renderedKey: "",
      };
    });
    heads = names.map((name, j) =>
      h("div", attrs({ role: "columnheader", title: name, "data-at": acceptors[j] }), name),
    );
    chart.replaceChildren(
      ...rows.map((row) => row.el),
      h(
        "div",
        attrs({ role: "row" }),
        h("div.corner", attrs({ role: "columnheader" }), "Ballots"),
        heads,
        h("div.end", attrs({ role: "cell" })),
      ),
    );
  }
  /**
   * @param {ChartRow} slot
   * @param {number | undefined} row
   * @param {number} k
   */
  function showRow(slot, row, k) {
    const isEmpty = row === undefined;
    const { head, status, cells } = slot;
    slot.el.classList.toggle("off", isEmpty);
    updateAttribute(slot.el, "aria-hidden", isEmpty);
    if (isEmpty) {
      slot.renderedKey = "";
      for (const cell of cells) {
        cell.renderedKey = "";
        updateAttribute(cell.box, "class", "cell");
      }
      return;
    }
    cells.forEach((cell, j) =>
      showCell(cell, row, data.acceptors[j], k, run.states[k][data.acceptors[j]].floor),
    );
    const [, , label, value] = data.statuses
      .filter(([step, ballot]) => ballot === row && step <= k)
      .at(-1) ?? [0, 0, "", null];
    const chosen = data.quorums.some(
      ([step, ballot, kind]) => ballot === row && kind === "chosen" && step <= k,
    );
    const key = `${row} ${label} ${value}`;
    if (slot.renderedKey === key) return;
    slot.renderedKey = key;
    head.replaceChildren(h("span.cl-badge", attrs({ "data-owner": owner(row) }), run.tag(row)));
    status.replaceChildren(
      ...[value !== null && swatch(run.slot(value)), h("span", label)].filter(Boolean),
    );
    status.className = `ballot-status${chosen ? " chosen" : ""}`;
  }

  /** @param {RingLayers} ring */
  function layout(ring) {
    run = stage.run;
    if (!run.ballots) return;
    data = run.ballots;
    highlightQuorum = createQuorums(run, data.quorums, ring);
    const { geometry, over } = ring;
    marks = geometry.nodes.map(({ x, y, isUpper }, i) => {
      const size = geometry.fontSizes[i];
      const offset = isUpper ? (size ? -18 : -54) : size ? 18 : 58;
      const row = g();
      const badge = g();
      badge.setAttribute(
        "transform",
        `translate(${x - geometry.r * 0.84} ${y - geometry.r * 0.84})`,
      );
      over.append(row, badge);
      return {
        row,
        badge,
        ringWidth: geometry.width,
        x,
        y: y + (isUpper ? -geometry.r : geometry.r) + offset,
        view: null,
      };
    });
    build();
  }
  /** @param {number} k */
  function step(k) {
    run.states[k].forEach((view, i) => showMark(marks[i], view));
    heads.forEach((head, j) =>
      head.classList.toggle("down", run.states[k][data.acceptors[j]].state === "crashed"),
    );
    highlightQuorum(k);
    const open = data.opened
      .flatMap((firstStep, row) => (firstStep <= k ? [row] : []))
      .slice(-MAX_ROWS);
    rows.forEach((slot, j) => showRow(slot, open[rows.length - 1 - j], k));
  }
  /** @param {LegendItem} item */
  function legendItems(item) {
    const [, proposer] = run.tags?.rows[0] ?? ["", null];
    const slot = run.values[0]?.[1] ?? 0;
    const tag = h("span.cl-badge", attrs({ "data-owner": owner(0) }), run.tag(0));
    const box = {
      width: 22,
      height: 20,
      viewBox: "-11 -10 22 20",
      "aria-hidden": true,
      "data-owner": owner(0),
    };
    /** @param {any} glyph */
    const toIcon = (glyph) => s("svg", attrs(box), glyph);
    /** @param {any} glyph */
    const pole = (glyph) => g(attrs({ transform: "translate(-6 1)" }), glyph);
    return [
      item(tag, proposer === null ? "a ballot" : `a ballot, started by ${run.names[proposer]}`),
      item(
        toIcon(path("promise-line", "M-9 4H9")),
        "highest promise: lower ballots are ignored",
        "ignores lower ballots",
      ),
      item(toIcon(drawPromise(-7)), "promise or other reply to Prepare", "reply to Prepare"),
      item(toIcon(pole(drawVote(slot))), "vote", "vote"),
      item(
        toIcon(pole(drawVote(slot, true))),
        "dashed: sent but not yet received",
        "not yet received",
      ),
      item(
        toIcon(
          s("rect.band", attrs({ x: -10, y: -6, width: 20, height: 12, rx: 6, "data-slot": slot })),
        ),
        "a quorum; outlined once a node knows about it",
      ),
    ];
  }
  return { el, layout, step, legendItems };
}
