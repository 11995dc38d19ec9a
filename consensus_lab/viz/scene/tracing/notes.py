"""Write the note beside a traced line: why its condition held or failed, which iteration it starts, or its values.

The note on a condition lists the tests that explain the outcome, and never looks inside a call. It says "false" only if
the whole condition is false: "1 = 2 is false", or "false, since leader is B". Otherwise the condition is true:
"1 < 2 and vote is none", "not (1 = 2)", or just "true". `recorder` defines tests, scopes and records.
"""

import ast
import reprlib

from consensus_lab.model.messages import Message
from consensus_lab.model.values import Value
from consensus_lab.model.values.node_ids import NODE, Hint, read_hints, read_result_hints
from consensus_lab.viz.scene.printing.chips import to_text
from consensus_lab.viz.scene.printing.printer import COLLECTIONS
from consensus_lab.viz.scene.tracing.expressions import abbreviate_source, get_name, is_computed
from consensus_lab.viz.scene.tracing.instrumentation import list_targets
from consensus_lab.viz.scene.tracing.recorder import UNPRINTABLE, Record, Test
from consensus_lab.viz.scene.types import Chips
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_TEXT = 32  # characters of an operand
MAX_NOTE = 56  # characters of a condition's note
SYMBOLS = {ast.Eq: "=", ast.NotEq: "≠", ast.Lt: "<", ast.LtE: "≤", ast.Gt: ">", ast.GtE: "≥"}
WORDS = {ast.In: "is in", ast.NotIn: "is not in", ast.Is: "is", ast.IsNot: "is not"}
OPPOSITE_WORDS = {ast.In: "is not in", ast.NotIn: "is in", ast.Is: "is not", ast.IsNot: "is"}
FALSE_FOR_EQUAL_OPERANDS = (ast.NotEq, ast.Lt, ast.Gt)


class NoteWriter:
    """Writer of the notes for one run."""

    def __init__(self, view_model: RunViewModel) -> None:
        self._view_model = view_model
        self._attributes = {"id": NODE, "nodes": Hint(items=NODE)}  # the hints of fields and methods, by name
        self._variables = {"sender": NODE}  # A ``case`` usually names a variable after the message's field.
        for cls in view_model.classes:
            self._attributes |= read_result_hints(cls) | read_hints(cls)
            self._variables |= read_hints(cls) if issubclass(cls, Message) else {}

    def write(self, record: Record, label: str) -> Chips:
        """Return the note for a record. If it starts a scope, `label` may say which, as in "iteration 2 of 3"."""
        if record.tests:
            text = self._describe_condition(record.tests, bool(record.outcome))
            return [{"word": f"{text} ({label})" if label else text}]
        if label:
            return [{"word": self._describe_scope(record, label)}]
        return self._print_values(record)

    def _describe_scope(self, record: Record, label: str) -> str:
        """Add the loop's variables to a label if they are short, as in "iteration 2 of 3: to = B"."""
        collection = self._find_hint(getattr(record.location.node, "iter", None))
        hint = collection.items if collection and len(record.values) == 1 else None
        assignments = [f"{name} = {self._format(value, name, hint)}" for name, value in record.values if name != "_"]
        variables = ", ".join(text for text in assignments if UNPRINTABLE not in text)
        return f"{label}: {variables}" if 0 < len(variables) <= MAX_TEXT else label

    def _print_values(self, record: Record) -> Chips:
        """Print the values that a statement assigned or returned, unless its source makes them obvious."""
        if not is_computed(getattr(record.location.node, "value", None)):
            return []
        if len(record.values) > 1 and all(value is None for _, value in record.values):
            return []
        statement = record.location.node
        targets = {get_name(target): target for target in list_targets(statement)}
        source = self._find_hint(getattr(statement, "value", None)) if len(record.values) == 1 else None
        note: Chips = []
        for name, value in record.values:
            if name == "_":
                continue
            chips = self._print(value, name, self._find_hint(targets.get(name)) or source)
            if chips != [UNPRINTABLE]:
                note.extend(chips)
        return note

    def _describe_condition(self, tests: list[Test], outcome: bool) -> str:
        """Describe all the tests that decided a condition."""
        if outcome and all(type(test.value) is bool and not test.operands for test in tests):
            return "true"  # Anything more would only repeat the source.
        text = " and ".join(self._describe_test(test, outcome) for test in tests)
        if not outcome and (len(tests) > 1 or not text.endswith(" is false")):
            text = f"false, since {text}"
        if len(text) > MAX_NOTE:
            return "true" if outcome else "false"
        return text

    def _describe_test(self, test: Test, outcome: bool) -> str:
        """Return a true statement about a test, in a condition with the given outcome.

        A false test can be part of a true condition, as in ``if not a == b:``. It is then worded "not (1 = 2)" rather
        than "1 = 2 is false", which the reader could take to mean that the branch was skipped.
        """
        node = test.node
        if isinstance(node, ast.Compare):
            return self._describe_comparison(node, test, outcome)
        name = abbreviate_source(node)
        if type(test.value) is not bool:
            return f"{name} is {self._format(test.value, get_name(node), self._find_hint(node))}"
        if test.is_true:
            return f"{name} is true"
        return f"not {name}" if outcome else f"{name} is false"

    def _describe_comparison(self, node: ast.Compare, test: Test, outcome: bool) -> str:
        match node:
            # The source already shows the constant, so the value on the left says it all.
            case ast.Compare(left, [_], [ast.Constant(None | str() | bool())]) if test.operands[0] is not False:
                text = self._format(test.operands[0], get_name(left), self._find_hint(left))
                return f"{abbreviate_source(left)} is {text}"

        name = _name_operands(node)
        operators = [type(operator) for operator in node.ops]
        texts = [self._format(value, name, hint) for value, hint in zip(test.operands, self._list_hints(node))]
        if len(operators) == 1 and operators[0] in WORDS:
            words = WORDS if test.is_true else OPPOSITE_WORDS
            return f" {words[operators[0]]} ".join(texts)

        # If the operands print alike but don't compare as equal values would, as with 1 and "1", the note would read "1
        # = 1 is false". Use their reprs instead, to show the difference.
        result_if_equal = operators[-1] not in FALSE_FOR_EQUAL_OPERANDS
        if len(set(texts)) == 1 and test.is_true != result_if_equal:
            texts = [reprlib.repr(value) for value in test.operands]
        text, *others = texts
        for operator, other in zip(operators, others):
            text += f" {SYMBOLS.get(operator) or WORDS[operator]} {other}"
        if test.is_true:
            return text
        return f"not ({text})" if outcome else f"{text} is false"

    def _find_hint(self, node: ast.expr | None) -> Hint | None:
        """Return where a variable, a field or the result of a method has node IDs."""
        if isinstance(node, ast.Call):
            node = node.func
        hints = self._attributes if isinstance(node, ast.Attribute) else self._variables
        return hints.get(get_name(node)) if node else None

    def _list_hints(self, comparison: ast.Compare) -> list[Hint | None]:
        """Return a hint for each operand. They are of one kind, or else an item and its collection."""
        hints = list(map(self._find_hint, [comparison.left, *comparison.comparators]))
        if isinstance(comparison.ops[0], (ast.In, ast.NotIn)):
            item = hints[0] or (hints[1] and hints[1].items)
            return [item, hints[1] or Hint(items=item), *hints[2:]]
        return [next(filter(None, hints), None)] * len(hints)

    def _print(self, value: Value, name: str, hint: Hint | None) -> Chips:
        try:
            return self._view_model.to_chips(value, name, hint)
        except Exception:  # unlike a field, a local variable can hold anything
            return [UNPRINTABLE]

    def _format(self, value: Value, name: str, hint: Hint | None) -> str:
        """Print a value as a short piece of a sentence."""
        if isinstance(value, COLLECTIONS) and not value:
            return "[]"
        chips = self._print(value, name, hint)
        text = to_text(chips, ", ")
        if len(text) > MAX_TEXT:
            text = f"{text[: MAX_TEXT - 1]}…"
        return f"({text})" if len(chips) > 1 else text


def _name_operands(comparison: ast.Compare) -> str:
    """Return the name under which to print all the operands of a comparison.

    Operands that are compared are of one kind, so in ``x == self.leader`` both print as a "leader".
    """
    attributes = [part for part in (comparison.left, *comparison.comparators) if isinstance(part, ast.Attribute)]
    return get_name(attributes[0] if attributes else comparison.left)
