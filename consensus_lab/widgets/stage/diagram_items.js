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
        return path(
          isPresent(due) ? "timerline" : "timerline.anytime",
          `M${toX(run.U[a])} ${y + 4}V${y}H${toX(end)}V${y + 3}`,
        );
      },
    }));
  /** @type {() => DiagramItem[]} */
  const arrowItems = () =>
    run.messages.map((m) => {
      const end = m.u1 ?? Math.min(m.u0 + 0.95, run.uEnd);
      return {
        a: m.sent,
        b: m.end ?? run.stepAt(end),
        layer: "arrows",
        create: () => drawArrow(m, end),
      };
    });
  /** @type {() => DiagramItem[]} */
  const markItems = () =>
    run.steps.map((event, j) => ({
      a: j + 1,
      b: j + 1,
      layer: "marks",
      create: () => addLabel(drawMark(event, j + 1), j + 1),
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
   * @param {StageMessage} m
   * @param {number} end
   */
  function drawArrow(m, end) {
    const x0 = toX(m.u0);
    const y0 = toY(m.from);
    const dx = toX(end) - x0;
    const dy = toY(m.to) - y0;
    const isDelivered = m.fate === "deliver";
    const f = isDelivered ? 1 - 5 / (Math.hypot(dx, dy) || 1) : m.fate ? DROP_PROGRESS : 0.72;
    const x = round(x0 + dx * f);
    const y = round(y0 + dy * f);
    const transform = translate(x, y);
    const d = `M${x0} ${y0}L${x} ${y}`;
    const line = m.fate ? "arrow" : "arrow.open";
    if (isDense()) return path(line, d, colorAttributes(m));
    const rotation = {
      transform: `${transform}rotate(${toDegrees(Math.atan2(dy, dx))})scale(.92)`,
    };
    const tip = isDelivered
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
    const shape = MARK_SHAPES[event.mark];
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

  /** @type {(mark: Element, k: number) => Element} */
  function addLabel(mark, k) {
    const label = labels?.get(k);
    if (!label) return mark;
    mark.classList.remove("future");
    return s(k > stage.k ? "g.future" : "g", mark, label);
  }

  const labels = stage.createLabels?.(stage, { toX, toY });
  const arrows = arrowItems();
  const marks = markItems();
  const lines = run.names.flatMap((_, i) => [...lifelineItems(i), ...timerItems(i)]);
  return { arrows, marks, all: [...lines, ...arrows, ...marks, ...violationItems()] };
}
