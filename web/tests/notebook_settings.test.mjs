import assert from "node:assert/strict";
import { test } from "node:test";
import { openAnswers } from "../book/editor/notebook_answers.ts";

/* Open a notebook that has an answer for the playground, and list what is written to it. */
function open(playground) {
  const writes = [];
  const notebook = {
    getPath: () => "mine.ipynb",
    getMetadata: () => writes.at(-1) ?? { version: 1, answers: { playground } },
    setMetadata: (_key, value) => writes.push(value),
    onWrite() {},
    onWriteFailure() {},
    onMetadataChange() {},
  };
  return { answers: openAnswers(notebook, () => {}), writes };
}

test("the playground's settings are stored with its answer, unless they are the defaults", () => {
  const { answers, writes } = open({ code: "x" });
  answers.store("playground", { code: "x", settings: { crashes: 1 } });
  answers.store("playground", { code: "x", settings: {} });
  assert.deepEqual(
    writes.map((metadata) => metadata.answers.playground),
    [{ code: "x", settings: { crashes: 1 } }, { code: "x" }],
  );
});

test("the same settings in another order don't change the notebook", () => {
  const { answers, writes } = open({ settings: { crashes: 1, n: 2 } });
  answers.store("playground", { settings: { n: 2, crashes: 1 } });
  assert.deepEqual(writes, []);
});

test("damaged settings don't hide the code", () => {
  assert.equal(open({ code: "x", settings: 3 }).answers.getStored("playground").code, "x");
});
