import assert from "node:assert/strict";
import test from "node:test";
import { openAnswers } from "../book/editor/notebook_answers.ts";

function clearStorage() {
  const texts = new Map();
  const getItem = (name) => texts.get(name) ?? null;
  globalThis.window = { localStorage: { getItem, setItem: (name, text) => texts.set(name, text) } };
}

/** Open a notebook whose file has some metadata. */
function open(metadata, path = "a.ipynb") {
  const listeners = {};
  const answers = openAnswers(
    {
      getPath: () => path,
      getMetadata: () => structuredClone(metadata),
      setMetadata(key, value) {
        metadata = value;
        listeners.change(key);
      },
      onMetadataChange: (listener) => (listeners.change = listener),
      onWrite: (listener) => (listeners.write = listener),
      onWriteFailure: (listener) => (listeners.fail = listener),
    },
    () => {},
  );
  const write = (written = metadata) => listeners.write({ consensus_lab: written });
  function revert(file) {
    metadata = file;
    listeners.change("consensus_lab");
  }
  return { ...answers, write, fail: listeners.fail, revert, getMetadata: () => metadata };
}

const encode = (code) => ({ version: 1, answers: { task: { code } } });
const recover = (code, path) => open(encode(code), path).getRecovered("task")?.code;

test("an unsaved edit is recovered only in its notebook, on top of the same text", () => {
  clearStorage();
  open(encode("stored")).store("task", { code: "edited" });
  assert.equal(recover("stored"), "edited");
  assert.equal(recover("stored", "b.ipynb"), undefined);
  assert.equal(recover("another student's"), undefined);
});

test("an edit during a write is recovered on top of what was written", () => {
  clearStorage();
  const notebook = open(encode("stored"));
  notebook.store("task", { code: "written" });
  notebook.store("task", { code: "later" });
  notebook.write(encode("written"));
  assert.equal(recover("written"), "later");
  notebook.write();
  assert.equal(recover("written"), undefined);
});

test("an edit that was reverted is not recovered", () => {
  clearStorage();
  const notebook = open(encode("stored"));
  notebook.store("task", { code: "unwanted" });
  notebook.revert(encode("stored"));
  assert.equal(recover("stored"), undefined);
});

test("damaged metadata is ignored, and stays in the file when an answer is stored", () => {
  clearStorage();
  for (const damaged of [null, 7, "text", [1], {}, { version: 1, answers: [] }, { version: "1" }]) {
    const notebook = open(damaged);
    assert.equal(notebook.getStored("task"), undefined);
    notebook.store("task", {});
    assert.deepEqual(notebook.getMetadata(), damaged);
    notebook.store("task", { code: "new" });
    assert.deepEqual(notebook.getMetadata(), { ...encode("new"), unreadable: [damaged] });
  }
});

test("storing an answer keeps the others, and a damaged one that it replaces", () => {
  clearStorage();
  const others = { good: { code: "x", extra: 1 }, bad: 5 };
  const notebook = open({
    version: 1,
    note: "kept",
    answers: { ...others, task: { code: ["a"] } },
  });
  assert.equal(notebook.getStored("task"), undefined);
  notebook.store("task", { code: "new" });
  assert.deepEqual(notebook.getMetadata(), {
    version: 1,
    note: "kept",
    answers: { ...others, task: { code: "new" } },
    unreadable: [{ task: { code: ["a"] } }],
  });
});

test("an answer with Windows's line endings is the same answer", () => {
  clearStorage();
  const notebook = open(encode("a\r\nb"));
  notebook.store("task", { code: "a\nb" });
  assert.deepEqual(notebook.getMetadata(), encode("a\r\nb"));
});

test("an answer that a failed save has left out is unsaved until a save succeeds", () => {
  clearStorage();
  const answers = open(encode("stored"));
  for (const code of ["first", "second"]) {
    answers.store("task", { code });
    assert.ok(!answers.hasFailedToSave("task"));
    answers.fail();
    answers.store("task", { code: `${code}!` });
    assert.ok(answers.hasFailedToSave("task") && !answers.hasFailedToSave("other"));
    answers.write();
    assert.ok(!answers.hasFailedToSave("task"));
  }
});
