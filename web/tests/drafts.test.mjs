import assert from "node:assert/strict";
import { test } from "node:test";
import { syncCount } from "../book/editor/draft_storage.ts";
import { openDraft } from "../book/editor/drafts.ts";
import SAMPLES from "./saved_drafts.json" with { type: "json" }; // Never regenerate these.

const STARTER = "# starter";
const PROPERTY = "never(lambda c: c.crashed)";
const texts = new Map();
globalThis.window = {
  localStorage: { getItem: (key) => texts.get(key) ?? null, setItem: texts.set.bind(texts) },
};
globalThis.addEventListener = globalThis.removeEventListener = () => {};
globalThis.dispatchEvent = () => syncCount.value++;

/** Open a stored draft under a new name, since a page reads each name only once. */
function open(stored = {}, notebookOptions = undefined) {
  const name = `draft${texts.size}`;
  const key = `consensus-lab exercise ${name}`;
  texts.set(key, JSON.stringify(stored));
  let metadata = { version: 1, answers: { [name]: notebookOptions?.answer } };
  const notebook = notebookOptions && {
    getPath: () => name,
    getMetadata: () => metadata,
    setMetadata: (_key, value) => (metadata = value),
    onWrite() {},
    onMetadataChange() {},
  };
  const draft = openDraft(name, { name: "", code: STARTER }, [], notebook);
  const reload = () => open(JSON.parse(texts.get(key)));
  return { ...draft, reload, getAnswer: () => metadata.answers[name] };
}
const openInNotebook = (answer, stored) => open(stored, { answer });
const read = (draft) => [draft.text.value, draft.property.value, draft.settings.value];
const paste = (draft, code) => draft.edit(code, draft.text.value.length);
function restore(draft) {
  draft.restore();
  return read(draft);
}

for (const [place, create] of Object.entries({ browser: open, notebook: openInNotebook }))
  test(`menus and the custom property go with their code, in the ${place}`, () => {
    const draft = create();
    const a = ["# A", PROPERTY, { crashes: 1 }];
    const b = ["# B", "", { n: 4 }];
    paste(draft, "# A");
    draft.setSettings({ crashes: 1 });
    draft.setProperty(PROPERTY);
    draft.reset();
    assert.deepEqual(read(draft), [STARTER, "", {}]);
    paste(draft, "# B");
    draft.setSettings({ n: 4 });
    for (const shown of [draft, draft.reload()])
      assert.deepEqual([restore(shown), restore(shown), restore(shown)], [a, b, a]);
  });

test("undoing Reset in the code brings back its menus and custom property", () => {
  const draft = open();
  paste(draft, "# A");
  draft.setSettings({ crashes: 1 });
  draft.setProperty(PROPERTY);
  draft.reset();
  paste(draft, "# A");
  assert.deepEqual(read(draft), ["# A", PROPERTY, { crashes: 1 }]);
});

test("a custom property for unchanged code comes back after Reset", () => {
  const draft = open();
  draft.setProperty(PROPERTY);
  assert.ok(draft.canReset.value);
  draft.reset();
  assert.deepEqual(restore(draft.reload()), [STARTER, PROPERTY, {}]);
  assert.deepEqual(restore(draft), [STARTER, PROPERTY, {}]);
  assert.ok(!draft.canRestore.value);
});

test("the menus of a notebook's answer don't change those of the browser's draft", () => {
  const draft = openInNotebook({ code: "# theirs" }, { text: "# mine", settings: { n: 2 } });
  draft.setSettings({ crashes: 1 });
  assert.deepEqual(restore(draft.reload()), ["# mine", "", { n: 2 }]);
  assert.deepEqual(restore(draft), ["# mine", "", { n: 2 }]);
  assert.deepEqual(restore(draft), ["# theirs", "", { crashes: 1 }]);
});

for (const [release, current, reset] of [
  ["23cab2dd", {}, {}],
  ["8c07976b", { n: 4 }, { crashes: 1 }],
])
  test(`a draft that ${release} stored opens whole`, () => {
    const draft = open(SAMPLES[release]);
    assert.deepEqual(read(draft), ["# C", PROPERTY, current]);
    assert.deepEqual(restore(draft), ["# B", PROPERTY, reset]);
    const reloaded = draft.reload();
    assert.deepEqual(restore(reloaded), ["# A", PROPERTY, current]);
    assert.equal(reloaded.hasPassed.value, SAMPLES[release].passed === "# A");
    assert.deepEqual(restore(reloaded), ["# C", PROPERTY, current]);
  });

test("a starter that passes is the notebook's answer until Reset", () => {
  const draft = openInNotebook();
  draft.storeInNotebook();
  draft.recordCheck(STARTER, false);
  assert.equal(draft.getAnswer(), undefined);
  for (let round = 0; round < 2; round++) {
    draft.recordCheck(STARTER, true);
    assert.deepEqual(draft.getAnswer(), { code: STARTER });
    draft.edit(`${STARTER}!`, 0);
    draft.edit(STARTER, 1);
    assert.deepEqual(draft.getAnswer(), { code: STARTER });
    assert.ok(draft.canReset.value);
    draft.reset();
    assert.equal(draft.getAnswer(), undefined);
    assert.equal(draft.origin.value, "browser"); // It says that the pass isn't in the notebook.
  }
});

test("a pass doesn't store code that was reset during its check", () => {
  const draft = openInNotebook({ code: "# mine" });
  draft.reset();
  draft.recordCheck("# mine", true);
  assert.equal(draft.getAnswer(), undefined);
});
