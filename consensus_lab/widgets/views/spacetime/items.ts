/* Lists the parts of the space-time diagram. Each is drawn only when it slides into view. */

import type { Run } from "../../scene/run.ts";
import type { Span } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { MARK_SHAPES, nodeGlyph } from "../glyphs.ts";
import { attrs, circle, g, path, s, translate } from "../svg.ts";
import type { Context } from "../view.ts";
import { drawArrow, drawShaft, getArrival } from "./arrows.ts";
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

export function listItems({ run, isDetailed }: Context, layout: Layout): Item[] {
  const lines = run.names.flatMap((_, node) => [
    ...listLifelines(run, layout, node),
    ...(isDetailed ? listTimers(run, layout, node) : []), // otherwise the timeouts are labeled
  ]);
  const share = layout.span / (run.uEnd - run.uStart);
  const isDense = share * (lines.length + run.messages.length + run.N) > MAX_DETAILED_ITEMS;
  const arrows = run.messages.map((m): Item => {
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
  return [...lines, ...arrows, ...marks, ...annotations];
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
      return g(
        path(style, `M${x0} ${y + 4}V${y}H${x1}V${y + 3}`),
        !level && x1 - x0 > 40 && s("text.timer-label", attrs({ x: x0 + 4, y: y - 3 }), "timer"),
      );
    }
    return { a, b, layer: "timers", draw };
  });

function drawMark(run: Run, { toX, toY }: Layout, k: number) {
  const step = run.steps[k - 1];
  const shape = MARK_SHAPES[step.mark] ?? (step.kind === "timeout" && "alarm");
  const node = step.kind === "duplicate" ? run.messages[step.msg].from : step.node;
  const attributes = {
    class: classes("mark", !shape && "dot", !run.isCausal(k) && "dimmed"),
    transform: translate(toX(run.U[k]), toY(node)),
  };
  if (!shape) return s("circle", attrs({ ...attributes, r: 2.25 }));
  return g(
    attrs(attributes),
    shape !== "down" && circle("disc", shape === "decided" ? 10.5 : 7.5),
    nodeGlyph(shape, run.slot(run.states[k][node]?.value), 6),
  );
}

const listConflicts = (run: Run, { toX, toY }: Layout) =>
  run.conflicts.map(({ violated: k, between }): Item => {
    const d = `M${toX(run.U[k])} ${toY(0) - 18}V${toY(Math.max(...between)) - 12}`;
    return { a: k, b: k, layer: "timers", draw: () => path("violation-line", d) };
  });

/** List what explains a counterexample: a bracket under its cycle, and lines at its decisive steps. */
function listAnnotations({ annotation, U, n }: Run, { toX, toY }: Layout) {
  const y = toY(n - 1) + 24;

  function drawBracket(x0: number, x1: number) {
    const tip = `M${x0 - 3.5} ${y + 1}L${x0} ${y - 5}L${x0 + 3.5} ${y + 1}`;
    return s(
      "g.cycle",
      path("span", `M${x0 + 1} ${y - 4}V${y + 6}H${x1 - 1}V${y - 4}${tip}`),
      s("text", attrs({ x: (x0 + x1) / 2, y: y + 21 }), "repeats forever"),
    );
  }
  const drawMarker = (k: number, label: string, bottom: number) =>
    s(
      "g.since",
      attrs({ "data-k": k }),
      path("line", `M${toX(U[k])} ${toY(0) - 12}V${bottom + 6}`),
      s("text", attrs({ transform: translate(toX(U[k]) + 6, bottom + 10) }), label),
    );

  const items: Item[] = [];
  if (annotation?.cycle) {
    const [a, b] = annotation.cycle;
    items.push({ a, b, layer: "marks", draw: () => drawBracket(toX(U[a]), toX(U[b])) });
  }
  for (const [i, [k, label]] of (annotation?.marks ?? []).entries())
    items.push({ a: k, b: k, layer: "marks", draw: () => drawMarker(k, label, y + 16 * i) });
  return items;
}
