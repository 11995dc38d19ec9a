/* Draws what is true of several nodes at once: a majority, or a violation. Python finds both. */

import type { Run } from "../../scene/run.ts";
import type { Focus, Majority } from "../../scene/types.ts";
import { clamp, round } from "../../shared/values.ts";
import { enclose, square, type Box } from "../boxes.ts";
import { curveToPath, pointAt, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";

export const LABEL_ROW_HEIGHT = 34;
const HULL_PADDING = 9;
const FONT_SIZE = 13;

/** A violation has a `sign`. */
type Outline = Omit<Majority, "step"> & { sign?: string };

/** Return whether a picture needs room under its nodes for the labels of outlines. */
export const hasLabels = ({ run, show, fixed }: Context) =>
  !!(run.majorities || run.violations.length || show?.length || fixed);

/** Return the majorities that matter after step k, and the first violation. */
function listOutlines({ run, show = [] }: Context, k: number, focus: Focus): Outline[] {
  const past = run.majorities?.filter(({ step }) => step <= k) ?? [];
  // A value stays chosen. Only the latest matters, unless the run ends in a conflict.
  const byValue = new Map(past.flatMap((m) => (m.value === undefined ? [] : [[m.value, m]])));
  const chosen = [...byValue.values()].slice(run.conflicts.length ? -2 : -1);
  const violations = run.violations.filter(({ violated }) => violated <= k);
  const violation = violations.find(({ name }) => show.includes(name)) ?? violations[0];
  if (violation) {
    const { between: nodes, headline: text, sign, index } = violation;
    const kept = nodes.length ? chosen.map((majority) => ({ ...majority, text: "" })) : chosen;
    return [...kept, { nodes, text, sign, index }];
  }
  // An election or a commit is shown only when it is news about a node in focus.
  const isInFocus = (node: number) => !focus.nodes.length || focus.nodes.includes(node);
  const news = past.filter(({ step }) => step > focus.since && isInFocus(run.steps[step - 1].node));
  const latest = news.findLast(({ step, index }) => step === k || !index) ?? news.at(-1);
  return chosen.length || !latest ? chosen : [latest];
}

/** Return the drawings that go behind and in front of the nodes, and the boxes that pills must avoid. */
export function drawOutlines(context: Context, board: Board, k: number, focus: Focus) {
  const [behind, inFront, boxes]: [Element[], Element[], Box[]] = [[], [], []];
  const outlines = listOutlines(context, k, focus).map((outline) => {
    const { nodes, index } = outline;
    const members = nodes.map(
      (i) => (index && board.table?.getCell(i, index, k)) || board.boxes[i],
    );
    return { ...outline, members, area: members.length ? enclose(members) : undefined };
  });
  // Labels share the row under the nodes, in the order of their outlines.
  const labeled = outlines
    .filter(({ text }) => text)
    .sort((a, b) => (a.area?.x ?? 0) - (b.area?.x ?? 0));
  const share = (board.width - 4) / labeled.length;

  for (const outline of outlines) {
    const { nodes, members, area, sign, text } = outline;
    const style = getStyle(context.run, outline);
    const stem = area ? area.x + area.width / 2 + 3 : board.width / 2;
    if (area && board.table)
      inFront.push(g(style, drawBrackets(nodes, members, stem, board.labelY)));
    else if (area && !sign) behind.push(g(style, drawHull(members, board, !!text)));
    else if (sign && area) {
      const curve = board.getRoute(nodes[0], nodes[1]);
      const middle = pointAt(curve, 0.5);
      const rings = members.map((member) => grow(member, 4, board.radius + 4, "edge filled"));
      behind.push(g(style, path("edge", curveToPath(curve)), rings));
      inFront.push(g(attrs({ transform: translate(middle.x, middle.y) }), signDisc(sign, 15)));
      boxes.push(square(middle, 32));
    }
    if (!text) continue;
    const { el, width, height } = drawLabel(context, outline, share - 4);
    const left = 2 + share * labeled.indexOf(outline);
    const ideal = board.table ? stem : (area?.x ?? stem);
    const x = clamp(ideal, left + width / 2 + 2, left + share - width / 2 - 2);
    const y = Math.min(board.labelY, board.height - height / 2 - 2);
    boxes.push({ x, y, width, height });
    inFront.push(g(style, attrs({ transform: translate(x, y) }), el));
  }
  // The shading stays clear of the nodes that aren't in any majority.
  const outsiders = board.boxes.filter((_, i) => outlines.every(({ nodes }) => !nodes.includes(i)));
  const gaps = behind.length ? outsiders.map((box) => grow(box, 6, board.radius + 6, "gap")) : [];
  return { behind: [...behind, ...gaps], inFront, boxes };
}

const getStyle = (run: Run, { nodes, value, sign }: Outline) =>
  attrs({
    class: sign ? "outline violation" : "outline majority",
    "data-slot": value === undefined ? null : run.slot(value),
    "data-nodes": nodes.join(" "),
  });

/** Draw a label centered on the origin. It wraps if it must. */
function drawLabel({ ruler }: Context, { text, sign }: Outline, maxWidth: number) {
  const indent = sign ? 30 : 9;
  const measure = (line: string) => ruler.width(line, FONT_SIZE, 650) + indent + 9;
  const lines = [""];
  for (const word of text.split(" "))
    if (measure(`${lines.at(-1)} ${word}`) > maxWidth && lines.length < 2) lines.push(word);
    else lines[lines.length - 1] = `${lines.at(-1)} ${word}`.trim();
  const shown = lines.map((line) => ruler.truncate(line, maxWidth - indent - 9, FONT_SIZE, 650));
  const [width, height] = [Math.max(...shown.map(measure)), 10 + 17 * shown.length];
  const el = s(
    "g.label",
    attrs({ transform: translate(-width / 2, -height / 2) }),
    s("rect", attrs({ width, height, rx: 13.5 })),
    sign && g(attrs({ transform: translate(17, height / 2) }), signDisc(sign, 10)),
    shown.map((line, row) => s("text", attrs({ x: indent, y: 18 + 17 * row }), line)),
  );
  return { el, width, height };
}

const grow = ({ x, y, width, height }: Box, by: number, rx: number, className = "") =>
  s(
    "rect",
    attrs({ class: className, x: x - width / 2 - by, y: y - height / 2 - by, rx }),
    attrs({ width: width + 2 * by, height: height + 2 * by }),
  );

/** Shade the smallest convex area around a majority, and perhaps ring each member. */
function drawHull(members: Box[], { radius }: Board, hasRings: boolean) {
  const corners = members.flatMap(({ x, y, width, height }) =>
    [-1, 1].flatMap((i) =>
      [-1, 1].map((j) => ({ x: x + i * (width / 2 - radius), y: y + j * (height / 2 - radius) })),
    ),
  );
  const hull = findConvexHull(corners).map(({ x, y }) => `${round(x)} ${round(y)}`);
  return [
    path("hull", `M${hull.join("L")}Z`, { "stroke-width": 2 * (radius + HULL_PADDING) }),
    hasRings && members.map((member) => grow(member, 2, radius + 2, "edge filled")),
  ];
}

/** Return the corners of the convex hull of some points, by Andrew's monotone chain. */
function findConvexHull(points: Point[]) {
  const turn = (a: Point, b: Point, c: Point) =>
    (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
  const sorted = points.toSorted((a, b) => a.x - b.x || a.y - b.y);
  return [sorted, sorted.toReversed()].flatMap((side) => {
    const chain: Point[] = [];
    for (const point of side) {
      while (chain.length > 1 && turn(chain.at(-2)!, chain.at(-1)!, point) <= 0) chain.pop();
      chain.push(point);
    }
    return chain;
  });
}

/** Outline each group of adjacent rows, and join them with a line down to the label. */
function drawBrackets(nodes: number[], members: Box[], x: number, labelY: number) {
  const groups: Box[][] = [];
  for (const [i, box] of members.entries())
    if (nodes[i - 1] === nodes[i] - 1) groups.at(-1)!.push(box);
    else groups.push([box]);
  const outlines = groups.map((group) => grow(enclose(group), 3, 9, "edge"));
  return [outlines, path("edge", `M${x} ${members[0].y}V${labelY}`)];
}
