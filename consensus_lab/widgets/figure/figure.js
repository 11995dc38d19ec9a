/*
 * The figure: one or two stages, each reduced to a single view, with a shared caption and timeline.
 * The stages do all the drawing and forking. This module only chooses the time that they show.
 */

import { attrs, h, NO_SCROLL, SUPPRESS_SHORTCUTS, updateAttribute } from "../shared/dom.js";
import { icon } from "../shared/glyphs.js";
import { isPresent } from "../shared/values.js";
import { attachWidget, isMotionAllowed, mountWhenLoaded } from "../shared/widget.js";
import { describeStep } from "./captions.js";
import { createExplorer } from "./explorer.js";
import { createPane } from "./pane.js";
import { createPlayback } from "./playback.js";
import { placePopup } from "./popup.js";
import { getDuration, getRest, toDisplayTime, toPosition } from "./timeline.js";

/** @typedef {import("./pane.js").Pane} Pane */

const CLASSES = ["cl-stage"];
const MAX_HEIGHT = 556; // pixels
const MAX_STACKED_HEIGHT = 790; // for two runs on a phone
const SNAP_DISTANCE = 0.1; // dragging this close to a stop lands on it

/**
 * @param {HTMLElement} element
 * @param {FigurePayload} payload
 * @param {WidgetOptions & StageOptions} options
 */
export function mount(element, payload, options) {
  const table = payload.history && options.load("history");
  const modules = [
    options.load("stage"),
    payload.code && options.load("code"),
    payload.view === "spacetime" && options.load("labels"),
    isPresent(payload.observer) && options.load("observer"),
    table,
  ];
  const mounted = mountWhenLoaded(
    element,
    { name: "figure", classes: CLASSES, modules },
    (_, stage, code, labels, observer) =>
      createFigure(element, payload, options, { stage, code, labels, observer }),
  );
  return Object.assign(mounted, { goTo: (/** @type {number} */ k) => mounted.widget?.goTo(k) });
}

/** @param {FigurePayload} payload */
function createTemplate({ entries }) {
  /** @type {(name: string, label: string) => any} */
  const button = (name, label) =>
    h("button", attrs({ "aria-label": label, title: label }), icon(name));
  const back = button("back", "Previous moment");
  const play = h("button.cl-toggle");
  const next = button("fwd", "Next moment");
  const reset = button("undo", "Back to the original run");
  const explore = h("button.cl-explore", icon("full"), "Explore");
  const dots = h("div.cl-stops");
  const slider = h("input", attrs({ type: "range", step: "any", "aria-label": "Timeline" }));
  const caption = h("div");
  const captions = h("div.cl-narration.cl-stack");
  const track = h("div.cl-track", dots, slider);
  const footer = h("div", captions, h("div.cl-transport", back, play, next, track, reset, explore));
  const views = h("div.cl-panes");
  const label = entries.map(({ title }) => title).join(" and ");
  const attributes = { role: "group", "aria-label": label, tabindex: -1, ...SUPPRESS_SHORTCUTS };
  const box = h("section.cl-fig", attrs(attributes), views, footer);
  return { box, views, footer, captions, caption, back, play, next, dots, slider, reset, explore };
}

/**
 * @param {HTMLElement} element
 * @param {FigurePayload} payload
 * @param {StageOptions} options
 * @param {import("./pane.js").PaneModules} modules
 */
function createFigure(element, payload, options, modules) {
  const { still = 0 } = payload;
  const dom = createTemplate(payload);
  let isDriving = true; // whether a change in a stage comes from this module
  /** @type {ReturnType<Modules["observer"]["createObserver"]> | null} */
  let observer = null;
  /** @type {Pane[]} */
  const panes = payload.entries.map((_, side) =>
    createPane(payload, side, modules, {
      ...options,
      isLinkable: element.matches("[data-widget]"),
      onstep(k, run) {
        panes[side].updateStatus();
        observer?.render();
        if (side === 0) options.onstep?.(k, run);
        if (isDriving || explorer.isOpen() || panes[side] !== active) return;
        if (active.stage.u !== toDisplayTime(active.stops, playback.position)) follow();
      },
      onrun: () => isDriving || queueMicrotask(() => handleNewRun(panes[side])),
      onlink: () => element.closest(".cl-embed") || explorer.open(panes[side]),
    }),
  );
  if (modules.observer) {
    observer = modules.observer.createObserver(panes, Number(payload.observer));
    dom.explore.before(observer.button);
  }
  const openEditor = options.findEditor?.(panes[0].stage.run.protocol.split(" and "));
  // The controls have room for only one extra button.
  if (openEditor && !observer) {
    const edit = h(
      "button.cl-edit",
      attrs({ title: "Edit code" }),
      icon("edit"),
      h("span", "Edit code"),
    );
    edit.addEventListener("click", () => (playback.pause(), openEditor()));
    dom.explore.before(edit);
  }
  let active = panes[0]; // the pane that the reader last used
  /* A fork has its own timeline, so the other run waits. */
  const movingPanes = () => (panes.some((pane) => pane.isForked()) ? [active] : panes);
  const last = () => active.stops.length - 1;
  const playback = createPlayback(element, {
    last,
    duration: (i) => Math.max(...movingPanes().map(({ stops }) => getDuration(stops, i))),
    restAt: (i) => getRest(active.stops[i]),
    onmove: () => draw(movingPanes()),
    ontoggle: renderControls,
  });
  const explorer = createExplorer(panes, {
    onopen(pane) {
      playback.pause();
      active = pane;
    },
    onclose() {
      loadTimeline();
      fit();
      follow();
      dom.explore.focus(NO_SCROLL);
    },
  });

  /* -- rendering -- */
  /** @param {() => void} change */
  function drive(change) {
    isDriving = true;
    change();
    isDriving = false;
  }
  /** @param {Pane[]} targets */
  function draw(targets) {
    for (const pane of targets) drive(() => pane.seek(playback.position));
    renderControls();
  }
  function getCaption() {
    const { run, u } = active.stage;
    const k = run.stepAt(u);
    const isNarrated =
      movingPanes().length === panes.length &&
      k >= active.stops[0].k &&
      k <= active.stops[last()].k;
    const text = isNarrated ? active.stops[Math.floor(playback.position)]?.text : undefined;
    return text ?? describeStep(run, k);
  }
  function renderControls() {
    const { position, playing } = playback;
    const caption = getCaption();
    const isAtEnd = position === last();
    const label = playing ? "Pause" : isAtEnd ? "Replay" : "Play";
    if (dom.play.textContent !== label)
      dom.play.replaceChildren(
        icon(playing ? "pause" : isAtEnd ? "reset" : "play"),
        h("span", label),
      );
    const around = active.stops.slice(Math.floor(position), Math.ceil(position) + 1);
    observer?.follow(
      around.every(({ observed }) => observed),
      around.length === 1,
    );
    dom.caption.classList.toggle("past", around.length > 1 && !!around[0].text);
    updateAttribute(dom.play, "aria-label", label);
    updateAttribute(dom.caption, "aria-live", playing ? "off" : "polite");
    if (dom.caption.textContent !== caption) dom.caption.replaceChildren(h("span", caption));
    updateAttribute(dom.back, "aria-disabled", position === 0);
    updateAttribute(dom.next, "aria-disabled", isAtEnd);
    updateAttribute(dom.slider, "aria-valuetext", `${Math.floor(position) + 1} of ${last() + 1}`);
    dom.slider.value = position;
    dom.dots.style.setProperty("--played", `${(100 * position) / (last() || 1)}%`);
    [...dom.dots.children].forEach((dot, i) => dot.classList.toggle("passed", i <= position));
  }
  function loadTimeline() {
    for (const pane of panes) pane.loadStops();
    playback.position = Math.min(playback.position, last());
    dom.slider.max = last();
    dom.dots.replaceChildren(...active.stops.map(() => h("i")));
    dom.reset.hidden = !panes.some((pane) => pane.isForked());
    const captions = active.stops[0].text
      ? (payload.moments?.[0] ?? []).flat().map(({ text = "" }) => text)
      : active.stage.run.steps.map((_, i) => describeStep(active.stage.run, i + 1));
    const longest = captions.sort((a, b) => b.length - a.length).slice(0, 6);
    dom.captions.replaceChildren(dom.caption, ...longest.map((text) => h("div", text)));
  }
  let width = 0;
  function fit() {
    width = element.clientWidth;
    if (!width || explorer.isOpen()) return;
    const isNarrow = getComputedStyle(dom.views).flexDirection === "column";
    const rows = isNarrow ? panes.length : 1;
    const height =
      payload.height ?? (rows > 1 ? MAX_STACKED_HEIGHT : MAX_HEIGHT + (isNarrow ? 124 : 0));
    const paneHeight = Math.floor((height - dom.footer.offsetHeight) / rows);
    for (const pane of panes) drive(() => pane.fit(paneHeight));
  }

  /* -- following changes made in a stage -- */
  function follow() {
    const { run, u } = active.stage;
    playback.position = toPosition(active.stops, { k: run.stepAt(u), u });
    playback.pause();
    if (!active.stage.player.isTweening()) drive(() => active.seek(playback.position, u));
    draw(movingPanes().filter((pane) => pane !== active));
  }
  /** @param {Pane} pane */
  function activate(pane) {
    active = pane;
    loadTimeline();
    follow();
  }
  /** @param {Pane} pane */
  function handleNewRun(pane) {
    if (explorer.isOpen()) return;
    const isFork = pane.stage.selected || pane.stage.requests.undoCount();
    activate(pane);
    if (isFork && pane.isForked()) playBranch();
  }
  function playBranch() {
    deselect();
    fit();
    playback.seek(0);
    if (isMotionAllowed()) playback.play({ restFirst: true });
  }
  /** @param {number} branch */
  function loadBranch(branch) {
    for (const { stage } of panes) {
      stage.requests.cancel();
      drive(() => stage.load({ seed: 0, branch }));
    }
    loadTimeline();
  }
  function deselect() {
    for (const { stage } of panes) {
      if (stage.inspector.el.contains(stage.focused())) dom.play.focus(NO_SCROLL);
      if (stage.selected) stage.select(null);
    }
  }
  /** @param {number} k */
  function goTo(k) {
    panes[0].widget.goTo(k, 0);
    if (!explorer.isOpen()) activate(panes[0]);
  }

  /* -- input; listeners on the panes capture events before the stage's own controls see them -- */
  const toggle = () => (playback.playing ? playback.pause() : playback.play());
  dom.footer.addEventListener("click", deselect);
  dom.play.addEventListener("click", toggle);
  dom.back.addEventListener("click", () => playback.skip(-1));
  dom.next.addEventListener("click", () => playback.skip(1));
  dom.explore.addEventListener("click", () => explorer.open(active));
  dom.reset.addEventListener("click", () => {
    loadBranch(0);
    fit();
    playback.seek(still);
    dom.play.focus(NO_SCROLL);
  });
  dom.slider.addEventListener("input", () => {
    const position = dom.slider.valueAsNumber;
    const stop = Math.round(position);
    playback.seek(Math.abs(position - stop) < SNAP_DISTANCE ? stop : position);
  });
  /** @param {TargetedEvent<KeyboardEvent>} event */
  function handleKey(event) {
    const { target, key } = event;
    if (event.altKey || event.ctrlKey || event.metaKey || target.closest("form")) return;
    /** @type {Record<string, false | (() => void)>} */
    const actions = {
      ArrowLeft: () => playback.skip(-1),
      ArrowRight: () => playback.skip(1),
      ArrowDown: target === dom.slider && (() => playback.skip(-1)),
      ArrowUp: target === dom.slider && (() => playback.skip(1)),
      Home: () => playback.seek(0),
      End: () => playback.seek(last()),
      f: () => explorer.open(active),
      " ": !target.closest("button, .node, .msg") && toggle,
    };
    if (!actions[key]) return;
    event.preventDefault();
    event.stopPropagation();
    actions[key]();
  }
  dom.box.addEventListener("keydown", handleKey, true);
  /** @type {(pane: Pane, event: TargetedEvent<MouseEvent>) => void} */
  function handleClick(pane, event) {
    if (event.target.closest(".cl-inspector, .cl-note")) return;
    event.stopPropagation();
    deselect();
    /** @type {HTMLElement | null} */
    const glyph = event.target.closest("[data-node], [data-at], [data-m]");
    if (!glyph) return;
    const { m, at, node = at } = glyph.dataset;
    const branch = pane.findBranch(Number(node));
    if (branch > 0) {
      loadBranch(branch);
      return playBranch();
    }
    const box = glyph.getBoundingClientRect(); // selecting redraws the glyph
    if (pane === active) playback.pause();
    else activate(pane);
    pane.stage.select(node ? { node: Number(node) } : { msg: Number(m) });
    placePopup(pane, box, dom.box);
  }
  for (const pane of panes) {
    pane.el.addEventListener("click", handleClick.bind(null, pane), true);
    pane.el.addEventListener("pointerdown", (/** @type {Event} */ e) => e.stopPropagation(), true);
  }

  dom.views.append(...panes.map(({ el }) => el));
  attachWidget(element, CLASSES, [dom.box, explorer.el]);
  loadTimeline();
  playback.seek(still);
  fit();
  const step = payload.open?.step;
  const isNarrated = !!active.stops[0].text;
  if (step !== undefined && (step || isNarrated) && step !== active.stops[still].k) goTo(step);
  else if (payload.autoplay && isMotionAllowed())
    playback.play({ loop: isNarrated, restFirst: isNarrated });
  const resizeObserver = new ResizeObserver(() => {
    if (element.clientWidth !== width) requestAnimationFrame(fit);
  });
  resizeObserver.observe(element);

  return {
    goTo,
    playback,
    /** The controller of the first run's stage. */
    stage: panes[0].widget,
    destroy() {
      resizeObserver.disconnect();
      playback.destroy();
      for (const pane of panes) pane.destroy();
    },
  };
}
