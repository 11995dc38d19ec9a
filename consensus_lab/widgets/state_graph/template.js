/* Initial DOM of the state graph. */

import { attrs, h, SUPPRESS_SHORTCUTS, s } from "../shared/dom.js";
import { icon } from "../shared/glyphs.js";
import { renderDots, renderPivots } from "./dots.js";
import { formatNumber } from "./graph.js";

/**
 * @param {GraphPayload} payload
 * @param {Graph} graph
 */
export function createTemplate(payload, graph) {
  const { kinds } = payload;
  const { slots, twoWay, kindOf } = graph;
  /** @param {Element} content */
  const wrapInSvg = (content) =>
    s(
      "svg",
      attrs({ viewBox: "0 0 18 18", width: 18, height: 18, "aria-hidden": "true" }),
      content,
    );
  /** @param {GraphKind} kind */
  const renderKindSwatch = (kind) => wrapInSvg(renderDots(kind, slots, [[9, 9]], 6.5));
  /** @param {number} point */
  const renderSwatch = (point) =>
    twoWay.has(point) ? wrapInSvg(renderPivots([[9, 9]], 6.5)) : renderKindSwatch(kindOf(point));
  const legend = h(
    "ul.legend",
    attrs({ "aria-label": "What the dots mean" }),
    kinds.map((kind) =>
      h("li", renderKindSwatch(kind), kind.label, h("b.num", formatNumber(kind.count))),
    ),
    twoWay.size
      ? h(
          "li",
          wrapInSvg(renderPivots([[9, 9]], 6.5)),
          "one step from either outcome",
          h("b.num", formatNumber(twoWay.size)),
        )
      : null,
  );
  const drawing = s("g");
  const highlights = s("g");
  const svg = s("svg", attrs({ "aria-hidden": "true" }), drawing, highlights);
  const plot = h(
    "div.plot",
    attrs({
      tabindex: 0,
      role: "application",
      ...SUPPRESS_SHORTCUTS,
      "aria-label": `State graph. ${payload.caption} Down follows an event, up goes back, left and right move within a layer, and Enter shows the run.`,
    }),
    svg,
  );
  const description = h("p.where");
  const outlook = h("p.outlook");
  const next = h("div.next");
  const announcer = h("span.vh", attrs({ role: "status" }));
  const replayButton = h(
    "button.go",
    attrs({ type: "button" }),
    icon("play"),
    "Show how to get here",
  );
  const expandButton = h("button.all", attrs({ type: "button", hidden: !graph.isCollapsible }));
  const closeButton = h("button.close-run", attrs({ type: "button" }), "Close the run");
  const note = h("span.cl-note");
  const scene = h("div.scene");
  const box = h(
    "section.cl-map",
    attrs({ "aria-label": `State graph: ${payload.title}` }),
    h(
      "header.cl-head",
      h("span.cl-title", payload.title),
      h(
        "span.cl-meta.num",
        `${formatNumber(kinds.reduce((sum, { count }) => sum + count, 0))} configurations`,
      ),
    ),
    legend,
    h("div.panes", plot, scene),
    h("div.readout", description, outlook, next),
    h("footer.cl-tools", replayButton, closeButton, expandButton, note),
    announcer,
  );

  return {
    box,
    plot,
    svg,
    drawing,
    highlights,
    description,
    outlook,
    next,
    announcer,
    replayButton,
    closeButton,
    expandButton,
    note,
    scene,
    renderSwatch,
  };
}
