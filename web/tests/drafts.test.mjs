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
    onWriteFailure() {},
    onMetadataChange() {},
  };
  const draft = openDraft(name, { name: "", code: STARTER }, [], notebook);
  const reload = () => open(JSON.parse(texts.get(key)));
  /** Reload, and in a notebook, save it first. */
  const reopen = () =>
    open(JSON.parse(texts.get(key)), notebookOptions && { answer: metadata.answers[name] });
  return { ...draft, reload, reopen, getAnswer: () => metadata.answers[name] };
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

/** Return a function that gives the same numbers, each below its argument, for the same seed. */
function createRandom(seed) {
  return (limit) => {
    seed = (seed * 48271) % 2147483647;
    return seed % limit;
  };
}

/** Return the actions of an editor, whose history has each change to its text until a reload. */
function createEditor(create, random) {
  const editor = { draft: create(), beforeReset: STARTER };
  let undone = [];
  let done = [];
  const getText = () => editor.draft.text.value;
  const record = (change) => () => {
    const before = getText();
    change();
    if (getText() === before) return;
    done.push(before);
    undone = [];
  };
  function travel(from, to) {
    if (!from.length) return;
    to.push(getText());
    editor.draft.edit(from.pop(), 0); // Two similar versions differ by too little for a backup.
  }
  editor.actions = {
    type: record(() => editor.draft.edit(`${getText()}${random(10)}`, 0)),
    paste: record(() => paste(editor.draft, `# ${random(1e6)}`)),
    restore: record(() => editor.draft.restore()),
    undo: () => travel(done, undone),
    redo: () => travel(undone, done),
    reload() {
      editor.draft = editor.draft.reopen();
      [done, undone] = [[], []];
    },
    reset: record(() => {
      if (getText() !== STARTER) editor.beforeReset = getText();
      editor.draft.reset();
    }),
  };
  return editor;
}

/** Return each code that pressing Restore again and again shows after a reload. */
function listReachable(draft) {
  const reloaded = draft.reopen();
  const codes = new Set();
  while (!codes.has(reloaded.text.value)) {
    codes.add(reloaded.text.value);
    reloaded.restore();
  }
  return codes;
}

for (const [place, create] of Object.entries({ browser: open, notebook: openInNotebook }))
  test(`no sequence loses the code from before the last Reset, in the ${place}`, () => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = createRandom(seed);
      const editor = createEditor(create, random);
      const names = Object.keys(editor.actions);
      const history = [];
      for (let count = 0; count < 20; count++) {
        history.push(names[random(names.length)]);
        editor.actions[history.at(-1)]();
        const isKept =
          editor.beforeReset === STARTER || listReachable(editor.draft).has(editor.beforeReset);
        assert.ok(isKept, `seed ${seed}: ${history.join(", ")}`);
      }
    }
  });

test("the code from before the last Reset outlasts the limit on backups", () => {
  const editor = createEditor(open, createRandom(1));
  const { paste, reset, restore, type } = editor.actions;
  for (let count = 0; count < 30; count++) paste();
  reset();
  for (let count = 0; count < 60; count++) paste();
  assert.ok(listReachable(editor.draft).has(editor.beforeReset));
  for (let count = 0; count < 60; count++) [restore, type].forEach((action) => action());
  const reachable = listReachable(editor.draft);
  assert.ok(reachable.has(editor.beforeReset) && reachable.size <= 51);
});
