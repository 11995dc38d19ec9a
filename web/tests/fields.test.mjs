import assert from "node:assert/strict";
import test from "node:test";
import { getCandidates, shareRows } from "../lab/views/fields.ts";

/** Return a context for one node with the fields a to e. Each step changes those in a string. */
function createContext(changes, properties = []) {
  const steps = changes.map((names) => ({
    set: { 0: { fields: [...names].map((n) => [n, []]) } },
  }));
  return { run: { telling: [[..."abcde"]], steps, properties } };
}

function listRows(changes, properties) {
  const { getNames } = shareRows(createContext(changes, properties), 0, 4);
  return ["", ...changes].map((_, k) => getNames(k).join(""));
}

test("a note counts the fields that have no row", () => {
  assert.equal(shareRows(createContext([]), 0, 5).note, "");
  assert.equal(shareRows(createContext([]), 0, 4).note, "+2 more");
});

test("a changed field replaces the longest idle one, and the others stay put", () => {
  assert.deepEqual(listRows(["a", "d", "e", "e", "ab"]), [
    "abc",
    "abc",
    "abd",
    "aed",
    "aed",
    "aeb",
  ]);
});

test("the fields that a violated property reads stay in view, unless it is quiet", () => {
  const reads = [[0, "e"]];
  assert.deepEqual(listRows(["abcd", "cd"], [{ reads }]), ["abe", "abe", "dce"]);
  assert.deepEqual(listRows([], [{ reads, quiet: true }]), ["abc"]);
});

test("chosen fields, and those of an older scene, are left alone", () => {
  assert.equal(getCandidates({ ...createContext([]), fields: [["a"]] }, 0), null);
  assert.equal(getCandidates({ run: {} }, 0), null);
});
