import assert from "node:assert/strict";
import test from "node:test";
import { pluralize, joinWords, createRuler } from "../lab/shared/text.ts";

/* A fake canvas on which each character is half the font size wide. */
const measured = [];
globalThis.document = {
  createElement: () => ({
    getContext: () => ({
      font: "",
      measureText(text) {
        measured.push(text);
        return { width: (text.length * +/(\d+)px/.exec(this.font)[1]) / 2 };
      },
    }),
  }),
};

test("truncate adds an ellipsis only when needed", () => {
  const { width, truncate } = createRuler("serif");
  assert.equal(width("four", 10), 20);
  assert.equal(truncate("four", 20, 10), "four");
  assert.equal(truncate("four and more", 30, 10), "four…");
  assert.equal(truncate("abc", 1, 10), "a…");
});

test("truncating a long text takes few measurements", () => {
  const before = measured.length;
  assert.equal(createRuler("serif").truncate("w".repeat(500), 50, 10), "wwwwwwwww…");
  assert.ok(measured.length - before < 12);
});

test("text widths are cached", () => {
  const { width } = createRuler("serif");
  width("once", 12);
  const before = measured.length;
  width("once", 12);
  assert.equal(measured.length, before);
});

test("pluralize and joinWords format English text", () => {
  assert.deepEqual(
    [0, 1, 2, 1024].map((n) => pluralize(n, "event")),
    ["0 events", "1 event", "2 events", "1,024 events"],
  );
  assert.deepEqual([[], ["A"], ["A", "B"], ["A", "B", "C"]].map(joinWords), [
    "",
    "A",
    "A and B",
    "A, B, and C",
  ]);
});
