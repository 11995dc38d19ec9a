/* The stage's initial DOM. */

import { attrs, h, SUPPRESS_SHORTCUTS } from "../shared/dom.js";
import { icon } from "../shared/glyphs.js";
import { clamp } from "../shared/values.js";

/**
 * @param {string} action
 * @param {string} name
 * @param {string} text
 * @param {string} [title]
 */
const toolButton = (action, name, text, title) =>
  h("button", attrs({ "data-do": action, title }), icon(name), text);
/**
 * @param {string} action
 * @param {string} label
 * @param {string} key
 */
const stepButton = (action, label, key) =>
  h(
    "button.b",
    attrs({ "data-do": action, "aria-label": label, title: `${label} (${key})` }),
    icon(action),
  );

/**
 * Estimate the number of lines that the run's longest caption needs.
 *
 * @param {Pick<Stage, "run" | "ruler" | "width">} stage
 * @param {boolean} isNarrow
 */
export function countCaptionLines({ run, ruler, width }, isNarrow) {
  const longest = run.steps
    .map((event) => event.caption)
    .sort((a, b) => b.length - a.length)
    .slice(0, 8);
  const space = width - (isNarrow ? 34 : 102);
  const lines = longest.map((text) => Math.ceil((ruler.width(text, 15) * 1.06) / space));
  return clamp(Math.max(...lines, 1), 1, 4);
}

/**
 * Return a selector for the focused element, so that focus can be restored after a redraw.
 *
 * @param {Pick<Stage, "focused" | "box">} stage
 */
export function getFocusSelector({ focused: find, box }) {
  const focused = find();
  if (!focused || !box.contains(focused)) return null;
  const { dataset, classList } = focused;
  if (dataset.node) return `.node[data-node="${dataset.node}"]`;
  if (classList.contains("msg")) return `.msg[data-m="${dataset.m}"]`;
  return classList.contains("grip") ? ".grip" : null;
}

/** @param {Omit<Stage, "dom" | "box">} stage */
export function createTemplate(stage) {
  const header = createHeader(stage);
  const caption = createCaption();
  const playback = createPlayback(stage);
  const tools = createTools(stage);
  const overlays = h("div.cl-overlays");
  const label = { role: "group", "aria-label": "Source code", tabindex: 0 };
  const source = h("div.cl-code.cl-source", attrs(label));
  const side = h("div.cl-panels", stage.inspector.el, stage.events.el);
  const box = h(
    "section.cl-box",
    attrs({ tabindex: -1, ...SUPPRESS_SHORTCUTS }),
    header.el,
    stage.verdicts.el,
    h("div.cl-ring", stage.ring.el, stage.verdicts.outcomes),
    h("div.cl-side", side),
    source,
    overlays,
    caption.el,
    playback.el,
    stage.diagram.el,
    tools.legend,
    tools.el,
  );
  return { box, source, overlays, side, header, caption, playback, tools };
}

/** @param {Pick<Stage, "id" | "library">} stage */
function createHeader({ id, library }) {
  const select = h(
    "select",
    attrs({ id: `${id}run` }),
    library.map((entry, i) => h("option", attrs({ value: i }), entry.title)),
  );
  const picker = createPicker(select, "Run");
  const seeds = h("select", attrs({ id: `${id}seed` }));
  const title = h("span.cl-title");
  const meta = h("span.cl-meta");
  const about = h("p.cl-about");
  const strip = h("span.cl-strip");
  const undo = toolButton("undo", "undo", "Undo", "Undo your last change (Backspace or Ctrl+Z)");
  const branches = h(
    "span.cl-branches",
    attrs({ role: "group", "aria-label": "Branches of this run" }),
    icon("branch"),
    "Branch",
    strip,
    undo,
  );
  const seedPicker = createPicker(seeds, "Seed");
  const runPicker = library.length > 1 && picker;
  const el = h("div.cl-head", runPicker, title, meta, seedPicker, branches, about);
  return { el, select, title, meta, seeds, seedPicker, about, strip, undo, branches };
}
/**
 * @param {HTMLSelectElement} select
 * @param {string} name
 */
const createPicker = (select, name) =>
  h("span.cl-pick", h("label.vh", attrs({ for: select.id }), name), select, icon("down"));

function createCaption() {
  const step = h("span.k.num");
  const text = h("span.s");
  return { step, text, el: h("p.cl-caption", attrs({ "aria-live": "polite" }), step, text) };
}

/** @param {Pick<Stage, "request">} stage */
function createPlayback({ request }) {
  const play = h(
    "button.pp",
    attrs({ "data-do": "play", "aria-label": "Play", title: "Play or pause (space)" }),
    icon("play"),
  );
  const backward = [
    stepButton("start", "To start", "Home"),
    stepButton("back", "Step back", "left arrow"),
  ];
  const forward = [
    stepButton("fwd", "Step forward", "right arrow"),
    stepButton("end", "To end", "End"),
  ];
  const step = h("b");
  const total = h("span");
  const time = h("span.t");
  const rate = h("output.num");
  const speed = h(
    "input",
    attrs({
      type: "range",
      "aria-label": "Speed",
      min: -3,
      max: 3,
      step: 0.5,
      value: 0,
      ...SUPPRESS_SHORTCUTS,
    }),
  );
  const newSeed = toolButton("seed", "seed", "New seed");
  const el = h(
    "div.cl-play",
    attrs({ role: "group", "aria-label": "Playback" }),
    backward,
    play,
    forward,
    h("span.cl-count.num", step, total, time),
    h(
      "span.cl-more",
      h("label.cl-speed", h("span", "Speed"), speed, rate),
      request &&
        toolButton(
          "continue",
          "run",
          "Simulate from here",
          "Continue from here with a new seed, on a new branch",
        ),
      newSeed,
    ),
  );
  return { el, play, backward, forward, step, total, time, speed, rate, newSeed };
}

/** @param {Pick<Stage, "id" | "isLinkable" | "request" | "loadModule">} stage */
function createTools({ id, isLinkable, request, loadModule }) {
  const note = h("span.cl-note", attrs({ role: "status" }));
  const legend = h("div.cl-legend", attrs({ id: `${id}key`, hidden: true }));
  const legendButton = toolButton("key", "key", "Legend", "What the shapes and colors mean");
  legendButton.setAttribute("aria-expanded", false);
  legendButton.setAttribute("aria-controls", legend.id);
  legendButton.hidden = !loadModule;
  const share = h(
    "div.cl-share",
    attrs({ id: `${id}share`, role: "group", "aria-label": "Share" }),
  );
  const shareButton = toolButton("share", "link", "Share", "Link to, embed or download this run");
  shareButton.setAttribute("aria-expanded", false);
  shareButton.setAttribute("aria-controls", share.id);
  share.hidden = true;
  const file = h("input", attrs({ type: "file", accept: ".json,application/json", hidden: true }));
  const el = h(
    "div.cl-tools",
    legendButton,
    note,
    shareButton,
    toolButton("present", "full", "Present", "Full screen (F; press Escape to exit)"),
    toolButton("reset", "reset", "Reset", "Return to the original run"),
    share,
  );
  share.append(
    ...[
      isLinkable && toolButton("link", "link", "Copy link", "Copy a link to this run at this step"),
      isLinkable &&
        toolButton("embed", "frame", "Embed", "Copy HTML that embeds this run in your own page"),
      loadModule && toolButton("svg", "save", "SVG", "Download the picture"),
      toolButton("json", "save", "JSON", "Download the run"),
      request &&
        loadModule &&
        toolButton("open", "open", "Open", "Open a run that was downloaded as JSON"),
      file,
    ].filter((part) => part instanceof Element),
  );
  return { el, note, legend, legendButton, file };
}
