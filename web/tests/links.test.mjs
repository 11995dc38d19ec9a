import assert from "node:assert/strict";
import test from "node:test";
import { decode, encode } from "../lab/player/links.ts";

test("links round-trip, even with brackets in strings", async () => {
  const run = { version: 1, events: [["propose", 0, 0, "[".repeat(100)]] };
  assert.deepEqual(await decode(await encode(run)), run);
});

test("links reject deeply nested data", async () => {
  const deep = JSON.parse(`{"events":${"[".repeat(4000)}${"]".repeat(4000)}}`);
  const link = await encode(deep);
  assert.ok(link.length < 1000, "deep nesting compresses below the length limit");
  await assert.rejects(decode(link), /nested too deeply/);
});
