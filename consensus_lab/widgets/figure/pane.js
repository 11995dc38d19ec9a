/* One run of a figure: a status line above a stage that shows a single view. */

import { attrs, h } from "../shared/dom.js";
import { icon, signIcon } from "../shared/glyphs.js";
import { splitCamelCase } from "../shared/text.js";
import { describeOutcome, getDecided, getStatus } from "../stage/verdicts.js";
import { getRingEmphasis, getRingProgress } from "./narration.js";
import { chooseMoments, placeStops, toDisplayTime } from "./timeline.js";

const MAX_FORK_EVENTS = 120; // some protocols never stop
const MAX_HISTORY_SHARE = 0.45; // of the height

/** @typedef {ReturnType<typeof createPane>} Pane */
/** @typedef {"code" | "labels" | "observer"} Optional */
/** @typedef {Pick<Modules, "stage"> & { [Name in Optional]?: Modules[Name] | false }} PaneModules */

/**
 * @param {FigurePayload} payload
 * @param {number} side
 * @param {PaneModules} modules
 * @param {StageOptions} options
 */
export function createPane(payload, side, modules, options) {
  const { entries, view = "cards", fields, roles, show = [], outcomes } = payload;
  const narrations = payload.moments?.[side] ?? [];
  const status = h("div");
  const header = h("div.cl-pane-head.cl-stack");
  const host = h("div.cl-compact", attrs({ "data-view": view, "data-history": payload.history }));
  const el = h("div.cl-pane", header, host);
  header.hidden = entries.length < 2 && !show.length && !outcomes;
  const widget = modules.stage.mount(
    host,
    { version: payload.version, entries: [entries[side]] },
    {
      ...options,
      display: { view, fields, roles },
      request: options.request && continueAfterFork(options.request),
    },
  );
  const { stage } = widget;
  Object.assign(stage, { getRingEmphasis, getRingProgress });
  if (modules.labels) stage.drawLabels = modules.labels.drawLabels;
  const strip = modules.code && stage.run.code ? modules.code.createStrip(stage) : null;
  if (strip) el.append(strip.el);
  let viewHeight = Infinity;
  let stopsRun = stage.run; // a fork is drawn once before its stops are loaded

  /**
   * A figure has no controls for choosing further events, so simulate the rest of each fork.
   *
   * @param {SendRequest} request
   * @returns {SendRequest}
   */
  function continueAfterFork(request) {
    return async (message, settings) => {
      const reply = await request({ ...message, properties: show }, settings);
      if (message.type !== "extend" || !reply.scene || !stage.isCompact()) return reply;
      const { run, steps } = reply.scene;
      const rest = { type: "continue", run, at: steps.length, seed: 1, limit: MAX_FORK_EVENTS };
      return request({ ...rest, properties: show }, settings);
    };
  }

  /** @param {number} k */
  function renderStatus(k) {
    const { run } = stage;
    const values = outcomes && run.valency[k];
    const chips = run.properties
      .filter(({ name }) => show.includes(name))
      .map((property) => {
        const state = getStatus(property, k, run.N);
        const label = [h("b", splitCamelCase(property.name)), h("span", state)];
        if (state === "violated") return h("span.cl-chip.violated", signIcon(property.sign), label);
        if (state === "still open") return h("span.cl-chip.open", icon("dots"), label);
        return h("span.cl-chip", icon("check"), label);
      });
    const unchecked = entries[side].seeds[0][0].properties
      .filter(({ name }) => show.includes(name) && !run.properties.some((p) => p.name === name))
      .map(({ name }) => h("span.cl-chip.open", h("b", splitCamelCase(name)), "not checked here"));
    return [
      entries.length > 1 && h("b.cl-pane-title", entries[side].title),
      values && h("span.cl-valency", ...describeOutcome(run, values, getDecided(run, k))),
      ...chips,
      ...unchecked,
    ].filter(Boolean);
  }

  /* Share the height between the picture and the history strip, which is scaled down if it is long. */
  const table = stage.dom.overlays;
  function shareHeight() {
    host.style.removeProperty("--fit");
    if (!stage.isCompact()) return false;
    const tableHeight = Math.min(table.offsetHeight, MAX_HISTORY_SHARE * viewHeight);
    if (tableHeight) host.style.setProperty("--fit", tableHeight / table.offsetHeight);
    const previous = stage.maxViewHeight;
    stage.maxViewHeight = Math.floor(viewHeight - tableHeight);
    return stage.maxViewHeight !== previous;
  }
  const tableObserver = new MutationObserver(() => shareHeight() && stage.layout());
  tableObserver.observe(table, { childList: true });

  const pane = {
    el,
    host,
    widget,
    stage,
    /** @type {Stop[]} */
    stops: [],
    isForked: () => stage.position.seed > 0 || stage.position.branch > 0,
    /** Return the narrated branch that diverges at a node, or -1. */
    findBranch: (/** @type {number} */ node) =>
      entries[side].seeds[0].findIndex(
        ({ fork, steps }) => fork && payload.moments && steps[fork.step].node === node,
      ),
    /** Compute the stops of the current run. Captions apply only to the run they were written for. */
    loadStops() {
      const { run, position } = stage;
      stopsRun = run;
      const narration = position.seed === 0 && narrations[position.branch];
      pane.stops = placeStops(run, narration || chooseMoments(run), view !== "spacetime");
      header.replaceChildren(status, ...pane.stops.map(({ k }) => h("div", renderStatus(k))));
    },
    /**
     * Show the frame at a position on the timeline.
     *
     * @param {number} position
     * @param {number} [u] the display time, if it isn't exactly the position's
     */
    seek(position, u = toDisplayTime(pane.stops, position)) {
      const i = Math.floor(position);
      const moments = stage.run === stopsRun ? pane.stops.slice(i, i + 2) : [];
      if (moments[0] !== stage.moments[0]) stage.frame.invalidate();
      stage.moments = moments;
      widget.seek(u);
    },
    updateStatus() {
      status.replaceChildren(...renderStatus(widget.step));
      strip?.update();
    },
    /** @param {number} height the pixels available, including the status line */
    fit(height) {
      viewHeight = height - header.offsetHeight - (strip?.el.offsetHeight ?? 0);
      shareHeight();
      stage.width = host.clientWidth;
      stage.layout();
      strip?.update();
    },
    destroy() {
      tableObserver.disconnect();
      widget.destroy();
    },
  };
  pane.loadStops();
  return pane;
}
