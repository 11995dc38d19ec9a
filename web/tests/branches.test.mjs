import assert from "node:assert/strict";
import test from "node:test";
import {
  matchesMove,
  describeBranch,
  lastCommonStep,
  findBranch,
  findClosestBranch,
  inheritChoices,
} from "../lab/player/branches.ts";

const propose = (node, value) => ({
  kind: "propose",
  node,
  value,
  text: `${node} proposes something`,
});
const deliver = (msg) => ({ kind: "deliver", node: 1, msg, text: "a delivery" });
const timeout = (node, name) => ({ kind: "timeout", node, name, text: "a timer" });
const BRANCHES = [
  { steps: [propose(0, "red"), deliver(1), deliver(2), deliver(3)] },
  { fork: { branch: 0, step: 2 }, steps: [propose(0, "red"), deliver(1), deliver(5)] },
  { fork: { branch: 1, step: 1 }, steps: [propose(0, "red"), timeout(2, "tie")] },
  {
    fork: { branch: 0, step: 3 },
    steps: [propose(0, "red"), deliver(1), deliver(2), { kind: "drop", msg: 3, node: 1, text: "" }],
  },
];

test("lastCommonStep finds the earliest fork", () => {
  assert.equal(lastCommonStep(BRANCHES, 0, 1), 2);
  assert.equal(lastCommonStep(BRANCHES, 1, 3), 2);
  assert.equal(lastCommonStep(BRANCHES, 2, 0), 1);
  assert.equal(lastCommonStep(BRANCHES, 2, 1), 1);
  assert.equal(lastCommonStep(BRANCHES, 0, 0), Infinity);
});

test("matchesMove compares fields and ignores text", () => {
  assert.ok(matchesMove(propose(0, "red"), { kind: "propose", node: 0, value: "red" }));
  assert.ok(
    !matchesMove(
      { ...propose(0, "blue"), text: "A proposes red" },
      { kind: "propose", node: 0, value: "red" },
    ),
  );
  assert.ok(!matchesMove(propose(0, "red"), { kind: "propose", node: 1, value: "red" }));
  assert.ok(matchesMove(timeout(2, "tie"), { kind: "timeout", node: 2, name: "tie" }));
  assert.ok(
    !matchesMove(
      { ...timeout(2, "lease"), text: "C: (tie)" },
      { kind: "timeout", node: 2, name: "tie" },
    ),
  );
  assert.ok(
    matchesMove(deliver(4), { kind: "deliver", msg: 4 }) &&
      !matchesMove(deliver(4), { kind: "drop", msg: 4 }),
  );
  assert.ok(!matchesMove(undefined, { kind: "crash", node: 0 }));
});

test("findBranch matches the same event at the fork, or a later drop", () => {
  assert.equal(findBranch(BRANCHES, 0, { kind: "deliver", msg: 5 }, 2), 1);
  assert.equal(findBranch(BRANCHES, 0, { kind: "deliver", msg: 5 }, 1), -1);
  assert.equal(findBranch(BRANCHES, 0, { kind: "drop", msg: 3 }, 1), 3);
  assert.equal(findBranch(BRANCHES, 1, { kind: "timeout", node: 2, name: "tie" }, 1), 2);
});

test("describeBranch names the fork point", () => {
  assert.equal(describeBranch(BRANCHES[0], 0), "Branch 1: the original run");
  assert.equal(describeBranch(BRANCHES[1], 1), "Branch 2: a delivery, after event 2 of branch 1");
  assert.equal(
    describeBranch({ fork: { branch: 0, step: 7 }, steps: [] }, 2),
    "Branch 3: ends, after event 7 of branch 1",
  );
});

test("a link with the system's own budgets is a fork of the run that lifts them", () => {
  const events = [
    ["timeout", 1],
    ["crash", 2],
  ];
  const system = { n: 3, crashes: null, restarts: 0, timeouts: null };
  const seeds = [[{ run: { system, events, commands: [7] } }]];
  const old = { system: { ...system, crashes: 0, timeouts: 2 }, events: events.slice(0, 1) };
  assert.equal(findClosestBranch(seeds, old).step, 1);
  assert.deepEqual(inheritChoices(seeds, old), {
    ...old,
    system,
    commands: [7],
  });

  const other = { ...old, system: { ...old.system, n: 4 } };
  assert.equal(findClosestBranch(seeds, other), undefined);
  assert.equal(inheritChoices(seeds, other), other);
});
