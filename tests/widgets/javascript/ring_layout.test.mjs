import assert from "node:assert/strict";
import test from "node:test";
import { curveToPath, toDegrees } from "../../../consensus_lab/widgets/views/curves.ts";
import {
  messageCurve,
  nodeRadius,
  placeNodes,
} from "../../../consensus_lab/widgets/views/ring/layout.ts";

const WIDTHS = [280, 350, 560, 620, 820];

test("nodes stay in bounds and do not overlap", () => {
  for (const W of WIDTHS)
    for (let n = 1; n <= 12; n++) {
      const { height, r, nodes } = placeNodes(n, W, Infinity, false);
      for (const { x, y } of nodes) {
        assert.ok(x - r >= 0 && x + r <= W, `${n} nodes in ${W}: x ${x}`);
        assert.ok(y - r >= 0 && y + r <= height, `${n} nodes in ${W}: y ${y}`);
      }
      nodes.forEach((a, i) =>
        nodes.slice(0, i).forEach((b) => {
          const apart = Math.hypot(a.x - b.x, a.y - b.y);
          assert.ok(apart > 2 * nodeRadius(n), `${n} nodes in ${W}: ${apart} apart`);
        }),
      );
    }
});

test("placeNodes places the first node on top and special-cases one and two nodes", () => {
  const [first, ...others] = placeNodes(5, 800, Infinity, false).nodes;
  assert.ok(others.every(({ y }) => y > first.y));
  const [a, b] = placeNodes(2, 800, Infinity, false).nodes;
  assert.ok(Math.abs(a.y - b.y) < 1e-9 && a.x < b.x);
  assert.equal(placeNodes(1, 800, Infinity, false).nodes[0].x, 400);
});

test("messageCurve runs from the edge of the sender to just before the receiver", () => {
  for (let n = 2; n <= 9; n++) {
    const ring = placeNodes(n, 800, Infinity, false);
    for (let lane = 0; lane < 7; lane++) {
      const [x0, y0, , , x1, y1] = messageCurve({ from: 0, to: n - 1, lane }, ring);
      const from = ring.nodes[0];
      const to = ring.nodes[n - 1];
      assert.ok(Math.abs(Math.hypot(x0 - from.x, y0 - from.y) - ring.r) < 1e-6);
      assert.ok(Math.abs(Math.hypot(x1 - to.x, y1 - to.y) - ring.r - 8) < 1e-6);
    }
  }
});

test("a ring is crowded once it is so flat that labels would cover nodes", () => {
  assert.ok(!placeNodes(12, 700, Infinity, false).isCrowded);
  assert.ok(placeNodes(12, 700, 400, false).isCrowded);
  assert.ok(!placeNodes(5, 700, 400, false).isCrowded);
});

test("each lane has a different curve", () => {
  const ring = placeNodes(5, 800, Infinity, false);
  const bends = [0, 1, 2, 3, 4].map((lane) =>
    messageCurve({ from: 0, to: 2, lane }, ring).slice(2, 4).join(),
  );
  assert.equal(new Set(bends).size, 5);
});

test("paths and angles are rounded to one decimal place", () => {
  assert.equal(curveToPath([0, 0.04, 1.26, 2, 3, 4]), "M0 0Q1.3 2 3 4");
  assert.equal(toDegrees(Math.PI / 3), 60);
});
