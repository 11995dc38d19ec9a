/* The elements of the space-time diagram, created lazily as they scroll into view. */

import { attrs, circle, g, path, s, translate } from "../shared/dom.js";
import { crossPath, MARK_SHAPES, nodeGlyph, getArrowTip } from "../shared/glyphs.js";
import { isPresent, round } from "../shared/values.js";
import { toDegrees } from "./geometry.js";
import { lifelineSpans, colorAttributes, DROP_PROGRESS, timerSpans } from "./model.js";

/**
 * Build the diagram items for a run. `arrows` is indexed by message ID and `marks` by step.
 *
 * @param {Stage} stage
 * @param {DiagramScales & { top: number, isDense: () => boolean }} options
 */
export function createDiagramItems(stage, { toX, toY, top, isDense }) {
  const { run } = stage;

  /** @type {(i: number) => DiagramItem[]} */
  const lifelineItems = (i) =>
    lifelineSpans(run, i).map(({ a, b, view: { state, value } }) => ({
      a,
      b: Math.min(b, run.N),
      layer: "lifelines",
      create() {
        const x0 = (a && toX(run.U[a])) + (state === "crashed" ? 12 : 0);
        const x1 = toX(b > run.N ? run.uEnd : run.U[b]);
        /** @param {number} y */
        const line = (y) => `M${x0} ${toY(i) + y}H${x1}`;
        return path(`lifeline.${state}`, state === "decided" ? line(-2.75) + line(2.75) : line(0), {
          "data-slot": run.slot(value),
        });
      },
    }));
  /** @type {(i: number) => DiagramItem[]} */
  const timerItems = (i) =>
    timerSpans(run, i).map(({ a, b, due, hasEnded, level }) => ({
      a,
      b,
      layer: "timers",
      create() {
        const end = hasEnded
          ? run.U[b]
          : isPresent(due)
            ? Math.min(run.toDisplayTime(due), run.uEnd)
            : run.uEnd;
        const y = toY(i) - 9 - 2.5 * (level % 3);
        const [x0, x1] = [toX(run.U[a]), toX(end)];
        const style = isPresent(due) ? "timerline" : "timerline.anytime";
        return g(
          path(style, `M${x0} ${y + 4}V${y}H${x1}V${y + 3}`),
          !level && x1 - x0 > 40 && s("text.timer-label", attrs({ x: x0 + 4, y: y - 3 }), "timer"),
        );
      },
    }));
  /** @param {StageMessage} m */
  const getEnd = (m) => m.u1 ?? Math.min(m.u0 + 0.95, run.uEnd);
  /** @type {() => DiagramItem[]} */
  const arrowItems = () =>
    run.messages.map((m) => ({
      a: m.sent,
      b: m.end ?? run.stepAt(getEnd(m)),
      layer: "arrows",
      create: () => drawArrow(m),
    }));
  /** @type {() => DiagramItem[]} */
  const markItems = () =>
    run.steps.map((event, j) => ({
      a: j + 1,
      b: j + 1,
      layer: "marks",
      create: () => drawMark(event, j + 1),
    }));
  /** @type {() => DiagramItem[]} */
  const violationItems = () =>
    run.conflicts.map(({ violated, between }) => ({
      a: violated,
      b: violated,
      layer: "timers",
      create: () =>
        path(
          "violation-line",
          `M${toX(run.U[violated])} ${top - 18}V${Math.max(...between.map(toY)) - 12}`,
        ),
    }));

  /**
   * Return the ends of a message's arrow, which stops short unless the receiver acts on it.
   *
   * @param {StageMessage} m
   */
  function traceArrow(m) {
    const [x0, y0] = [toX(m.u0), toY(m.from)];
    const [dx, dy] = [toX(getEnd(m)) - x0, toY(m.to) - y0];
    const isStopped = m.end !== null && !!run.steps[m.end - 1].stopped;
    const gap = (isStopped ? 11 : 5) / (Math.hypot(dx, dy) || 1);
    const f = m.fate === "deliver" ? 1 - gap : m.fate ? DROP_PROGRESS : 0.72;
    return { x0, y0, x1: round(x0 + dx * f), y1: round(y0 + dy * f), isStopped };
  }

  /**
   * @param {StageMessage} m
   * @param {boolean} [isAhead] whether to leave out what will become of it
   */
  function drawArrow(m, isAhead) {
    const { x0, y0, x1, y1, isStopped } = traceArrow(m);
    const transform = translate(x1, y1);
    const d = `M${x0} ${y0}L${x1} ${y1}`;
    const line = m.fate ? "arrow" : "arrow.open";
    if (isDense()) return path(line, d, colorAttributes(m));
    const rotation = {
      transform: `${transform}rotate(${toDegrees(Math.atan2(y1 - y0, x1 - x0))})scale(.92)`,
    };
    const tip =
      isStopped && !isAhead
        ? path("stop-bar", "M0-7V7", rotation)
        : m.fate === "deliver" || isAhead
          ? path("tip", getArrowTip(m.slot), rotation)
          : m.fate
            ? path("drop-mark", crossPath(3.5), { transform })
            : circle("ring", 3, { transform });
    const dimClass = run.isCausal(m.end) ? "" : ".dimmed";
    const hoverClass = m.id === stage.hoveredMessage ? ".hovered" : "";
    const selectedClass = m.id === stage.selected?.msg ? ".sel" : "";
    return s(
      `g.arr${dimClass}${hoverClass}${selectedClass}`,
      attrs({ "data-m": m.id, ...colorAttributes(m) }),
      path(line, d),
      tip,
      path("grab", d),
    );
  }

  /**
   * Draw the mark for an event. Marks sit above the veil so that its edge never cuts through one.
   *
   * @param {Step} event
   * @param {number} k
   */
  function drawMark(event, k) {
    const shape = MARK_SHAPES[event.mark] ?? (event.kind === "timeout" && "alarm");
    const duplicated = event.kind === "duplicate" && run.messages[event.msg];
    const node = duplicated ? duplicated.from : event.node;
    const transform = translate(toX(run.U[k]), toY(node));
    const classes = (k > stage.k ? ".future" : "") + (run.isCausal(k) ? "" : ".dimmed");
    if (event.kind === "drop") return g();
    if (!shape) return circle(`mark.dot${classes}`, 2.25, { transform });
    return s(
      `g.mark${classes}`,
      attrs({ transform }),
      shape !== "down" && circle("disc", shape === "decided" ? 10.5 : 7.5),
      nodeGlyph(shape, run.slot(run.states[k][node]?.value), 6),
    );
  }

  const arrows = arrowItems();
  const marks = markItems();
  const lines = run.names.flatMap((_, i) => [
    ...lifelineItems(i),
    ...(stage.isCompact() ? [] : timerItems(i)), // a figure labels the timeouts instead
  ]);
  const all = [...lines, ...arrows, ...marks, ...violationItems()];
  return { arrows, marks, all, traceArrow, drawArrow };
}
