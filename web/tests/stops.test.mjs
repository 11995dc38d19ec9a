import assert from "node:assert/strict";
import { test } from "node:test";
import { countEarlierMoments } from "../lab/figure/links.ts";
import { chooseMoments, chooseMomentsAfterFork, listCaptions } from "../lab/player/stops.ts";

const steps = [
  { kind: "crash", caption: "A crashes." },
  { kind: "timeout", caption: "C times out." },
  { kind: "crash", caption: "B crashes." },
  { kind: "restart", caption: "B restarts.", outages: ["The partition heals."] },
  { kind: "timeout", caption: "B times out." },
];

test("a step's caption begins with the changes to the network", () => {
  assert.equal(listCaptions({ steps })[4], "The partition heals. B restarts.");
});

test("a recorded fork stops around its first step, and keeps a shared caption", () => {
  const moments = [[5, "B and C time out."]];
  const chosen = chooseMoments({ steps, stepCount: 5, moments, fork: { step: 0 } }, true);
  assert.deepEqual(
    chosen.map(({ text }) => text),
    ["The run starts here.", "A crashes.", "B and C time out."],
  );
});

/* Return a run in which the reader chose some steps, and which was simulated from step 3. */
const createFork = (...chosen) => ({
  steps: steps.map((step, i) => (chosen.includes(i + 1) ? { ...step, by: "reader" } : step)),
  stepCount: 5,
  moments: [
    [4, "The news."],
    [5, "The end."],
  ],
  fork: { step: 3 },
});

test("a figure has a step for each of the reader's moves, even before the last fork", () => {
  const listMoments = (run) => chooseMomentsAfterFork(run).map(({ k }) => k);
  assert.deepEqual(listMoments(createFork()), [4, 5]);
  assert.deepEqual(listMoments(createFork(3)), [3, 4, 5]);
  assert.deepEqual(listMoments(createFork(1, 3)), [1, 3, 4, 5]);
});

test("a reader's fork pauses only where Python says", () => {
  const run = { ...createFork(), fork: { step: 1 } };
  assert.deepEqual(
    chooseMomentsAfterFork(run, false).map(({ text }) => text),
    ["The news.", "The end."],
  );
});

test("a link's first step is the one after the fork", () => {
  for (const value of [createFork(), createFork(3), createFork(1, 3)]) {
    const index = countEarlierMoments({ run: { value }, isRecorded: false });
    assert.equal(chooseMomentsAfterFork(value)[index].k, 4);
  }
});
