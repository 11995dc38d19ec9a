import assert from "node:assert/strict";
import test from "node:test";
import { abbreviateNames, shortenNames, splitLongWords, wrapText } from "../lab/shared/fitting.ts";

const within = (length) => (text) => [...text].length <= length;

test("a value wraps after a comma if it can", () => {
  assert.deepEqual(wrapText("{0: 2, 1: 0}", within(12), 3), ["{0: 2, 1: 0}"]);
  assert.deepEqual(wrapText("{0: 2, 1: 0}", within(10), 3), ["{0: 2,", "1: 0}"]);
});

test("a long word wraps after punctuation, or else anywhere", () => {
  const lines = wrapText("Entry(view=0, command=balance=100)", within(13), 3);
  assert.deepEqual(lines, ["Entry(view=0,", "command=", "balance=100)"]);
  assert.deepEqual(wrapText("abcdefg", within(3), 3), ["abc", "def", "g"]);
});

test("a value that is too long ends in an ellipsis", () => {
  assert.deepEqual(wrapText(`[${"10, ".repeat(250)}]`, within(8), 2), ["[10, 10,", "10, 10,…"]);
  assert.deepEqual(wrapText("abc", within(0), 3), ["a…"]);
});

test("only the names that don't fit are cut", () => {
  assert.deepEqual(shortenNames(["Coordinator", "Stock"], within(6)), ["Coord…", "Stock"]);
});

test("names that start alike keep their ends", () => {
  assert.deepEqual(shortenNames(["replica-1", "replica-2"], within(6)), ["repl…1", "repl…2"]);
  const sides = ["acked_by_left", "acked_by_right"];
  assert.deepEqual(shortenNames(sides, within(9)), ["acke…left", "ack…right"]);
});

test("names differ at any width", () => {
  const names = ["eu-west-1-db", "eu-east-1-db", "eu-west-2-db", "eu", "Boston", "Berlin"];
  for (let length = 0; length < 13; length++)
    assert.equal(new Set(shortenNames(names, within(length))).size, names.length);
});

test("only a long word of a caption may break after a parenthesis or an equals sign", () => {
  assert.deepEqual(splitLongWords("A sets x=1 in Put(x=1)."), ["A sets x=1 in Put(x=1)."]);
  assert.deepEqual(splitLongWords("A sends Accept(ballot=Ballot(), x=1)."), [
    "A sends Accept(",
    "ballot=",
    "Ballot(), x=1).",
  ]);
});

test("names that don't fit become the briefest initials that differ", () => {
  const abbreviate = (...names) => abbreviateNames(names, within(4));
  assert.deepEqual(abbreviate("Learner", "Acc1"), ["L", "Acc1"]);
  assert.deepEqual(abbreviate("Backup 1", "Backup 12"), ["B1", "B12"]);
  assert.deepEqual(abbreviate("us-east", "us-west"), ["ue", "uw"]);
  assert.deepEqual(abbreviate("Plato", "P"), ["Pl", "P"]);
  assert.deepEqual(abbreviate("serverx", "servery"), ["se…x", "se…y"]);
});
