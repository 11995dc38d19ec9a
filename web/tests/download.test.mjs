import assert from "node:assert/strict";
import test from "node:test";
import { addCheck, addContext } from "../book/editor/download.ts";

const STARTER = `from consensus_lab import Message, Node
from consensus_lab.protocols.raft import (
    AppendEntries,
    RequestVote,
)

B, C = 1, 2


class Vote(Node):
    pass
`;

test("code that uses a name from the starter comes after it", () => {
  const answers = [
    "class Mine(Node): pass",
    "class Mine(Vote): pass",
    "from consensus_lab import Node as Base\nclass Mine(Node): pass",
    "def ask():\n    return RequestVote(1, 0, 0)",
    "def name():\n    return f'{C}'",
    "# class Vote: pass\nx = Vote",
  ];
  for (const code of answers) {
    const file = addContext(code, STARTER);
    assert.ok(file.includes(STARTER) && file.endsWith(code), code);
  }
});

test("code that stands alone is unchanged", () => {
  const answers = [
    STARTER,
    "",
    "from consensus_lab import (\n    Node,  # the base\n)\nclass Mine(Node): pass",
    'x = "Node"  # Vote\n"""\nMessage\n"""',
    "C: int = 2\nx = C + y.B",
  ];
  for (const code of answers) assert.equal(addContext(code, STARTER), code);
});

test("an import from __future__ stays first", () => {
  const future = "from __future__ import annotations\n";
  const file = addContext(`${future}x = Node`, STARTER);
  assert.equal(file.lastIndexOf(future), 0);
});

test("the playground's check replaces one that was pasted in, and no code is lost", () => {
  const withCheck = (code) => addCheck(code, { n: 4 }, "", 10);
  const pasted = addCheck("x = 1\n", { n: 2 }, 'never(lambda c: "\\n")', 5);
  assert.equal(withCheck(pasted), withCheck("x = 1\n"));
  assert.equal(withCheck(pasted.trimEnd()), withCheck("x = 1\n"));
  assert.equal(withCheck(`${pasted}y = 2`), withCheck("x = 1\n\ny = 2"));
  const edited = pasted.replace("    print(outcome)", "    print(outcome)\n    mine()");
  assert.ok(withCheck(edited).startsWith(edited));
});
