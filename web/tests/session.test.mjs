import assert from "node:assert/strict";
import test from "node:test";
import { Session } from "../lab/player/session.ts";

const scene = { names: ["A"], nodes: [], steps: [], messages: [], properties: [], seed: null };

for (const ids of [true, undefined])
  test(`a new branch or seed has its entry's ids: ${ids}`, () => {
    const session = new Session({ id: "run", title: "A run", seeds: [[{ ...scene, ids }]] });
    session.addBranch({ ...scene, ids: !ids }, 0);
    assert.equal(session.run.value.ids, ids);
    session.addSeed({ ...scene, ids: !ids });
    assert.equal(session.run.value.ids, ids);
  });
