import assert from "node:assert/strict";
import { test } from "node:test";
import {
    parseArrangement,
    guessDepth,
    toSource,
} from "../../../book/src/consensus_book/exercises/exercise/arrangement.js";

const puzzle = {
    given: "class One(Node):\n    value = None\n",
    pieces: ["def receive(self):", "pass", "if self.value:", "pass"],
};
const lines = [
    { piece: 0, depth: 0 },
    { piece: 2, depth: 1 },
    { piece: 1, depth: 2 },
    { piece: 3, depth: 1 },
];

test("toSource and parseArrangement round-trip", () => {
    const text = toSource(puzzle, lines);
    assert.equal(
        text,
        `${puzzle.given}\n    def receive(self):\n        if self.value:\n            pass\n        pass\n`,
    );
    assert.deepEqual(parseArrangement(puzzle, text), lines);
    assert.deepEqual(parseArrangement(puzzle, toSource(puzzle, [])), []);
});

test("parseArrangement rejects source that is not made of the pieces", () => {
    const text = toSource(puzzle, lines);
    assert.deepEqual(parseArrangement(puzzle, text.replace("if", "while")), []);
    assert.deepEqual(
        parseArrangement(puzzle, `${text}        pass\n`),
        [],
        "only two `pass` pieces exist",
    );
    assert.deepEqual(parseArrangement(puzzle, "class Two(Node):\n"), []);
});

test("guessDepth indents after a colon and resets for a method", () => {
    assert.equal(guessDepth(puzzle, lines[1], 1), 2);
    assert.equal(guessDepth(puzzle, lines[2], 3), 2);
    assert.equal(guessDepth(puzzle, lines[2], 0), 0);
});
