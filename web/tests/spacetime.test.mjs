import assert from "node:assert/strict";
import test from "node:test";
import { wrapPair } from "../lab/views/spacetime/lines.ts";
import { findEdgePoints, placeNotes } from "../lab/views/spacetime/placement.ts";

/** Every character is 10 pixels wide. */
const ruler = {
  width: (text) => 10 * text.length,
  truncate: (text, width) =>
    10 * text.length <= width ? text : `${text.slice(0, width / 10 - 1)}…`,
};

test("a value wraps between its items, and ends in an ellipsis if it is too long", () => {
  const wrap = (value, width, maxLines) =>
    wrapPair(ruler, ["muted", "acks"], ["strong", value], width, maxLines).map((line) =>
      line.map(([_style, text]) => text).join(" "),
    );
  assert.deepEqual(wrap("{0: 2, 1: 0}", 200, 3), ["acks {0: 2, 1: 0}"]);
  assert.deepEqual(wrap("{0: 2, 1: 0}", 100, 3), ["acks", "{0: 2,", "1: 0}"]);
  assert.deepEqual(wrap("{0: 2, 1: 0}", 100, 2), ["acks", "{0: 2, 1:…"]);
  assert.deepEqual(wrap("{0: 2, 1: 0}", 104, 1), ["acks {0: 2…"]);
  assert.deepEqual(wrap("[unbreakable, 1]", 100, 3), ["acks", "[unbreaka…"]);
});

test("a long name wraps at an underscore, unless that would cut its value", () => {
  const wrap = (value, maxLines) =>
    wrapPair(ruler, ["muted", "last_seen_term"], ["strong", value], 100, maxLines).map((line) =>
      line.map(([_style, text]) => text).join(" "),
    );
  assert.deepEqual(wrap("0", 2), ["last_seen_", "term 0"]);
  assert.deepEqual(wrap("12345678", 3), ["last_seen_", "term", "12345678"]);
  assert.deepEqual(wrap("12345678", 2), ["last_seen…", "12345678"]);
});

const createNote = (x) => ({
  forms: [
    { width: 100, height: 10, maxCrossings: 2 },
    { width: 20, height: 10, maxCrossings: 2 },
  ],
  listPlaces: () => [{ x, y: 0, cost: 0 }],
});
function listWidths(notes, { obstacles = [], strokes = [] } = {}) {
  const placed = placeNotes([notes], { left: 0, right: 500, obstacles, strokes });
  return notes.map((note) => placed.get(note)?.box.width);
}

test("a note grows only into the room that the others leave", () => {
  assert.deepEqual(listWidths([100, 130, 135, 300].map(createNote)), [20, 20, undefined, 100]);
});

test("a note covers no obstacle, and few lines", () => {
  const obstacles = [{ x: 140, y: 0, width: 4, height: 4 }];
  assert.deepEqual(listWidths([createNote(100)], { obstacles }), [20]);
  const strokes = [70, 120, 130].map((x) => ({ start: { x, y: -50 }, end: { x, y: 50 } }));
  assert.deepEqual(listWidths([createNote(100)], { strokes }), [20]);
  assert.deepEqual(listWidths([createNote(100)], { strokes: strokes.slice(1) }), [100]);
});

test("a note takes a shorter form where a longer one would mislead", () => {
  const getCost = ({ width }) => (width > 50 ? Infinity : 0);
  assert.deepEqual(listWidths([{ ...createNote(100), getCost }]), [20]);
});

test("a note's dots are where its arrow crosses its edge", () => {
  const stroke = { start: { x: 10, y: -64 }, end: { x: 10, y: 64 } };
  assert.deepEqual(findEdgePoints(stroke, { x: 0, y: 0, width: 100, height: 20 }, 9), [
    { x: 10, y: -10 },
    { x: 10, y: 10 },
  ]);
});
