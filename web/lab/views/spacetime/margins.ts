/* Draws what surrounds the space-time diagram: each node's current fields, and the time axis. */

import { chipsText } from "../../scene/chips.ts";
import { bisect } from "../../scene/timeline.ts";
import type { Chips, NodeState } from "../../scene/types.ts";
import { classes } from "../../shared/values.ts";
import { drawChips } from "../chips.ts";
import { attrs, g, path, s, translate } from "../svg.ts";
import type { Display } from "../view.ts";
import type { Sheet } from "./labels.ts";

const MAX_INTERVALS = 7; // between ticks

/** Return the rows under a node's name. A role speaks for itself, so it has no label. */
export function listFields({ fields, roles }: Display, node: number, state: NodeState) {
  const values = new Map(state.fields);
  const rows = (fields?.[node] ?? []).flatMap((name): { name: string; chips: Chips }[] => {
    const value = values.get(name);
    if (!value || chipsText(value) === "none") return [];
    return [
      { name, chips: name === "role" ? [{ word: chipsText(value) }] : [{ word: name }, ...value] },
    ];
  });
  return roles?.[node] ? [{ name: "", chips: [{ word: roles[node] }] }, ...rows] : rows;
}

/** Draw as many of a node's fields as fit above the next node. */
export function drawFields(sheet: Sheet, node: number) {
  const { run, layout, k, focus } = sheet;
  const end = node + 1 < run.n ? layout.toY(node + 1) - 8 : layout.height;
  let y = layout.toY(node) + 12;
  return listFields(sheet, node, run.states[k][node]).flatMap(({ name, chips }) => {
    const { el, width, height } = drawChips(sheet, chips, layout.fieldWidth);
    const transform = translate(layout.edge - 1, y);
    if (y + height > end) return [];
    y += height + 4;
    const isNamed = focus.fields.some(([i, field]) => i === node && field === name);
    const outline = { x: -4, y: -2, width: width + 7, height: height + 4, rx: 7 };
    return g(
      attrs({ class: classes("field", isNamed && "named"), transform }),
      isNamed && s("rect", attrs(outline)),
      el,
    );
  });
}

/** Draw ticks at round simulated times. Their spacing shows where time is stretched or squeezed. */
export function drawTicks({ run: { T, U, N }, layout, left, right }: Sheet) {
  const [first, last] = [left, right].map((x) => bisect(U, U[0] + x / layout.pixelsPerUnit));
  const [start, end] = [T[first], T[Math.min(last + 1, N)]];
  const least = (end - start) / MAX_INTERVALS || 1;
  const unit = 10 ** Math.floor(Math.log10(least));
  const interval = unit * [1, 2, 5, 10].find((factor) => factor * unit >= least)!;

  const ticks = [];
  let free = left;
  for (let i = Math.ceil(start / interval); i * interval <= end; i++) {
    const t = Number((i * interval).toPrecision(12));
    const k = Math.min(bisect(T, t - 1e-9) + 1, N); // the first step at or after t
    const early = k && T[k] > t ? (T[k] - t) / (T[k] - T[k - 1]) : 0;
    const x = layout.toX(U[k] - (early && early * (U[k] - U[k - 1])));
    const half = 4 * `${t}`.length;
    if (x - half < free || x + half > right - 36) continue; // leave room for the axis's name
    free = x + half + 8;
    ticks.push(
      path("axis", `M${x} ${layout.axis}v4`),
      s("text.tick", attrs({ x, y: layout.axis + 17 }), t),
    );
  }
  return ticks;
}
