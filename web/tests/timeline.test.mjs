import assert from "node:assert/strict";
import test from "node:test";
import * as timeline from "../lab/scene/timeline.ts";

const { bisect, createSpanIndex } = timeline;
const stepsAt = (...times) => times.map((t) => ({ t }));
const gaps = (displayTimes) => displayTimes.slice(1).map((u, k) => u - displayTimes[k]);

test("buildTimeline spreads out simultaneous steps and shortens idle periods", () => {
  const { simulatedTimes, displayTimes } = timeline.buildTimeline(stepsAt(0, 0, 0, 1, 50, 51));
  assert.deepEqual(simulatedTimes, [0, 0, 0, 0, 1, 50, 51]);
  assert.equal(displayTimes[0], -timeline.LEAD);
  for (const gap of gaps(displayTimes))
    assert.ok(gap > 0 && gap <= timeline.MAX_GAP + 1e-9, `${gap}`);
  assert.ok(
    Math.abs(displayTimes[5] - displayTimes[4] - timeline.MAX_GAP) < 1e-9,
    "49 units of waiting",
  );
  assert.ok(
    Math.abs(displayTimes[6] - displayTimes[5] - 1) < 1e-9,
    "spacing after an idle period is preserved",
  );
});

test("buildTimeline handles runs of zero duration", () => {
  assert.deepEqual(
    gaps(timeline.buildTimeline(stepsAt(0, 0)).displayTimes).map((gap) => gap > 0.29),
    [true, true],
  );
  assert.deepEqual(timeline.buildTimeline([]), {
    simulatedTimes: [0],
    displayTimes: [-timeline.LEAD],
  });
});

test("bisect finds the last element <= x", () => {
  const list = [0, 1, 1, 4];
  assert.deepEqual(
    [-1, 0, 0.5, 1, 3, 4, 9].map((x) => bisect(list, x)),
    [0, 0, 0, 2, 2, 3, 3],
  );
});

test("the span index matches a linear scan", () => {
  const stepCount = 200;
  let seed = 7;
  function random(limit) {
    seed = (seed * 48271) % 2147483647; // a Lehmer generator, so that the test is repeatable
    return seed % limit;
  }
  const items = Array.from({ length: 300 }, () => {
    const first = random(stepCount);
    return { first, last: Math.min(stepCount, first + random(90)) };
  });
  const findItems = createSpanIndex(items, stepCount);
  for (let i = 0; i < 50; i++) {
    const first = random(stepCount);
    const last = Math.min(stepCount, first + random(60));
    const expected = items.filter((item) => item.first <= last && item.last >= first);
    const actual = findItems(first, last);
    assert.equal(actual.length, expected.length);
    assert.deepEqual(new Set(actual), new Set(expected));
  }
});
