import assert from "node:assert/strict";
import test from "node:test";
import { createStore, isRecord } from "../lab/shared/store.ts";

function stubStorage(texts) {
  globalThis.window = {
    localStorage: {
      getItem: (name) => texts[name] ?? null,
      setItem: (name, text) => {
        texts[name] = text;
      },
    },
  };
  return texts;
}

test("a store treats invalid data as empty", () => {
  for (const text of ["[1]", "7", '"red"', "null", "{", "true"]) {
    stubStorage({ "consensus-lab x": text });
    assert.deepEqual(createStore("localStorage", "x", (record) => record).read(), {}, text);
  }
  stubStorage({ "consensus-lab x": '{"a":1,"b":"two"}' });
  const keepStrings = (record) =>
    Object.fromEntries(Object.entries(record).filter(([, value]) => typeof value === "string"));
  assert.deepEqual(createStore("localStorage", "x", keepStrings).read(), { b: "two" });
});

test("a store tolerates unavailable storage", () => {
  globalThis.window = {
    get localStorage() {
      throw new Error("refused");
    },
  };
  const store = createStore("localStorage", "x", (record) => record);
  assert.deepEqual(store.read(), {});
  store.write({ a: 1 });
  assert.ok(isRecord({}) && !isRecord([]) && !isRecord(null));
});
