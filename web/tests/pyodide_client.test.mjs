import assert from "node:assert/strict";
import test, { beforeEach, mock } from "node:test";
import { PyodideClient } from "../book/hosts/pyodide_client.ts";

/* Fake workers whose replies are scripted by each test. */
let workers = [];
class FakeWorker {
  messages = [];
  terminated = false;
  constructor() {
    workers.push(this);
  }
  postMessage(message) {
    this.messages.push(message);
  }
  terminate() {
    this.terminated = true;
  }
  emit(data) {
    this.onmessage({ data });
  }
  get requestIds() {
    return this.messages.filter(({ id }) => id).map(({ id }) => id);
  }
}
globalThis.location = { protocol: "http:" };
mock.method(console, "info", () => {});
mock.timers.enable({ apis: ["setTimeout"] });

const createClient = () =>
  new PyodideClient(() => new FakeWorker(), { urls: { wheel: "w.whl" } }).request;
let request;
beforeEach(() => {
  workers = [];
  request = createClient();
});
/* Resolve to a promise's JSON value or its error message. */
const outcome = (promise) => promise.then(JSON.stringify, (error) => error.message);
const settled = async (promise) =>
  Promise.race([promise, new Promise((done) => setImmediate(done, "still waiting"))]);

test("replies are matched to their requests", async () => {
  const [first, second] = [request({ type: 1 }), request({ type: 2 })].map(outcome);
  const [worker] = workers;
  worker.emit({ ready: true });
  worker.emit({ id: 1, text: '{"a":1}' });
  worker.emit({ id: 2, text: '{"a":2}' });
  assert.deepEqual([await first, await second], ['{"a":1}', '{"a":2}']);
  mock.timers.tick(1_000_000);
  assert.equal(workers.length, 1);
  assert.ok(!worker.terminated);
});

test("a request that is made while Python loads is told so", () => {
  const reports = [];
  const progress = (...report) => reports.push(report);
  outcome(request({ type: 1 }));
  workers[0].emit({ downloaded: 0.25 });
  outcome(request({ type: 2 }, { progress }));
  workers[0].emit({ downloaded: 0.5 });
  workers[0].emit({ starting: true });
  workers[0].emit({ ready: true });
  outcome(request({ type: 3 }, { progress }));
  assert.deepEqual(reports, [
    ["Loading Python", 0.25],
    ["Loading Python", 0.5],
    ["Starting Python", undefined],
    [null],
  ]);
  for (const id of [1, 2, 3]) workers[0].emit({ id, text: "1" });
});

test("each request has its own timeout", async () => {
  const [first, second] = [request({ type: 1 }), request({ type: 2 })].map(outcome);
  const [worker] = workers;
  worker.emit({ ready: true });
  worker.emit({ id: 1, text: "1" });
  assert.equal(await first, "1");
  mock.timers.tick(60_000);
  assert.match(await settled(second), /more than 60 seconds/);
  assert.ok(worker.terminated);
});

test("an unresponsive worker is replaced", async () => {
  const first = outcome(request({ type: 1 }));
  workers[0].emit({ ready: true });
  workers[0].emit({ id: 1, text: "1" });
  assert.equal(await first, "1");
  mock.timers.tick(1_000_000);
  const [second, third] = [request({ type: 2 }), request({ type: 3 })].map(outcome);
  mock.timers.tick(60_000);
  assert.match(await settled(second), /more than 60 seconds/);
  assert.ok(workers[0].terminated);
  workers[1].emit({ ready: true });
  assert.deepEqual(workers[1].requestIds, [3]);
  workers[1].emit({ id: 3, text: "3" });
  assert.equal(await settled(third), "3");
});

test("a timeout rejects one request and resends the rest", async () => {
  const [first, second] = [request({ type: 1 }), request({ type: 2 })].map(outcome);
  workers[0].emit({ ready: true });
  mock.timers.tick(60_000);
  assert.match(await settled(first), /stopped/);
  assert.ok(workers[0].terminated);
  workers[1].emit({ ready: true });
  assert.deepEqual(workers[1].requestIds, [2]);
  workers[1].emit({ id: 2, text: "2" });
  assert.equal(await settled(second), "2");
});

test("a crash or invalid reply restarts the worker", async () => {
  for (const bad of [{ crashed: "SystemExit: 1" }, { text: "no JSON" }, { text: "undefined" }]) {
    workers = [];
    request = createClient();
    const [first, second] = [request({ type: 1 }), request({ type: 2 })].map(outcome);
    workers[0].emit({ ready: true });
    workers[0].emit({ id: 1, ...bad });
    assert.match(await settled(first), /crashed/);
    assert.ok(workers[0].terminated);
    workers[1].emit({ ready: true });
    assert.deepEqual(workers[1].requestIds, [2]);
    assert.equal(await settled(second), "still waiting");
  }
});

test("a download may take any time, but fails once no data arrives", async () => {
  const failure = request({ type: 1 }).catch((error) => error);
  for (let percent = 0; percent < 100; percent++) {
    mock.timers.tick(29_000);
    workers[0].emit({ downloaded: percent / 100 });
  }
  assert.equal(await settled(failure), "still waiting");
  mock.timers.tick(30_000);
  const error = await settled(failure);
  assert.match(error.message, /has stalled/);
  assert.ok(error.again && workers[0].terminated);
});

test("a startup timeout is retryable", async () => {
  const error = await (async () => {
    const messages = request({ type: 1 }).catch((error) => error);
    workers[0].emit({ starting: true });
    mock.timers.tick(119_000);
    assert.equal(await settled(messages), "still waiting");
    mock.timers.tick(1000);
    return settled(messages);
  })();
  assert.match(error.message, /did not start within 2 minutes/);
  assert.ok(error.again && workers[0].terminated);
  const retry = outcome(request({ type: 1 }));
  workers[1].emit({ ready: true });
  workers[1].emit({ id: 2, text: "1" });
  assert.equal(await settled(retry), "1");
});

test("a failed start asks for a reload only if the server no longer has the wheel", async (t) => {
  const cases = [
    [async () => ({ status: 404 }), /Reload the page/, undefined],
    [async () => ({ status: 503 }), /Check your connection/, true],
    [() => Promise.reject(new TypeError("Failed to fetch")), /Check your connection/, true],
  ];
  const { mock: fetchMock } = t.mock.method(globalThis, "fetch");
  for (const [respond, message, again] of cases) {
    fetchMock.mockImplementation(respond);
    const failure = request({ type: 1 }).catch((error) => error);
    workers.at(-1).emit({ failed: "Python failed to start" });
    const error = await settled(failure);
    assert.match(error.message, message);
    assert.equal(error.again, again);
    assert.equal(fetchMock.calls.at(-1).arguments[0], "w.whl");
  }
});

test("canceling terminates the worker and ignores its late replies", async () => {
  const cancel = new AbortController();
  const first = outcome(request({ type: 1 }, { signal: cancel.signal }));
  const second = outcome(request({ type: 2 }));
  workers[0].emit({ ready: true });
  cancel.abort();
  assert.equal(await settled(first), "Canceled.");
  workers[0].emit({ id: 2, text: '"old"' });
  assert.equal(await settled(second), "still waiting");
  workers[1].emit({ ready: true });
  assert.deepEqual(workers[1].requestIds, [2]);
});

test("canceling during the download keeps it for the other requests", async () => {
  const cancel = new AbortController();
  const first = outcome(request({ type: 1 }, { signal: cancel.signal }));
  outcome(request({ type: 2 }));
  cancel.abort();
  assert.equal(await settled(first), "Canceled.");
  workers[0].emit({ ready: true });
  assert.deepEqual([workers.length, workers[0].requestIds], [1, [2]]);
});

test("canceling the only request stops the download", () => {
  const cancel = new AbortController();
  outcome(request({ type: 1 }, { signal: cancel.signal }));
  cancel.abort();
  assert.ok(workers[0].terminated);
});

test("an already canceled request starts no worker", async () => {
  const cancel = new AbortController();
  cancel.abort();
  assert.equal(
    await settled(outcome(request({ type: 1 }, { signal: cancel.signal }))),
    "Canceled.",
  );
  assert.equal(workers.length, 0);
});

test("a browser without WebAssembly is told so, and downloads nothing", async (t) => {
  const { WebAssembly } = globalThis;
  t.after(() => (globalThis.WebAssembly = WebAssembly));
  delete globalThis.WebAssembly;
  assert.match(await outcome(request({ type: 1 })), /needs WebAssembly/);
  assert.equal(workers.length, 0);
});
