/*
 * Parameter sweep. Requests batches of simulations from Python and plots how often each outcome
 * occurs as the results arrive.
 */

import { attrs, h, SUPPRESS_SHORTCUTS, s } from "../shared/dom.js";
import { pluralize } from "../shared/text.js";
import { icon } from "../shared/glyphs.js";
import { getErrorMessage } from "../shared/values.js";
import { attachWidget } from "../shared/widget.js";

const TARGET_RUNS = 1000; // Runs per setting, and per request for more.
const INITIAL_BATCH_SIZE = 25;
const MAX_BATCH_SIZE = 250;
const BATCH_MS = 120; // The batch size adapts to take about this long.
const DEBOUNCE_MS = 200;

/** @param {number} share */
const formatPercent = (share) => `${Math.round(share * 10000) / 100}%`;
/** @param {number} n */
const formatNumber = (n) => n.toLocaleString("en-US");
/**
 * The SVG path and style of each outcome's icon.
 * @type {Record<string, string[]>}
 */
const ICONS = {
  0: ["M5 3V13M8 2V14M11 3V13", "coin"],
  1: ["M3 5H13M2 8H14M3 11H13", "coin"],
  split: ["M3.6 8A4.4 4.4 0 1 0 12.4 8A4.4 4.4 0 1 0 3.6 8M5 11 11 5", "verdict"],
  wait: ["", "open"],
};
/** @param {string} kind */
const renderIcon = (kind) =>
  s(
    `svg.sign-${ICONS[kind]?.[1] ?? "open"}`,
    attrs({
      viewBox: "0 0 16 16",
      width: 16,
      height: 16,
      "aria-hidden": "true",
      "data-slot": kind,
    }),
    s("circle", attrs({ cx: 8, cy: 8, r: 7 })),
    s("path", attrs({ d: ICONS[kind]?.[0] ?? "" })),
  );

/**
 * @param {HTMLElement} element
 * @param {SweepPayload} payload
 * @param {{ request?: SendRequest | null }} [options]
 */
export function mount(element, payload, { request = null } = {}) {
  const { settings } = payload;
  const recorded = new Map(
    payload.recorded.map((result) => [JSON.stringify(toValues(result.point)), result]),
  );
  const cache = new Map(recorded); // Results by parameter values.
  const abortController = new AbortController();
  let result = payload.recorded[0];
  /** @type {SweepResult | null} */
  let previous = null;
  /** @type {object | null} */
  let activeRequest = null;
  let targetRuns = TARGET_RUNS;
  let timer = 0;

  /* -- DOM -- */
  const sliders = settings.map((setting) => {
    const input = h(
      "input",
      attrs({
        type: "range",
        min: 0,
        max: setting.values.length - 1,
        step: 1,
        value: setting.at,
        "aria-label": setting.label,
        ...SUPPRESS_SHORTCUTS,
      }),
    );
    const output = h("b.num", attrs({ "aria-hidden": "true" }));
    return { ...setting, input, output, el: h("label", h("span", setting.label), output, input) };
  });
  const rows = result.rows.map(({ label, kind }) => {
    const bar = h("i.bar-fill", attrs({ "data-slot": kind }));
    const interval = h("i.interval");
    const previousMarker = h("i.previous");
    const share = h("b.num");
    const between = h("small.num");
    const track = h(
      "div.bar-track",
      attrs({ "aria-hidden": "true" }),
      bar,
      previousMarker,
      interval,
    );
    return {
      bar,
      interval,
      previousMarker,
      share,
      between,
      el: h(
        "li",
        renderIcon(kind),
        h("span.outcome-label", label),
        track,
        h("span.estimate", share, between),
      ),
    };
  });
  const scale = h(
    "div.scale.num",
    attrs({ "aria-hidden": "true" }),
    ["0%", "25%", "50%", "75%", "100%"].map((text) => h("span", text)),
  );
  const count = h("span.cl-meta.num");
  const caption = h("p.cl-caption");
  const note = h("span.cl-note");
  const announcer = h("span.vh", attrs({ role: "status" }));
  const previousMarker = h("span.key", h("i.previous"), h("span"));
  const runButton = h("button.go", attrs({ type: "button" }));
  const box = h(
    "section.cl-chart",
    attrs({ "aria-label": payload.title }),
    h("header.cl-head", h("span.cl-title", payload.title), count),
    h(
      "div.settings",
      attrs({ role: "group", "aria-label": "Settings" }),
      sliders.map((slider) => slider.el),
    ),
    h(
      "ul.bars",
      attrs({ "aria-label": "Outcomes" }),
      rows.map((row) => row.el),
    ),
    scale,
    caption,
    h("footer.cl-tools", runButton, note, previousMarker),
    announcer,
  );

  /* -- Rendering -- */
  function draw() {
    const { rows: shares, runs } = result;
    shares.forEach(({ share, low, high, text, between }, i) => {
      const row = rows[i];
      row.bar.style.width = formatPercent(share);
      row.interval.style.left = formatPercent(low);
      row.interval.style.width = formatPercent(high - low);
      row.share.textContent = runs ? text : "–";
      row.between.textContent = runs ? between : "";
      row.previousMarker.hidden = !previous;
      if (previous) row.previousMarker.style.left = formatPercent(previous.rows[i].share);
    });
    previousMarker.hidden = !previous;
    if (previous) previousMarker.lastChild.textContent = `before: ${previous.name}`;
    count.textContent = activeRequest
      ? `${formatNumber(runs)} of ${formatNumber(targetRuns)} votes`
      : pluralize(runs, "vote");
    caption.textContent = result.caption;
    box.classList.toggle("running", activeRequest !== null);
    const remaining = targetRuns > result.runs ? targetRuns - result.runs : TARGET_RUNS;
    runButton.replaceChildren(
      icon(activeRequest ? "stop" : "play"),
      activeRequest ? "Stop" : pluralize(remaining, "more vote"),
    );
  }
  /** @param {string} text */
  const setStatus = (text) => {
    note.textContent = text;
  };

  /* -- Requests -- */
  /** @param {SweepResult["point"]} point */
  function toValues(point) {
    return settings.map(({ name }) => point[name]);
  }
  const readSliders = () =>
    Object.fromEntries(sliders.map(({ name, values, input }) => [name, values[+input.value]]));
  /** @param {SweepResult["point"]} point */
  const createEmptyResult = (point) => ({
    point,
    counts: {},
    runs: 0,
    name: "",
    caption: "",
    rows: result.rows.map((row) => ({ ...row, share: 0, low: 0, high: 1 })),
  });
  // Let the pending batch finish: it is short, and aborting it would restart Python.
  function stop() {
    activeRequest = null;
    clearTimeout(timer);
  }

  async function runBatches() {
    stop();
    if (!request) {
      setStatus(
        "No more results are recorded. Open the chapter in a notebook to simulate more votes.",
      );
      return draw();
    }
    const token = (activeRequest = {});
    setStatus("");
    draw();
    /** @param {string} text */
    const progress = (text) => {
      if (activeRequest === token) setStatus(`${text} to simulate the votes`);
    };
    let seeds = INITIAL_BATCH_SIZE;
    try {
      while (result.runs < targetRuns && activeRequest === token) {
        const startTime = performance.now();
        seeds = Math.min(seeds, targetRuns - result.runs);
        const reply = await request(
          {
            type: "sweep",
            experiment: payload.experiment,
            point: result.point,
            counts: result.counts,
            seeds,
          },
          { signal: abortController.signal, progress },
        );
        if (activeRequest !== token) return;
        setStatus("");
        if (!reply?.sweep) throw new Error(reply?.error ?? "Python did not reply.");
        const elapsed = Math.max(performance.now() - startTime, 1);
        result = reply.sweep;
        cache.set(JSON.stringify(toValues(result.point)), result);
        seeds = Math.max(
          1,
          Math.min(MAX_BATCH_SIZE, Math.round(seeds * Math.min(BATCH_MS / elapsed, 3))),
        );
        draw();
      }
      announcer.textContent = result.caption;
    } catch (error) {
      if (activeRequest === token) setStatus(getErrorMessage(error));
    }
    if (activeRequest === token) {
      activeRequest = null;
      draw();
    }
  }

  function applySettings() {
    const point = readSliders();
    const key = JSON.stringify(toValues(point));
    const cached = cache.get(key);
    for (const { input, output, texts } of sliders) {
      output.textContent = texts[+input.value];
      input.setAttribute("aria-valuetext", texts[+input.value]);
    }
    if (key === JSON.stringify(toValues(result.point))) return;
    if (!cached && !request) {
      stop();
      setStatus(
        `Only “${settings[0].label}” has recorded results. Open the chapter in a notebook to change the rest.`,
      );
      return;
    }
    stop();
    if (result.runs) previous = result;
    result = cached ?? createEmptyResult(point);
    targetRuns = Math.max(TARGET_RUNS, result.runs);
    setStatus("");
    if (cached) announcer.textContent = result.caption;
    else timer = setTimeout(runBatches, DEBOUNCE_MS);
    draw();
  }

  runButton.addEventListener("click", () => {
    if (activeRequest) {
      stop();
      return draw();
    }
    if (result.runs >= targetRuns) targetRuns = result.runs + TARGET_RUNS;
    runBatches();
  });
  for (const { input } of sliders) input.addEventListener("input", applySettings);

  /* -- Mounting -- */
  const fallback = [...element.childNodes];
  const first = cache.get(JSON.stringify(toValues(readSliders())));
  result = first ?? result;
  applySettings();
  draw();
  attachWidget(element, ["cl-stage", "cl-sweep"], box);
  function destroy() {
    stop();
    abortController.abort();
    element.classList.remove("cl-stage");
    element.replaceChildren(...fallback);
  }
  return {
    destroy,
    stop,
    get result() {
      return result;
    },
    get running() {
      return activeRequest !== null;
    },
  };
}
