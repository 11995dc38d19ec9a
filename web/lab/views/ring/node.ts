/*
 * A node of the ring: a circle with its name, and a label of a few lines beside it.
 *
 * The lines are a tag from the caption, the node's status, and some of its fields. All labels are
 * the same size, which is enough for any step of the run. All lengths are in pixels.
 */

import { chipsText } from "../../scene/chips.ts";
import type { Focus, NodeState } from "../../scene/types.ts";
import { classes, isPresent } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import {
  addMachineState,
  describeNode,
  getField,
  getTag,
  listDistinctStates,
  nodeButton,
  updateNodeButton,
} from "../nodes.ts";
import { attrs, circle, g, svg, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";

const LABEL_WIDTH = { min: 86, narrow: 100, wide: 150 };
const FONT_SIZE = 13;
const ROOM_PER_LINE = 17;
const LINE_HEIGHT = 16;
const MAX_NODES = { withStatus: 9, withFields: 12 }; // as in figure.py
const MAX_DEFAULT_FIELDS = 2;
const IDLE_STATUSES = ["undecided", "running"]; // These say nothing, and so aren't shown.

/** Returns the label, such as "T2", whose color a node has for as long as it has no value. */
export type Tint = (state: NodeState) => string | null;

interface NodeOptions {
  /** The box of the circle. */
  box: Box;
  label: Box;
  /** The names of the fields in the label. */
  fields: string[];
  getTint?: Tint;
}

/** Choose the fields to write beside each node, and return them with the size of a label. */
export function layOutLabels(context: Context, isWide: boolean) {
  const { run, ruler, timing } = context;
  const states = run.names.map((_, node) => listDistinctStates(run, node));
  const fields = chooseFields(context, states.flat());

  let widest = LABEL_WIDTH.min;
  for (const [node, names] of fields.entries())
    for (const state of states[node])
      for (const name of names)
        widest = Math.max(widest, ruler.width(describeField(state, name), FONT_SIZE));
  const width = Math.min(widest, isWide ? LABEL_WIDTH.wide : LABEL_WIDTH.narrow);

  let lineCount = Math.max(...fields.map((names) => names.length));
  if (run.nodeCount <= MAX_NODES.withStatus) {
    const hasStatus = states.flat().some(({ status }) => !IDLE_STATUSES.includes(status));
    const hasTags = timing.stops.some(({ focus }) => focus?.tags?.length);
    if (hasStatus) lineCount++;
    if (hasTags) lineCount++;
    lineCount = Math.max(lineCount, 2);
  }
  return { fields, size: { width, height: lineCount * ROOM_PER_LINE } };
}

function chooseFields(context: Context, states: NodeState[]) {
  const { run, fields } = context;
  // A node's color already says what it has voted for or decided.
  const hasColor = states.some(({ value }) => value !== null);
  return run.shown.map((shown, node) => {
    if (run.nodeCount > MAX_NODES.withFields) return [];
    const defaults = hasColor ? [] : shown.slice(0, MAX_DEFAULT_FIELDS);
    const chosen = addMachineState(context, node, fields?.[node] ?? defaults);
    return chosen.filter((name) => getField(run.nodes[node], name).length);
  });
}

function describeField(state: NodeState, name: string) {
  const value = chipsText(getField(state, name));
  return name === "current_term" ? `term ${value}` : `${name}: ${value}`;
}

export function createNode(context: Context, node: number, options: NodeOptions) {
  const { run, ruler, roles } = context;
  const { box, label, fields, getTint } = options;
  const radius = box.width / 2;
  const fontSize = ruler.width(run.names[node], 18, 650) < 1.5 * radius ? 18 : 12;
  const name = ruler.truncate(run.names[node], 2 * radius - 4, fontSize, 650);
  const words = svg("g.words");
  const el = g(
    nodeButton(node),
    attrs({ transform: translate(box.x, box.y) }),
    circle("hit", radius + 7),
    circle("body", radius),
    svg("text.name", attrs({ "font-size": fontSize, y: 0.35 * fontSize }), name),
    words,
  );

  function hasJustTimedOut(k: number, focus: Focus) {
    // A leader's timer only paces its heartbeats.
    if (!focus.nodes.includes(node) || run.states[k][node].status === "leader") return false;
    const recent = run.steps.slice(focus.since, k);
    return recent.some((step) => step.node === node && step.kind === "timeout");
  }

  /** Draw the lines of the label. If there are too many, the first ones are left out. */
  function drawLines(lines: string[], tag?: string) {
    const maxLines = label.height / ROOM_PER_LINE;
    const shown = lines.slice(Math.max(lines.length - maxLines, 0));
    const { x, y, anchor } = alignLines(box, label, shown.length, maxLines);
    return shown.map((line, row) =>
      svg(
        row === 0 && line === tag ? "text.tag" : "text",
        attrs({ x, "text-anchor": anchor, y: y + LINE_HEIGHT * row }),
        ruler.truncate(line, label.width + 4, FONT_SIZE),
      ),
    );
  }

  function showStep(k: number, focus: Focus) {
    const state = run.states[k][node];
    const tag = getTag(focus, node);
    const event = hasJustTimedOut(k, focus) ? "timed out" : null;
    const status = IDLE_STATUSES.includes(state.status) ? roles?.[node] : state.status;
    const values = fields.map((field) => describeField(state, field));
    words.replaceChildren(...drawLines([tag ?? event, status, ...values].filter(isPresent), tag));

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
  if (isAboveOrBelow) return { x: 0, y, anchor: "middle" };
  return { x: dx - (Math.sign(dx) * label.width) / 2, y, anchor: dx > 0 ? "start" : "end" };
}
