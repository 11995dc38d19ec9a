/*
 * Draws the labels of messages and the notes of steps, where sweep.ts has put them. A label has a
 * dot where each of its own arrows enters and leaves it. All lengths are in pixels.
 */

import type { Run } from "../../scene/run.ts";
import { bisect } from "../../scene/timeline.ts";
import type { Focus } from "../../scene/types.ts";
import type { Box } from "../boxes.ts";
import { getDistance, mixPoints, type Point } from "../curves.ts";
import { attrs, circle, g, path, svg, translate } from "../svg.ts";
import type { Label, Layout } from "./coordinates.ts";
import type { Item } from "./item.ts";
import { drawLines } from "./lines.ts";
import { measureMark } from "./marks.ts";
import type { Stroke } from "./placement.ts";

const CORNER_RADIUS = 7;

export const listLabels = (run: Run, layout: Layout) =>
  layout.labels.map((label): Item => {
    const { box, messages } = label;
    return {
      first: bisect(layout.xs, box.x - box.width / 2),
      last: bisect(layout.xs, box.x + box.width / 2),
      layer: "labels",
      label,
      draw: () => (messages.length ? drawLabel(layout, label) : drawNote(run, layout, label)),
    };
  });

/** Return whether a label is shown after step k. An author's focus leaves only what it is about. */
export function isShown({ step, node, messages }: Label, k: number, focus?: Focus) {
  if (step > k || !focus) return step <= k;
  if (!messages.length) return focus.nodes.includes(node);
  return messages.some(({ id }) => focus.messages.includes(id));
}

export function drawLabel({ arrows }: Layout, { text, box, messages }: Label) {
  const { x, y, width, height } = box;
  const chords = messages.map((message) => findEdgePoints(arrows.get(message)!, box));
  const toPoint = (dot: Point) => `${dot.x - x} ${dot.y - y}`;
  return g(
    attrs({ class: "message-label", transform: translate(x, y) }),
    attrs({ "data-m": messages[0].id, "data-slot": messages[0].slot }),
    svg("rect", attrs({ x: -width / 2, y: -height / 2, width, height, rx: CORNER_RADIUS })),
    path("own-arrow", chords.map((chord) => `M${chord.map(toPoint).join("L")}`).join("")),
    chords.flat().map((dot) => circle("anchor", 2.25, { transform: `translate(${toPoint(dot)})` })),
    drawLines(text.lines),
  );
}

function drawNote(run: Run, { xs, toY }: Layout, { text, box, step, node }: Label) {
  const { x, y, width, height } = box;
  const mark = { x: xs[step] - x, y: toY(node) - y };
  // A note that is off to one side of its mark has a leader line from its corner.
  const isAside = step > 0 && Math.abs(mark.x) > width / 3;
  const corner = { x: Math.sign(mark.x) * (width / 2 - 8), y: (Math.sign(mark.y) * height) / 2 };
  const tip = mixPoints(
    mark,
    corner,
    (step && measureMark(run, step) + 2) / getDistance(mark, corner),
  );
  return g(
    attrs({ class: "step-note", transform: translate(x, y), "data-step": step }),
    isAside && path("leader", `M${corner.x} ${corner.y}L${tip.x} ${tip.y}`),
    drawLines(text.lines),
  );
}

/** Return the points at which a stroke enters and leaves a box. */
function findEdgePoints({ start, end }: Stroke, { x, y, width, height }: Box) {
  // The fractions of the stroke between which it is within the box's sides, and then its top and bottom.
  const spans = [
    [x - width / 2, x + width / 2].map((edge) => (edge - start.x) / (end.x - start.x)),
    [y - height / 2, y + height / 2].map((edge) => (edge - start.y) / (end.y - start.y)),
  ];
  const entry = Math.max(...spans.map((span) => Math.min(...span)));
  const exit = Math.min(...spans.map((span) => Math.max(...span)));
  return [entry, exit].map((fraction) => mixPoints(start, end, fraction));
}
