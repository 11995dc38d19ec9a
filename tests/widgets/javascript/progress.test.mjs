import assert from "node:assert/strict";
import { test } from "node:test";

import {
    selectForReview,
    sanitizeProgress,
} from "../../../book/src/consensus_book/questions/predict/progress.js";

const answer = (overrides) => ({
    said: 0,
    sure: 1,
    right: true,
    wrong: null,
    day: 100,
    times: 1,
    ...overrides,
});
const names = (questions) => questions.map(({ name }) => name);
const questions = ["new", "known", "missed", "old", "later"].map((name) => ({ name }));

test("selectForReview puts wrong answers first, then due questions, then new ones", () => {
    const answers = {
        known: answer({ sure: 2 }), // certain: due in a week
        missed: answer({ right: false, times: 0 }),
        old: answer({ day: 90 }),
        later: answer({ day: 99, times: 3 }), // right three times in a row
    };
    assert.deepEqual(names(selectForReview(questions, 5, answers, 101)), [
        "missed",
        "old",
        "new",
        "known",
        "later",
    ]);
    assert.deepEqual(names(selectForReview(questions, 2, answers, 101)), ["missed", "old"]);
    assert.deepEqual(names(selectForReview(questions, 2, {}, 101)), ["new", "known"]);
});

test("sanitizeProgress drops invalid entries", () => {
    const right = answer({});
    const stored = {
        answers: { a: right, b: { ...right, sure: 7 }, c: "x" },
        read: { voting: 3, flp: "x" },
        more: 1,
    };
    assert.deepEqual(sanitizeProgress(stored), { answers: { a: right }, read: { voting: 3 } });
    assert.deepEqual(sanitizeProgress({ answers: [], read: null }), { answers: {}, read: {} });
});
