import assert from "node:assert/strict";
import test from "node:test";
import {
  isInFlight,
  getOutcome,
  indexScene,
  remainingBudget,
  formatMessage,
} from "../lab/scene/run.ts";
import { lifelineSpans, timerSpans } from "../lab/views/spacetime/spans.ts";

const nodeState = (state, value = null, extra = {}) => ({
  state,
  value,
  status: state,
  fields: [["vote", value ?? "none"]],
  ...extra,
});
const scene = {
  title: "A vote",
  names: ["A", "B"],
  values: [
    ["red", 0],
    ["blue", 1],
  ],
  nodes: [nodeState("undecided"), nodeState("undecided")],
  steps: [
    {
      t: 0,
      kind: "propose",
      node: 0,
      value: "red",
      set: { 0: nodeState("voted", "red", { timers: [["tie", 0, 3]] }) },
    },
    { t: 1, kind: "crash", node: 1, set: { 1: nodeState("crashed") } },
    { t: 2, kind: "restart", node: 1, set: { 1: nodeState("undecided") } },
    {
      t: 3,
      kind: "deliver",
      node: 1,
      msg: 0,
      set: { 1: { ...nodeState("decided", "red"), fields: [["heard", "A"]] } },
    },
    { t: 4, kind: "drop", node: 1, msg: 1, set: {} },
  ],
  messages: [
    [0, 1, "VoteFor", "red", 1, 4, "deliver"],
    [0, 1, "VoteFor", "green", 1, 5, "drop", [], ["green"]],
    [1, 0, "Ack", null, 4, null, null],
  ],
  properties: [
    { name: "Agreement", violated: 4, between: [0, 1] },
    { name: "Validity", violated: null, between: [] },
  ],
  valency: [
    [0, ["red", "blue"]],
    [3, ["red"]],
    [4, null],
  ],
  budgets: { crash: 2, timeout: null },
};
const run = indexScene(scene);

test("a quiet violation is only a verdict", () => {
  const properties = scene.properties.map((property) => ({ ...property, quiet: true }));
  const quiet = indexScene({ ...scene, properties });
  assert.deepEqual([run.violations.length, run.conflicts.length], [1, 1]);
  assert.deepEqual([quiet.violations, quiet.conflicts, quiet.properties], [[], [], properties]);
});

test("indexScene carries unchanged fields forward", () => {
  assert.equal(run.states.length, 6);
  assert.deepEqual(
    run.states.map((row) => row[1].state),
    ["undecided", "undecided", "crashed", "undecided", "decided", "decided"],
  );
  assert.deepEqual(run.states[4][1].fields, [
    ["vote", "none"],
    ["heard", "A"],
  ]);
  assert.equal(run.states[5], run.states[4], "a step that changes nothing shares the state");
});

test("possible outcomes carry forward until they change", () => {
  assert.deepEqual(run.valency, [
    ["red", "blue"],
    ["red", "blue"],
    ["red", "blue"],
    ["red"],
    null,
    null,
  ]);
});

test("slot maps known, unknown and absent values", () => {
  assert.deepEqual(["red", "blue", "green", null, ""].map(run.slot), [0, 1, 4, "none", "none"]);
});

test("display times and steps convert both ways", () => {
  for (let k = 0; k <= run.stepCount; k++) {
    assert.equal(run.stepAt(run.displayTimes[k]), k);
    if (k)
      assert.ok(
        Math.abs(
          run.toDisplayTime(run.simulatedTimes[k]) -
            run.displayTimes[run.simulatedTimes.lastIndexOf(run.simulatedTimes[k])],
        ) < 1e-9,
      );
  }
});

test("a message is in flight from the step that sends it until the one that ends it", () => {
  const [late, lost] = run.messages;
  assert.ok(
    isInFlight(late, 1) && isInFlight(late, 3) && !isInFlight(late, 4) && !isInFlight(late, 0),
  );
  assert.equal(formatMessage(lost), "VoteFor green");
});

test("getOutcome tells what has become of a message", () => {
  const getOutcomes = (k) => run.messages.map((message) => getOutcome(run, message, k));
  assert.deepEqual(getOutcomes(3), [null, null, null]);
  assert.deepEqual(getOutcomes(4), ["received", null, null]);
  assert.deepEqual(getOutcomes(), ["received", "lost", null]);
});

test("a timer that is reset stays on the same level", () => {
  const setTimer = (t) => ({
    t,
    kind: "timeout",
    node: 0,
    set: { 0: nodeState("voted", "red", { timers: [["tie", t, t + 3]] }) },
  });
  const reset = indexScene({ ...scene, steps: [setTimer(0), setTimer(1)], messages: [] });
  assert.deepEqual(
    timerSpans(reset, 0).map(({ first, last, level }) => [first, last, level]),
    [
      [1, 2, 0],
      [2, 2, 0],
    ],
  );
});

test("lifelineSpans and timerSpans return step ranges", () => {
  assert.deepEqual(
    lifelineSpans(run, 1).map(({ first, last, state }) => [first, last, state.state]),
    [
      [0, 2, "undecided"],
      [2, 3, "crashed"],
      [3, 4, "undecided"],
      [4, 6, "decided"],
    ],
  );
  assert.deepEqual(timerSpans(run, 0), [{ first: 1, last: 5, due: 3, hasEnded: false, level: 0 }]);
});

test("remainingBudget counts down and supports unlimited budgets", () => {
  assert.equal(remainingBudget(run, 5, "crash"), 1);
  assert.equal(remainingBudget(run, 1, "crash"), 2);
  assert.equal(remainingBudget(run, 5, "timeout"), Infinity);
});

test("violations and conflicts list only violated properties", () => {
  assert.deepEqual(
    run.violations.map(({ name }) => name),
    ["Agreement"],
  );
  assert.equal(run.conflicts.length, 1);
});
