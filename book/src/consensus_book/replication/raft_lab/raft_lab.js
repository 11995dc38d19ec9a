/* The Raft playground: a cluster that keeps running while the reader interferes with it. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { clamp, getErrorMessage } from "#widgets/shared/values.js";
import { attachWidget, isMotionAllowed, noPythonMessage } from "#widgets/shared/widget.js";
import { createCluster } from "./cluster.js";
import { createLiveRun } from "./live.js";
import { messageMenu, serverMenu } from "./menus.js";
import { createPanel } from "./panel.js";
import { createPopup } from "./popup.js";

const CLASSES = ["cl-stage", "cl-lab"];
const UNITS_PER_SECOND = 3.5; // simulated time, at normal speed
const MAX_FRAME_SECONDS = 0.25; // don't catch up after the tab was hidden
const WAIT_NOTICE_MS = 500;

/**
 * @param {HTMLElement} element
 * @param {RaftPayload} payload
 * @param {WidgetOptions} options
 */
export function mount(element, payload, { request = null, load }) {
  const fallback = [...element.childNodes];
  const lifetime = new AbortController();
  const cluster = createCluster(element);
  const panel = createPanel(payload, cluster.ring.el, cluster.logs.el);
  const { controls, settings } = panel;
  const popup = createPopup(panel.el);
  const live = createLiveRun(
    payload.excerpt,
    async (spec, time) =>
      /** @type {RaftExcerpt} */ ((await ask({ type: "raft_live", ...spec, time })).excerpt),
    {
      onChange: draw,
      onStall(error) {
        setPlaying(false);
        popup.open(() => controls.play, undefined, getErrorMessage(error));
      },
    },
  );
  /** @type {import("./cluster.js").Snapshot} */
  let snapshot;
  let isPlaying = false;
  let isVisible = true;
  let frameId = 0;
  let pendingTasks = 0;

  /* -- playback -- */
  function draw() {
    const previous = snapshot;
    const { run, k, network } = (snapshot = cluster.draw(live, isPlaying));
    if (!pendingTasks) Object.assign(controls.slider, { max: live.latest, value: live.time });
    if (previous?.run === run && previous.k === k && previous.network === network) return;
    if (previous?.run.n !== run.n) popup.close();
    panel.update(
      snapshot,
      live.excerpt.notes.filter(({ time }) => time <= live.time),
    );
    popup.update();
  }
  function requestFrame(last = performance.now()) {
    cancelAnimationFrame(frameId);
    if (!isPlaying || !isVisible) return;
    frameId = requestAnimationFrame((now) => {
      const seconds = clamp((now - last) / 1000, 0, MAX_FRAME_SECONDS);
      live.advance(seconds * UNITS_PER_SECOND * Number(controls.speed.value));
      requestFrame(now);
    });
  }
  /** @param {boolean} value */
  function setPlaying(value) {
    isPlaying = value;
    controls.play.replaceChildren(icon(value ? "pause" : "play"));
    controls.play.ariaLabel = value ? "Pause" : "Play";
    draw();
    requestFrame();
  }

  /* -- requests -- */
  /** @type {SendRequest} */
  async function ask(message, options = {}) {
    if (!request)
      throw new Error(
        noPythonMessage("change or continue this run", "Open this page as a notebook."),
      );
    const reply = await request(message, options);
    if (reply.error) throw new Error(reply.error);
    return reply;
  }
  /**
   * Wait for a task, and show its progress or failure next to the control that started it.
   *
   * @param {HTMLElement} control
   * @param {Promise<void>} task
   * @param {HTMLElement} [notice]
   */
  async function track(control, task, notice = h("p", "Waiting for Python…")) {
    const anchor = popup.el.contains(control) ? popup.anchor() : () => control;
    const timer = setTimeout(
      () => popup.el.hidden && popup.open(anchor, () => [notice]),
      WAIT_NOTICE_MS,
    );
    popup.close();
    panel.el.ariaBusy = ++pendingTasks > 0;
    try {
      await task;
      if (notice.isConnected) popup.close();
    } catch (error) {
      popup.open(anchor, undefined, getErrorMessage(error));
    }
    clearTimeout(timer);
    panel.el.ariaBusy = --pendingTasks > 0;
    panel.showSettings(live.excerpt.spec);
    draw();
  }
  /**
   * Open a counterexample in a dialog, leaving the playground's run as it is.
   *
   * @param {string} kind
   * @param {AbortSignal} [signal]
   */
  async function showCounterexample(kind, signal) {
    setPlaying(false);
    const [reply, figureModule] = await Promise.all([
      ask({ type: kind, ...live.excerpt.spec }, { signal }),
      load("figure"),
    ]);
    if (!reply.stage || lifetime.signal.aborted) return;
    const [host, back] = [h("div"), h("button.cl-back", "Back to the playground")];
    const [{ about, seeds }] = reply.stage.entries;
    const show = seeds[0][0].properties.filter(({ violated }) => violated).map(({ name }) => name);
    const dialog = h(
      "dialog",
      attrs({ "aria-label": "Counterexample" }),
      back,
      h("p", about),
      host,
    );
    element.appendChild(dialog).showModal();
    const figure = figureModule.mount(
      host,
      { ...reply.stage, history: true, show, autoplay: true },
      { request, load },
    );
    lifetime.signal.onabort = figure.destroy;
    back.onclick = () => dialog.close();
    dialog.onclose = () => {
      figure.destroy();
      dialog.remove();
    };
  }

  /* -- controls -- */
  controls.play.onclick = () => setPlaying(!isPlaying);
  controls.command.onclick = () => track(controls.command, live.act({ kind: "command" }));
  controls.restart.onclick = () =>
    track(controls.restart, live.restart({ seed: live.excerpt.spec.seed + 1 }));
  controls.example.onclick = () => track(controls.example, showCounterexample("raft_example"));
  controls.fuzz.onclick = () => {
    const [search, cancel] = [new AbortController(), h("button", "Cancel")];
    cancel.onclick = () => search.abort();
    track(
      controls.fuzz,
      showCounterexample("raft_fuzz", search.signal),
      h("p", "Trying random schedules… ", cancel),
    );
  };
  controls.slider.oninput = () => {
    track(controls.slider, live.seek(controls.slider.valueAsNumber));
    setPlaying(false);
  };
  const moreControls = [
    controls.restart,
    settings.servers,
    settings.randomized,
    controls.fuzz,
    controls.example,
  ];
  controls.more.onclick = () =>
    popup.open(
      () => controls.more,
      () => moreControls,
    );
  for (const [name, select] of Object.entries(settings))
    select.onchange = () => track(select, live.restart({ [name]: JSON.parse(select.value) }));
  panel.missionButtons.forEach((button, i) => {
    button.onclick = () =>
      popup.open(() => button, undefined, button.dataset.done ?? payload.missions[i].hint);
  });

  /* -- server and message menus -- */
  /** @param {any} target */
  function openMenu(target) {
    const { node, m } = target?.dataset ?? {};
    if (node)
      popup.open(
        () => cluster.ring.node(+node),
        () => serverMenu(snapshot, +node),
      );
    else if (m && target.isConnected) {
      const menu = messageMenu(snapshot, +m);
      popup.open(
        () => (target.isConnected ? target : controls.play),
        () => menu,
      );
    }
  }
  /** @type {Element | null} */
  let pressed = null; // it may have been redrawn by the time the pointer is released
  cluster.ring.el.onpointerdown = (/** @type {TargetedEvent<PointerEvent>} */ { target }) => {
    pressed = target.closest(".node, .msg");
    if (pressed?.matches(".msg")) setPlaying(false);
  };
  cluster.ring.el.onpointerup = () => {
    setTimeout(openMenu, 0, pressed); // after the click, which must not land on the menu
    pressed = null;
  };
  panel.el.onkeydown = (/** @type {TargetedEvent<KeyboardEvent>} */ event) => {
    if (event.key === "Escape") popup.close();
    if (!["Enter", " "].includes(event.key) || !event.target.matches(".node, .msg")) return;
    event.preventDefault();
    openMenu(event.target);
  };
  popup.el.onclick = (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
    if (target.dataset.action) track(target, live.act(JSON.parse(target.dataset.action)));
  };
  addEventListener(
    "pointerdown",
    (event) => event.composedPath().includes(popup.el) || popup.close(),
    { signal: lifetime.signal },
  );

  /* -- mounting -- */
  attachWidget(element, CLASSES, panel.el);
  panel.showSettings(live.excerpt.spec);
  let width = element.clientWidth;
  setPlaying(isMotionAllowed());
  const observers = [
    new ResizeObserver(() => {
      if (element.clientWidth === width) return;
      width = element.clientWidth;
      cluster.layout();
      draw();
    }),
    new IntersectionObserver((entries) => {
      isVisible = entries[entries.length - 1].isIntersecting;
      requestFrame();
    }),
  ];
  for (const observer of observers) observer.observe(element);

  return {
    live,
    destroy() {
      setPlaying(false);
      lifetime.abort();
      for (const observer of observers) observer.disconnect();
      element.classList.remove(...CLASSES);
      element.replaceChildren(...fallback);
    },
  };
}
