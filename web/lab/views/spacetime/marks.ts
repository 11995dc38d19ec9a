/* Draws the marks on the lifelines: one for each step, and one for each majority. All lengths are in pixels. */

import type { Run } from "../../scene/run.ts";
import type { Majority, Step } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { MARK_SHAPES, nodeGlyph } from "../glyphs.ts";
import { attrs, circle, g, path, svg, translate } from "../svg.ts";
import type { Layout } from "./coordinates.ts";
import { createMark, type Item } from "./item.ts";

const RADIUS = { dot: 2.25, glyph: 7.5, decision: 10.5 };

/** Return the node on whose lifeline a step is. The network's copy of a message leaves its sender. */
export const findActor = (run: Run, step: Step) =>
  step.kind === "duplicate" ? run.messages[step.msg].from : step.node;

export function listMarks(run: Run, layout: Layout, isMarked: (step: Step) => boolean) {
  const marks: Item[] = [];
  for (let k = 1; k <= run.stepCount; k++)
    if (isMarked(run.steps[k - 1])) marks.push(createMark(k, () => drawMark(run, layout, k)));
  return marks;
}

/** Draw step k on its node's lifeline: as a glyph if it has one, and otherwise as a dot. */
function drawMark(run: Run, { toX, toY }: Layout, k: number) {
  const step = run.steps[k - 1];
  const node = findActor(run, step);
  const { value } = run.states[k][node];
  const shape = chooseShape(step, value);
  const attributes = {
    class: classes("mark", !shape && `dot ${step.kind}`),
    transform: translate(toX(run.displayTimes[k]), toY(node)),
  };
  if (!shape) return svg("circle", attrs({ ...attributes, r: RADIUS.dot }));
  return g(
    attrs(attributes),
    shape !== "down" && circle("disc", measureMark(run, k)),
    nodeGlyph(shape, run.slot(step.decision ?? value), 6),
  );
}

/** Return the radius of step k's mark. */
export function measureMark(run: Run, k: number) {
  const step = run.steps[k - 1];
  const shape = chooseShape(step, run.states[k][step.node].value);
  if (!shape) return RADIUS.dot;
  return shape === "decided" ? RADIUS.decision : RADIUS.glyph;
}

function chooseShape({ mark, kind }: Step, value: string | null) {
  if (mark === "decide" && !value) return null; // A log server shows no decision.
  if (MARK_SHAPES[mark]) return MARK_SHAPES[mark];
  return kind === "timeout" ? "alarm" : null;
}

/** List a band across the lifelines of each majority, with a ring on each member. */
export const listMajorities = (majorities: Majority[], run: Run, { toX, toY }: Layout) =>
  majorities.map(({ step, nodes, value }) =>
    createMark(step, () => {
      const x = toX(run.displayTimes[step]);
      const ys = nodes.map(toY);
      return svg(
        "g.majority",
        attrs({ "data-slot": value ? run.slot(value) : null, "data-nodes": nodes.join(" ") }),
        path("band", `M${x} ${ys[0]}V${ys.at(-1)}`),
        ys.map((y) => circle("member", 5, { transform: translate(x, y) })),
      );
    }),
  );
