/* The scrubber's marks for decisions, crashes, violations and forks. */

import { attrs, circle, g, path, s, translate } from "../shared/dom.js";
import { MAJOR_MARKS, MARK_SHAPES, nodeGlyph, signDisc } from "../shared/glyphs.js";
import { lastCommonStep } from "./branches.js";

/**
 * Draw the step ticks and event marks. `x(u)` maps display time to pixels. Overlapping marks are
 * skipped, except for violations.
 *
 * @param {Run} run
 * @param {(u: number) => number} x
 */
export function drawScrubberMarks(run, x) {
  /** @param {number} markX */
  const isNearViolation = (markX) =>
    run.violations.some((p) => Math.abs(x(run.U[p.violated]) - markX) < 17);
  /**
   * @param {number} k
   * @param {number} x
   * @param {number} y
   * @param {any} glyph
   */
  const tick = (k, x, y, glyph) =>
    g(attrs({ class: "tk", "data-k": k, transform: translate(x, y) }), circle("touch", 12), glyph);
  const marks = [
    path(
      "tick",
      run.N > 120
        ? ""
        : run.U.slice(1)
            .map((u) => `M${x(u)} 40V43`)
            .join(""),
    ),
  ];
  let last = -99;
  run.steps.forEach(({ mark, node }, j) => {
    const markX = x(run.U[j + 1]);
    if (!MAJOR_MARKS.includes(mark) || markX - last < 14 || isNearViolation(markX)) return;
    marks.push(
      tick(
        j + 1,
        (last = markX),
        15,
        g(
          attrs({ transform: "scale(.86)" }),
          nodeGlyph(MARK_SHAPES[mark], run.slot(run.states[j + 1][node]?.value)),
        ),
      ),
    );
  });
  last = -99;
  for (const p of run.violations)
    marks.push(
      tick(p.violated, (last = Math.max(x(run.U[p.violated]), last + 19)), 14, signDisc(p.sign, 9)),
    );
  return marks;
}

/**
 * Describe the first step at which a branch differs from the current one.
 *
 * @param {Scene[]} branches
 * @param {number} current
 * @param {number} branch
 */
function describeFirstStep(branches, current, branch) {
  return branches[branch].steps[lastCommonStep(branches, current, branch)]?.text ?? "ends here";
}

/**
 * Draw a labeled arrow where each other branch forks. Nearby forks share an arrow.
 *
 * @param {Stage} stage
 * @param {(u: number) => number} x
 * @param {{ isNarrow: boolean, width: number }} shape
 */
export function drawForks(stage, x, shape) {
  const { run } = stage;
  const branches = stage.branches();
  const current = stage.position.branch;
  /** @type {{ position: number, branches: number[] }[]} */
  const groups = [];
  for (const branch of branches.keys()) {
    if (branch === current) continue;
    const position = x(run.U[Math.min(lastCommonStep(branches, current, branch), run.N)]);
    const nearby = groups.find((fork) => Math.abs(fork.position - position) < 110);
    if (nearby) nearby.branches.push(branch);
    else groups.push({ position, branches: [branch] });
  }
  return groups.map(({ position, branches: members }) => {
    const visible = members.slice(0, 4);
    const { truncate, width } = stage.ruler;
    const shortLabel = `branch ${visible[0] + 1}`;
    const max = shape.width - 14 - width(shortLabel, 12) - 20 * (visible.length - 1);
    const labelX = Math.min(position + (shape.isNarrow ? 34 : 44), max);
    const next = groups.map((fork) => fork.position).filter((other) => other > position);
    const space = Math.min(shape.width, ...next) - 12 - labelX;
    const label = `${shortLabel}: ${describeFirstStep(branches, current, members[0])}`;
    const text = visible.length < 2 && space > 120 ? truncate(label, space, 12) : shortLabel;
    const labelWidth = width(text, 12);
    /**
     * @param {number} branch
     * @param {number} i
     */
    const drawLabel = (branch, i) => {
      const x = i ? labelX + labelWidth + 10 + 20 * (i - 1) : labelX - 20;
      return g(
        attrs({ class: "forkhit", "data-branch": branch }),
        s("rect", attrs({ x, y: 43, width: i ? 20 : 26 + labelWidth, height: 24 })),
        s("text", attrs({ x: i ? x + 4 : labelX + 6, y: 58 }), i ? branch + 1 : text),
      );
    };
    const bend = `C${position + 10} 34 ${labelX - 36} 54 ${labelX - 24} 54H${labelX}M${labelX - 4} 50.5 ${labelX} 54 ${labelX - 4} 57.5`;
    const fork = labelX - 24 < position ? "V46" : bend; // near the right edge, go straight down
    return g(path("fork", `M${position} 34${fork}`), visible.map(drawLabel));
  });
}
