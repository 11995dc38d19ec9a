/*
 * A node of the ring: a circle with its name, and a label of a few lines beside it.
 *
 * labels.ts decides what the label says. All lengths are in pixels.
 */

import type { Focus, NodeState } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { describeNode, formatId, getTag, nodeButton, updateNodeButton } from "../nodes.ts";
import { attrs, circle, g, svg, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { describeField, FONT_SIZE, ROOM_PER_LINE, type Labels, type Line } from "./labels.ts";

const LINE_HEIGHT = 16;

/** Returns the label, such as "T2", whose color a node has for as long as it has no value. */
export type Tint = (state: NodeState) => string | null;

interface NodeOptions {
  /** The box of the circle. */
  box: Box;
  label: Box;
  labels: Labels;
  /** Whether lines between other nodes may pass under its label, which is above or below it. */
  isCrowded: boolean;
  getTint?: Tint;
}

export function createNode(context: Context, node: number, options: NodeOptions) {
  const { run, ruler } = context;
  const { box, label, labels, isCrowded, getTint } = options;
  const radius = box.width / 2;
  const id = formatId(run, node);
  const largeSize = id && radius < 21 ? 15 : 18;
  const name = labels.names[node];
  const fontSize = ruler.width(name, largeSize, 650) < 1.5 * radius ? largeSize : 12;
  const words = svg("g.words");
  const el = g(
    nodeButton(node),
    attrs({ transform: translate(box.x, box.y) }),
    circle("hit", radius + 7),
    circle("body", radius),
    svg("text.name", attrs({ "font-size": fontSize, y: id ? -1 : 0.35 * fontSize }), name),
    id ? svg("text.node-id", attrs({ y: radius < 21 ? 11 : 13 }), id) : null,
    words,
  );

  function hasJustTimedOut(k: number, focus: Focus) {
    // A leader's timer only paces its heartbeats.
    if (!focus.nodes.includes(node) || run.states[k][node].status === "leader") return false;
    const recent = run.steps.slice(focus.since, k);
    return recent.some((step) => step.node === node && step.kind === "timeout");
  }

  function drawLines(lines: Line[]) {
    const { x, y, anchor } = alignLines(box, label, lines.length, label.height / ROOM_PER_LINE);
    const backdrops = lines.map(({ text }, row) => {
      const width = ruler.width(text, FONT_SIZE) + 6;
      const top = y + LINE_HEIGHT * (row - 0.75);
      return svg("rect", attrs({ x: x - width / 2, y: top, width, height: LINE_HEIGHT }));
    });
    const texts = lines.map(({ text, kind }, row) =>
      svg("text", attrs({ class: kind, x, "text-anchor": anchor, y: y + LINE_HEIGHT * row }), text),
    );
    return isCrowded ? [...backdrops, ...texts] : texts;
  }

  function showStep(k: number, focus: Focus) {
    const state = run.states[k][node];
    const tag = getTag(focus, node);
    const event = hasJustTimedOut(k, focus) ? { text: "timed out" } : undefined;
    const values = labels.fields[node].getNames(k).map((field) => describeField(state, field));
    words.replaceChildren(
      ...drawLines(labels.getLines(node, k, tag ? { text: tag, kind: "tag" } : event)),
    );

    const tint = getTint?.(state);
    updateAttributes(el, {
      class: classes(
        "node",
        focus.nodes.includes(node) && "focus",
        state.status === "leader" && "leader",
        tint && "tinted",
      ),
      "data-state": state.state,
      "data-slot": run.slot(state.value ?? tint),
      "aria-label": describeNode(run.names[node], state, values),
    });
  }

  return { el, showStep, draw: (frame: Frame) => updateNodeButton(el, node, frame) };
}

/** Return where the first line goes, relative to the node, so that the lines stay next to it. */
function alignLines(node: Box, label: Box, lineCount: number, maxLines: number) {
  const dx = label.x - node.x;
  const dy = label.y - node.y;
  const halfLine = LINE_HEIGHT / 2;
  const centered = dy - halfLine * (lineCount - 1);
  // A label above or below its node may have fewer lines than it has room for. Shift them toward
  // the node, by half a line for each missing one. The 4.5 is from a line's middle to its baseline.
  const y = centered - Math.sign(dy) * halfLine * (maxLines - lineCount) + 4.5;
  const isAboveOrBelow = dy !== 0;
  if (isAboveOrBelow) return { x: dx, y, anchor: "middle" };
  return { x: dx - (Math.sign(dx) * label.width) / 2, y, anchor: dx > 0 ? "start" : "end" };
}
