import assert from "node:assert/strict";
import test from "node:test";
import { findCuts, isBlocked } from "../lab/scene/network.ts";

test("a link is blocked during any of its outages, and listed once", () => {
  const outages = [
    [1, 3, [[0, 1]]],
    [2, 4, [[0, 1]]],
    [5, null, [[1, 0]]],
  ];
  const run = { run: { outages }, simulatedTimes: [0, 2, 4, 9] };
  const steps = [...run.simulatedTimes.keys()];
  assert.deepEqual(
    steps.map((k) => findCuts(run, k)),
    [[], [[0, 1]], [], [[1, 0]]],
  );
  assert.deepEqual(
    steps.map((k) => isBlocked(run, { from: 0, to: 1 }, k)),
    [false, true, false, false],
  );
});
