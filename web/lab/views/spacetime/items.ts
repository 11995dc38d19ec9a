/* Lists the parts of the space-time diagram. Each is drawn only when it slides into view. */

import type { Run } from "../../scene/run.ts";
import type { Span } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { MARK_SHAPES, nodeGlyph } from "../glyphs.ts";
import { attrs, circle, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { drawArrow, drawShaft, getArrival } from "./arrows.ts";
import { listBallots } from "./ballots.ts";
import type { Layout } from "./layout.ts";
import { lifelineSpans, timerSpans } from "./spans.ts";

const MAX_DETAILED_ITEMS = 450; // with more in view, arrows are plain lines

/** From back to front. The veil that hides the future lies below the marks, so it never cuts one. */
export type Layer = "lifelines" | "timers" | "arrows" | "marks";

export interface Item extends Span {
  layer: Layer;
  draw(): SVGElement;
  /** The step before which the item has the class `future`. */
  step?: number;
}

export function listItems(context: Context, layout: Layout): Item[] {
  const { run, isDetailed } = context;
  if (context.view === "ballots") return listBallotItems(context, layout);
  const lines = run.names.flatMap((_, node) => [
    ...listLifelines(run, layout, node),
    ...(isDetailed ? listTimers(run, layout, node) : []), // otherwise the timeouts are labeled
  ]);
  const share = layout.span / (run.uEnd - run.uStart);
  const isDense = share * (lines.length + run.messages.length + run.N) > MAX_DETAILED_ITEMS;
  // Only a detailed diagram has the stubs of messages that are on their way when the run ends.
  const messages = run.messages.filter(
    (m) => isDetailed || m.fate || run.states[run.N][m.to].state === "crashed",
  );
  const arrows = messages.map((m): Item => {
    const b = m.end ?? run.stepAt(getArrival(run, m));
    const draw = () => (isDense ? drawShaft : drawArrow)(run, layout, m);
    return { a: m.sent, b, layer: "arrows", draw };
  });
  const marks = run.steps.flatMap(({ kind }, j): Item[] => {
    const k = j + 1;
    const draw = () => drawMark(run, layout, k);
    return kind === "drop" ? [] : [{ a: k, b: k, step: k, layer: "marks", draw }];
  });
  const annotations = [...listConflicts(run, layout), ...listAnnotations(run, layout)];
  const bands = [
    ...listPhases(context, layout),
    ...(isDetailed ? [] : listMajorities(run, layout)),
  ];
  return [...bands, ...lines, ...arrows, ...marks, ...annotations];
}

/** List the parts of a timeline of ballots, which leaves out the messages and the votes. */
function listBallotItems(context: Context, layout: Layout) {
  const { run } = context;
  const items = listMajorities(run, layout).slice(0, 1);
  for (const node of run.names.keys()) {
    const d = `M0 ${layout.toY(node)}H${layout.toX(run.uEnd)}`;
    items.push({ a: 0, b: run.N, layer: "lifelines", draw: () => path("guide", d) });
    items.push(...listBallots(context, layout, node));
  }
  for (let k = 1; k <= run.N; k++)
    if (["decide", "crash", "restart"].includes(run.steps[k - 1].mark))
      items.push({ a: k, b: k, step: k, layer: "marks", draw: () => drawMark(run, layout, k) });
  return items;
}

const listLifelines = (run: Run, { toX, toY }: Layout, node: number) =>
  lifelineSpans(run, node).map(({ a, b, state: { state, value } }): Item => {
    function draw() {
      const x0 = toX(run.U[a]) + (state === "crashed" ? 12 : 0);
      const line = (dy: number) => `M${x0} ${toY(node) + dy}H${toX(run.U[b] ?? run.uEnd)}`;
      const d = state === "decided" ? line(-2.75) + line(2.75) : line(0);
      return path(`lifeline.${state}`, d, { "data-slot": run.slot(value) });
    }
    return { a, b: Math.min(b, run.N), layer: "lifelines", draw };
  });

const listTimers = (run: Run, { toX, toY }: Layout, node: number) =>
  timerSpans(run, node).map(({ a, b, due, hasEnded, level }): Item => {
    function draw() {
      const deadline = due === null ? run.uEnd : Math.min(run.toDisplayTime(due), run.uEnd);
      const [x0, x1] = [toX(run.U[a]), toX(hasEnded ? run.U[b] : deadline)];
      const y = toY(node) - 9 - 2.5 * (level % 3);
      const style = due === null ? "timerline.anytime" : "timerline";
      return path(style, `M${x0} ${y + 4}V${y}H${x1}V${y + 3}`);
    }
    return { a, b, layer: "timers", draw };
  });

function drawMark(run: Run, { toX, toY }: Layout, k: number) {
  const step = run.steps[k - 1];
  const node = step.kind === "duplicate" ? run.messages[step.msg].from : step.node;
  const { value } = run.states[k][node];
  const isLogEntry = step.mark === "decide" && !value; // a log server shows no decision
  const shape = !isLogEntry && (MARK_SHAPES[step.mark] ?? (step.kind === "timeout" && "alarm"));
  const attributes = {
    class: classes("mark", !shape && `dot ${step.kind}`),
    transform: translate(toX(run.U[k]), toY(node)),
  };
  if (!shape) return s("circle", attrs({ ...attributes, r: 2.25 }));
  return g(
    attrs(attributes),
    shape !== "down" && circle("disc", shape === "decided" ? 10.5 : 7.5),
    nodeGlyph(shape, run.slot(value), 6),
  );
}

/** List a band across the lifelines of each majority, with a ring on each member. */
const listMajorities = (run: Run, { toX, toY }: Layout) =>
  (run.majorities ?? []).map(({ step, nodes, value }): Item => {
    const [x, ys] = [toX(run.U[step]), nodes.map(toY)];
    const draw = () =>
      s(
        "g.majority",
        attrs({ "data-slot": value ? run.slot(value) : null, "data-nodes": nodes.join(" ") }),
        path("band", `M${x} ${ys[0]}V${ys.at(-1)}`),
        ys.map((y) => circle("member", 5, { transform: translate(x, y) })),
      );
    return { a: step, b: step, step, layer: "marks", draw };
  });

const listConflicts = (run: Run, { toX, toY }: Layout) =>
  run.conflicts.map(({ violated: k, between }): Item => {
    const d = `M${toX(run.U[k])} ${toY(0) - 18}V${toY(Math.max(...between)) - 12}`;
    return { a: k, b: k, layer: "timers", draw: () => path("violation-line", d) };
  });

/** List a line at each decisive step of a counterexample. */
const listAnnotations = ({ annotation, U, n }: Run, { toX, toY }: Layout) =>
  (annotation?.marks ?? []).map(([k, label], i): Item => {
    const bottom = toY(n - 1) + 28 + 16 * i;
    const draw = () =>
      s(
        "g.since",
        attrs({ "data-k": k }),
        path("line", `M${toX(U[k])} ${toY(0) - 12}V${bottom}`),
        s("text", attrs({ x: toX(U[k]) + 6, y: bottom }), label),
      );
    return { a: k, b: k, layer: "marks", draw };
  });

/** List a bracket over each of the author's phases, and over a counterexample's cycle. */
function listPhases({ run, ruler }: Context, { toX, axis }: Layout) {
  const cycle = run.annotation?.cycle;
  const phases = cycle ? [[...cycle, "repeats forever"] as const] : (run.phases ?? []);
  return phases.map(([a, b, label], index): Item => {
    function draw() {
      const [x0, x1] = [toX(run.U[a]) + 1.5, toX(run.U[b]) - 1.5];
      const isWide = ruler.width(label, 13, 600) > x1 - x0 - 6;
      const lines = isWide ? label.replace(" ", "\n").split("\n") : [label];
      return s(
        index % 2 ? "g.phase.alternate" : "g.phase",
        s("rect", attrs({ x: x0, y: 38, width: Math.max(x1 - x0, 0), height: axis - 38 })),
        path("", `M${x0} 43V38H${x1}V43`),
        lines.map((line, i) =>
          s("text", attrs({ x: (x0 + x1) / 2, y: 33 - 15 * (lines.length - 1 - i) }), line),
        ),
      );
    }
    return { a, b, layer: "marks", draw };
  });
}
