/* Draws what is true of several nodes at once: a majority, or a violation. Python finds both. */

import { getOutcome, isStopped, type Run } from "../../scene/run.ts";
import type { Focus, Majority } from "../../scene/types.ts";
import { clip } from "../../shared/text.ts";
import { clamp, round } from "../../shared/values.ts";
import { coveredArea, enclose, square, type Box } from "../boxes.ts";
import { curveToPath, mix, pointAt, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";

export const LABEL_ROW_HEIGHT = 28;
const HULL_PADDING = 9;
const PILL_ROOM = 110; // across a route
const MIN_SHARE = 220; // of the row, for a majority's label to have its count
const FONT_SIZE = 13;
const FRACTIONS = Array.from({ length: 9 }, (_, i) => (i + 1) / 10);

/** A violation has a `sign`. */
type Outline = Omit<Majority, "step"> & { sign?: string };

/** Return the violations to draw. A run that ends without a decision is "stuck" only where Termination is on display. */
function listViolations({ run, show, isDetailed }: Context) {
  if (!show || isDetailed || show.includes("Termination")) return run.violations;
  return run.violations.filter(({ name }) => name !== "Termination");
}

/** Return the room that a picture needs under its nodes for the labels of outlines. */
export const measureLabelRow = ({ run, show, isFixed }: Context) =>
  run.majorities || run.violations.length || show?.length || isFixed ? LABEL_ROW_HEIGHT : 0;

/** Return the majorities that matter after step k, and the first violation. */
function listOutlines(context: Context, k: number, focus: Focus): Outline[] {
  const { run, show = [] } = context;
  const past = run.majorities?.filter(({ step }) => step <= k) ?? [];
  // A value stays chosen. Only the latest matters, unless the run ends in a conflict.
  const byValue = new Map(past.flatMap((m) => (m.value === undefined ? [] : [[m.value, m]])));
  const chosen = [...byValue.values()].slice(run.conflicts.length ? -2 : -1);
  const violations = listViolations(context).filter(({ violated }) => violated <= k);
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
    // Its label goes to `home` if nothing is in the way, and else to the row of labels.
    let home = board.center;
    if (area && board.table) {
      home = { x: area.x + area.width / 2 + 3, y: board.labelY };
      behind.push(g(style, drawBrackets(nodes, members, home.x, home.y)));
    } else if (area && sign) {
      const curve = getCenterLine(board, nodes[0], nodes[1]);
      const rings = members.map((member) => grow(member, 0, board.radius, "ring"));
      behind.push(g(style, path("edge", curveToPath(curve)), rings));
      home = pointAt(curve, 0.5);
    } else if (area) {
      behind.push(g(style, drawShade(members, board)));
      const lowest = enclose(
        members.filter(({ y, height }) => y + height > area.y + area.height / 2),
      );
      home = { x: lowest.x, y: area.y + area.height / 2 + 24 };
    }
    if (!text) continue;
    const words = share < MIN_SHARE && !sign ? text.replace(/:[^:]*$/, "") : text;
    const { el, width, height } = drawLabel(
      context,
      { ...outline, text: words },
      share - 8,
      board.labelZoom,
    );
    const left = 2 + share * labeled.indexOf(outline);
    const fit = ({ x, y }: Point): Box => ({
      x: clamp(x, left + width / 2 + 4, left + share - width / 2 - 4),
      y: Math.min(y, board.height - height / 2 - 2),
      width,
      height,
    });
    const routes = sampleRoutes(context.run, board, focus, sign ? undefined : nodes);
    const isHome = home && !coveredArea(fit(home), [...board.obstacles, ...routes], sign ? 8 : 2);
    const rowX = board.center?.x ?? home?.x ?? board.width / 2;
    const box = fit(home && isHome ? home : { x: rowX, y: board.labelY });
    boxes.push(box);
    inFront.push(g(style, attrs({ transform: translate(box.x, box.y) }), el));
    if (sign && area && home && !isHome && !board.table) {
      inFront.push(g(attrs({ transform: translate(home.x, home.y) }), signDisc(sign, 15)));
      boxes.push(square(home, 32));
    }
  }
  // The shading stays clear of the nodes that aren't in any majority.
  const outsiders = board.boxes.filter((_, i) => outlines.every(({ nodes }) => !nodes.includes(i)));
  const gaps =
    behind.length && !board.table
      ? outsiders.map((box) => grow(box, 6, board.radius + 6, "gap"))
      : [];
  return { behind: [...behind, ...gaps], inFront, boxes };
}

/** Return the curve halfway between the two directions of a link. */
function getCenterLine({ getRoute }: Board, a: number, b: number) {
  const [x0, y0, x1, y1, x2, y2] = getRoute(b, a);
  return getRoute(a, b).map((value, i) => mix(value, [x2, y2, x1, y1, x0, y0][i], 0.5));
}

/** Return boxes along the routes in focus, or only those between some nodes or that one of them stops. */
const sampleRoutes = (run: Run, board: Board, focus: Focus, nodes?: number[]) =>
  focus.messages
    .map((id) => run.messages[id])
    .filter(({ from, to }) => from !== to)
    .filter(
      (m) =>
        !nodes ||
        (nodes.includes(m.to) && (nodes.includes(m.from) || isStopped(getOutcome(run, m)))),
    )
    .flatMap(({ from, to }) =>
      FRACTIONS.map((f) => ({
        ...pointAt(board.getRoute(from, to), f),
        width: PILL_ROOM,
        height: 1,
      })),
    );

const getStyle = (run: Run, { nodes, value, sign }: Outline) =>
  attrs({
    class: sign ? "outline violation" : "outline majority",
    "data-slot": value === undefined ? null : run.slot(value),
    "data-nodes": nodes.join(" "),
  });

/** Draw a label centered on the origin. It wraps if it must. */
function drawLabel({ ruler }: Context, { text, sign }: Outline, room: number, zoom = 1) {
  const maxWidth = room / zoom;
  const indent = sign ? 30 : 9;
  const measure = (line: string) => ruler.width(line, FONT_SIZE, 650) + indent + 9;
  const lines = [""];
  for (const word of clip(text).split(" "))
    if (measure(`${lines.at(-1)} ${word}`) > maxWidth && lines.length < 2) lines.push(word);
    else lines[lines.length - 1] = `${lines.at(-1)} ${word}`.trim();
  const shown = lines.map((line) => ruler.truncate(line, maxWidth - indent - 9, FONT_SIZE, 650));
  const [width, height] = [Math.max(...shown.map(measure)), 10 + 17 * shown.length];
  const el = s(
    "g.label",
    attrs({ transform: `scale(${zoom})${translate(-width / 2, -height / 2)}` }),
    s("rect", attrs({ width, height, rx: 13.5 })),
    sign && g(attrs({ transform: translate(17, height / 2) }), signDisc(sign, 10)),
    shown.map((line, row) => s("text", attrs({ x: indent, y: 18 + 17 * row }), line)),
  );
  return { el, width: zoom * width, height: zoom * height };
}

const grow = ({ x, y, width, height }: Box, by: number, rx: number, className = "") =>
  s(
    "rect",
    attrs({ class: className, x: x - width / 2 - by, y: y - height / 2 - by, rx }),
    attrs({ width: width + 2 * by, height: height + 2 * by }),
  );

/** Shade a majority as a whole or, if other nodes are between its members, pair by pair. */
function drawShade(members: Box[], { boxes, radius }: Board) {
  const outsiders = boxes.filter((box) => !members.includes(box));
  const pairs = members.flatMap((a, i) => members.slice(i).map((b) => [a, b]));
  const clear = pairs.filter(([a, b]) =>
    FRACTIONS.every(
      (f) => !coveredArea(square({ x: mix(a.x, b.x, f), y: mix(a.y, b.y, f) }), outsiders, radius),
    ),
  );
  const hulls = (clear.length < pairs.length ? clear : [members]).map((group) => {
    const corners = group.flatMap(({ x, y, width, height }) =>
      [-1, 1].flatMap((i) =>
        [-1, 1].map((j) => ({ x: x + i * (width / 2 - radius), y: y + j * (height / 2 - radius) })),
      ),
    );
    const hull = findConvexHull(corners).map(({ x, y }) => `${round(x)} ${round(y)}`);
    return `M${hull.join("L")}Z`;
  });
  return path("hull", hulls.join(""), { "stroke-width": 2 * (radius + HULL_PADDING) });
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
