/* Client calls in the space-time diagram. */

import { attrs, g, s } from "../../../shared/dom.js";

/**
 * Return a span for each client call, from invocation to response.
 *
 * @param {Stage} stage
 * @param {LogsPart} part
 * @param {DiagramScales} places
 * @returns {DiagramItem[]}
 */
export function callItems({ run, ruler }, { calls }, { toX, toY }) {
  return calls.map(([i, text, value, a, b, answer]) => ({
    a,
    b: b ?? run.N,
    layer: "timers",
    create() {
      const x = toX(run.U[a]);
      const end = toX(b === null ? run.uEnd : run.U[b]);
      const width = Math.max(8, end - x);
      const label = ruler.truncate(
        b === null ? `${text} …` : `${text} → ${answer}`,
        width - 10,
        11.5,
      );
      return g(
        attrs({ class: `call${b === null ? " open" : ""}`, "data-slot": run.slot(value) }),
        s("rect.span", attrs({ x, y: toY(i) - 9, width, height: 18, rx: 4 })),
        label.length > 2 && s("text", attrs({ x: x + 5, y: toY(i) + 4 }), label),
      );
    },
  }));
}
