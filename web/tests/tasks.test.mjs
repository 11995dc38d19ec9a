import assert from "node:assert/strict";
import test from "node:test";
import { createRetryableError } from "../lab/shared/values.ts";
import { Tasks } from "../lab/ui/tasks.ts";

const settle = () => new Promise(setImmediate);

/** Return tasks whose requests wait for the test to reply. */
function createTasks() {
  const requests = [];
  const finished = [];
  const tasks = new Tasks(
    ({ type }, { signal }) => new Promise((reply) => requests.push({ type, signal, reply })),
  );
  const click = (type) =>
    void tasks.run(type, `do ${type}`, async (ask) => finished.push(await ask({ type })));
  return { tasks, click, requests, finished };
}

test("tasks run one at a time and in order, and a repeated click isn't queued twice", async () => {
  const { tasks, click, requests, finished } = createTasks();
  ["a", "b", "a"].forEach(click);
  await settle();
  assert.deepEqual([requests.length, tasks.isPending("a"), tasks.isPending("b")], [1, true, true]);
  assert.equal(tasks.status.value.text, "Asking Python to do a");
  for (const i of [0, 1]) {
    requests[i].reply(requests[i].type);
    await settle();
  }
  assert.deepEqual([finished, tasks.isPending(), tasks.status.value], [["a", "b"], false, null]);
});

test("a failure says that the waiting tasks were dropped", async () => {
  const { tasks, click, requests } = createTasks();
  ["a", "b"].forEach(click);
  await settle();
  requests[0].reply({ error: "No." });
  await settle();
  assert.equal(tasks.status.value.text, "No. Your later actions were canceled.");
  assert.deepEqual([requests.length, tasks.isPending()], [1, false]);
});

test("a retry repeats the failed task and those that were waiting, in order", async () => {
  const { tasks, click, requests, finished } = createTasks();
  ["a", "b"].forEach(click);
  await settle();
  requests[0].reply(Promise.reject(createRetryableError("Offline.")));
  await settle();
  const { text, retry } = tasks.status.value;
  assert.deepEqual([text, tasks.isPending()], ["Offline.", false]);
  retry();
  retry(); // a double click
  for (const i of [1, 2]) {
    await settle();
    requests[i].reply(requests[i].type);
  }
  await settle();
  assert.deepEqual([finished, tasks.isPending()], [["a", "b"], false]);
});

test("a canceled task ignores its reply, and doesn't hold up later ones", async () => {
  const { tasks, click, requests, finished } = createTasks();
  click("a");
  await settle();
  tasks.reset();
  click("a");
  await settle();
  requests.forEach(({ reply }, i) => reply(`reply ${i}`));
  await settle();
  assert.deepEqual([requests[0].signal.aborted, finished], [true, ["reply 1"]]);
});
