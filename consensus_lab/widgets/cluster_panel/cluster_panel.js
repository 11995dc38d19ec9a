/*
 * Control panel for a cluster of real processes. The kernel owns the processes; this module polls
 * their status, forwards commands and plays the recorded run on a stage.
 */

import { attrs, h } from "../shared/dom.js";
import { icon } from "../shared/glyphs.js";
import { getErrorMessage } from "../shared/values.js";
import { attachWidget, mountWhenLoaded, isMotionAllowed } from "../shared/widget.js";

const INTRO =
  "Each node is a separate process. They talk over TCP and write to disk before they reply. " +
  "Start them, propose a value, inject some faults, then replay what happened.";
const NO_KERNEL =
  "Real processes need a kernel: open this chapter in JupyterLab or on Binder to start them. Here is a run " +
  "recorded from real processes.";
const POLL_INTERVAL_MS = 600;
const STATE_LABELS = { up: "running", paused: "paused", down: "killed" };

/**
 * @param {HTMLElement} element
 * @param {ClusterPayload} payload
 * @param {WidgetOptions} options
 */
export function mount(element, payload, { request = null, load }) {
  const { title, live: hasKernel, names, values, at: proposers, stage: recorded } = payload;
  const classes = ["cl-stage", "cl-cluster_panel"];

  /**
   * @param {{ destroyed: boolean }} lifecycle
   * @param {Modules["stage"]} stageModule
   */
  function build(lifecycle, { mount: mountStage }) {
    const isInteractive = hasKernel && request;
    /** @type {Process[]} */
    let nodes = [];
    let isBusy = false;
    let timer = 0;
    /** @type {StageWidget | null} */
    let player = null;

    /* -- DOM -- */
    /**
     * @param {string} name
     * @param {string} text
     * @param {() => void} onClick
     * @param {object} [attributes]
     */
    const createButton = (name, text, onClick, attributes) => {
      const button = h(
        "button",
        attrs({ type: "button", ...attributes }),
        icon(name),
        h("span", text),
      );
      button.addEventListener("click", onClick);
      return button;
    };
    /**
     * @param {any} button
     * @param {string} name
     * @param {string} text
     */
    const setLabel = (button, name, text) => {
      button.firstChild.replaceWith(icon(name));
      button.lastChild.textContent = text;
    };
    const note = h("span.cl-note", attrs({ role: "status" }));
    const startButton = createButton("play", "Start the processes", () =>
      sendCommand({ act: nodes.length ? "end" : "start" }),
    );
    const replayButton = createButton("play", "Play what happened", () =>
      sendCommand({ act: "play" }),
    );
    /**
     * @param {string} text
     * @param {[string | number, string][]} options
     */
    const createSelect = (text, options) =>
      h(
        "select",
        attrs({ "aria-label": text }),
        options.map(([value, text]) => h("option", attrs({ value }), text)),
      );
    const valueSelect = createSelect(
      "Value",
      values.map((value) => [value, value]),
    );
    const nodeSelect = createSelect(
      "Node",
      proposers.map((i) => [i, names[i]]),
    );
    const proposeButton = createButton("send", "Propose", () =>
      sendCommand({ act: "propose", node: +nodeSelect.value, value: valueSelect.value }),
    );
    const proposeForm = h(
      "div.cl-proposal-form",
      attrs({ role: "group", "aria-label": "Propose" }),
      valueSelect,
      h("span", "at"),
      nodeSelect,
      proposeButton,
    );
    const cards = names.map((name, i) => {
      const summary = h("p.cl-process-summary");
      const state = h("span.cl-state");
      const pid = h("span.cl-pid.num");
      const killButton = createButton("cross", "Kill", () =>
        sendCommand({ act: nodes[i].state === "down" ? "restart" : "kill", node: i }),
      );
      const pauseButton = createButton("hold", "Pause", () =>
        sendCommand({ act: nodes[i].state === "paused" ? "resume" : "pause", node: i }),
      );
      const partitionButton = createButton("cut", "Cut off", () =>
        sendCommand({ act: "cut", node: i }),
      );
      return {
        summary,
        state,
        pid,
        killButton,
        pauseButton,
        partitionButton,
        el: h(
          "li.cl-process",
          attrs({ "aria-label": name }),
          h("div.cl-process-header", h("b", name), state, pid),
          summary,
          h("div.cl-acts", killButton, pauseButton, partitionButton),
        ),
      };
    });
    const list = h(
      "ul.cl-cards",
      cards.map((card) => card.el),
    );
    const scene = h("div");
    const box = h(
      "section.cl-panel",
      attrs({ "aria-label": title }),
      h("header.cl-head", h("h3.cl-title", title)),
      h("p.cl-goal", hasKernel ? INTRO : NO_KERNEL),
      isInteractive
        ? [h("div.cl-tools", startButton, proposeForm, replayButton, note), list]
        : null,
      h("div.cl-scene", scene),
    );

    /* -- Process control -- */
    /** @param {{ act: string, node?: number, value?: string }} message */
    async function sendCommand(message) {
      if (isBusy || lifecycle.destroyed || !request) return;
      isBusy = true;
      clearTimeout(timer);
      if (message.act === "start") {
        note.textContent = "Starting…";
        draw();
      }
      const reply = await request({ type: "cluster", ...message }).catch(toErrorReply);
      isBusy = false;
      if (lifecycle.destroyed) return;
      if (message.act !== "look" || reply.error) note.textContent = reply.error ?? "";
      nodes = reply.nodes ?? nodes;
      draw();
      if (reply.stage) showRun(reply.stage, true);
      if (nodes.length) timer = setTimeout(() => sendCommand({ act: "look" }), POLL_INTERVAL_MS);
    }
    function draw() {
      const isRunning = nodes.length > 0;
      setLabel(
        startButton,
        isRunning ? "stop" : "play",
        isRunning ? "Stop all" : "Start the processes",
      );
      startButton.classList.toggle("cl-go", !isRunning);
      replayButton.classList.toggle("cl-go", isRunning);
      for (const part of [proposeForm, replayButton, list]) part.hidden = !isRunning;
      nodes.forEach(({ state, status: summary, cut, pid }, i) => {
        const card = cards[i];
        card.el.dataset.state = state;
        card.el.classList.toggle("cut", cut);
        card.state.textContent =
          cut && state !== "down" ? `${STATE_LABELS[state]}, cut off` : STATE_LABELS[state];
        card.pid.textContent = pid ? `pid ${pid}` : "";
        card.summary.textContent = summary;
        setLabel(
          card.killButton,
          state === "down" ? "reset" : "cross",
          state === "down" ? "Restart" : "Kill",
        );
        setLabel(
          card.pauseButton,
          state === "paused" ? "play" : "hold",
          state === "paused" ? "Resume" : "Pause",
        );
        setLabel(card.partitionButton, cut ? "join" : "cut", cut ? "Reconnect" : "Cut off");
        card.pauseButton.disabled = state === "down";
      });
    }

    /* -- Playback -- */
    /**
     * @param {StagePayload} stage
     * @param {boolean} autoplay
     */
    function showRun(stage, autoplay) {
      player?.destroy();
      scene.replaceChildren();
      player = mountStage(scene, stage, { request, load });
      if (autoplay && isMotionAllowed()) player.play();
    }

    draw();
    attachWidget(element, classes, box);
    showRun(recorded, false);
    if (isInteractive) sendCommand({ act: "look" }); // The cluster may already be running.
    return {
      sendCommand,
      get nodes() {
        return nodes;
      },
      get stage() {
        return player;
      },
      destroy() {
        clearTimeout(timer);
        player?.destroy();
      },
    };
  }
  const widget = mountWhenLoaded(
    element,
    { name: "panel", classes, modules: [load("stage")] },
    build,
  );
  return {
    destroy: widget.destroy,
    get panel() {
      return widget.widget;
    },
  };
}

/** @type {(error: unknown) => Reply} */
const toErrorReply = (error) => ({ error: getErrorMessage(error) });
