/* Draws what is true of several nodes at once: a majority, or a violation. Python finds both. */

import type { Run } from "../../scene/run.ts";
import type { Focus, Majority } from "../../scene/types.ts";
import { clamp, round } from "../../shared/values.ts";
import { coveredArea, enclose, square, type Box } from "../boxes.ts";
import { curveToPath, pointAt, type Point } from "../curves.ts";
import { signDisc } from "../glyphs.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import type { Board } from "./board.ts";

const HULL_PADDING = 9;
const MAX_VALUES = 2; // the latest ones that were chosen
const FONT_SIZE = 13;
const SEARCH_STEP = 8; // pixels between the places that a label tries

/** A violation has a `sign`. */
type Outline = Omit<Majority, "step"> & { sign?: string };

/** Return the first violation by step k, or else the majorities that matter. */
function listOutlines({ run, show = [] }: Context, k: number, { since }: Focus): Outline[] {
  const violations = run.violations.filter(({ violated }) => violated <= k);
  const violation = violations.find(({ name }) => show.includes(name)) ?? violations[0];
  if (violation) {
    const { between: nodes, headline: text, sign, index } = violation;
    return [{ nodes, text, sign, index }];
  }
  // A value stays chosen, but an election or a commit is shown only when it is news.
  const past = run.majorities?.filter(({ step }) => step <= k) ?? [];
  const latest = past.at(-1);
  if (latest && latest.value === undefined) return latest.step > since ? [latest] : [];
  return [...new Map(past.map((majority) => [majority.value, majority])).values()].slice(
    -MAX_VALUES,
  );
}

/** Return the drawings that go behind and in front of the nodes, and the boxes of the labels. */
export function drawOutlines(
  context: Context,
  board: Board,
  { k, focus }: { k: number; focus: Focus },
  obstacles: Box[],
) {
  const [behind, inFront, boxes]: [Element[], Element[], Box[]] = [[], [], []];
  for (const outline of listOutlines(context, k, focus)) {
    const { nodes, sign, index } = outline;
    const style = getStyle(context.run, outline);
    const members = nodes.map(
      (i) => (index && board.table?.getCell(i, index, k)) || board.boxes[i],
    );
    const label = drawLabel(context, outline, board.width - 12);
    const { width, height } = label;
    let box: Box;
    if (board.table) {
      const stem = Math.max(...members.map((member) => member.x + member.width / 2), 0) + 3;
      const x = clamp(stem || board.width / 2, width / 2 + 6, board.width - width / 2 - 6);
      box = { x, y: board.table.labelY, width, height };
      if (members.length) inFront.push(g(style, drawBrackets(nodes, members, stem, box.y)));
    } else {
      const link = sign && members.length === 2 && board.getRoute(nodes[0], nodes[1]);
      const whole = { x: board.width / 2, y: board.height / 2 };
      const center = link ? pointAt(link, 0.5) : members.length ? enclose(members) : whole;
      // A majority's label leaves the middle of the picture to the messages.
      const away = (axis: "x" | "y") => center[axis] + (sign ? 0 : center[axis] - whole[axis]);
      const target = { x: away("x"), y: away("y") };
      box = findRoom(
        { ...target, width, height },
        [...obstacles, ...boxes],
        sign ? [] : listTraffic(context.run, board),
        board,
      );
      behind.push(g(style, sign ? drawLink(members, box, board) : drawHull(members, board)));
    }
    boxes.push(box);
    inFront.push(g(style, attrs({ transform: translate(box.x, box.y) }), label.el));
  }
  return { behind, inFront, boxes };
}

const getStyle = (run: Run, { nodes, value, sign }: Outline) =>
  attrs({
    class: sign ? "outline violation" : "outline majority",
    "data-slot": value === undefined ? null : run.slot(value),
    "data-nodes": nodes.join(" "),
  });

/** Draw a label centered on the origin. It wraps if it must. */
function drawLabel({ ruler }: Context, { text, sign }: Outline, maxWidth: number) {
  const indent = sign ? 30 : 12;
  const measure = (line: string) => ruler.width(line, FONT_SIZE, 650) + indent + 12;
  const lines = [""];
  for (const word of text.split(" "))
    if (measure(`${lines.at(-1)} ${word}`) > maxWidth && lines.length < 2) lines.push(word);
    else lines[lines.length - 1] = `${lines.at(-1)} ${word}`.trim();
  const shown = lines.map((line) => ruler.truncate(line, maxWidth - indent - 12, FONT_SIZE, 650));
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

/** Return points along the routes that the run's messages take. */
function listTraffic({ messages }: Run, { getRoute }: Board) {
  const links = new Map(messages.map(({ from, to }) => [`${from} ${to}`, getRoute(from, to)]));
  return [...links.values()].flatMap((curve) =>
    [0.2, 0.4, 0.6, 0.8].map((f) => square(pointAt(curve, f), 8)),
  );
}

/** Return the free place in the picture that is nearest to a box, and away from traffic if possible. */
export function findRoom(
  box: Box,
  obstacles: Box[],
  traffic: Box[],
  { width, height }: Board,
): Box {
  let best = { ...box, x: width / 2, cost: Infinity };
  for (let x = box.width / 2 + 10; x < width - box.width / 2 - 5; x += SEARCH_STEP)
    for (let y = box.height / 2 + 6; y < height - box.height / 2 - 5; y += SEARCH_STEP / 2) {
      const place = { ...box, x, y, cost: Math.hypot(x - box.x, y - box.y) };
      if (place.cost < best.cost) place.cost += 50 * coveredArea(place, obstacles, 5);
      if (place.cost < best.cost) place.cost += 2 * coveredArea(place, traffic, 6);
      if (place.cost < best.cost) best = place;
    }
  return best;
}

const grow = ({ x, y, width, height }: Box, by: number, rx: number, className = "") =>
  s(
    "rect",
    attrs({ class: className, x: x - width / 2 - by, y: y - height / 2 - by, rx }),
    attrs({ width: width + 2 * by, height: height + 2 * by }),
  );

/** Join the nodes that conflict to the label that says why. */
const drawLink = (members: Box[], label: Box, { radius }: Board) =>
  members.map((member) => [
    path("edge", curveToPath([member.x, member.y, member.x, label.y, label.x, label.y])),
    grow(member, 4, radius + 4, "edge filled"),
  ]);

/** Shade the smallest convex area around a majority, except around other nodes, and ring each member. */
function drawHull(members: Box[], { boxes, radius }: Board) {
  const corners = members.flatMap(({ x, y, width, height }) =>
    [-1, 1].flatMap((i) =>
      [-1, 1].map((j) => ({ x: x + i * (width / 2 - radius), y: y + j * (height / 2 - radius) })),
    ),
  );
  const hull = findConvexHull(corners).map(({ x, y }) => `${round(x)} ${round(y)}`);
  return [
    path("hull", `M${hull.join("L")}Z`, { "stroke-width": 2 * (radius + HULL_PADDING) }),
    boxes.filter((box) => !members.includes(box)).map((box) => grow(box, 7, radius + 7, "gap")),
    members.map((member) => grow(member, 3, radius + 3, "edge filled")),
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
