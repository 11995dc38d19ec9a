"""Find the lines of code that handled each step of a run, and the values that mattered.

Each handler is called again, through the copies that `instrumentation` makes. A step gets lines only if that call has
the same result as the one in the run. Nothing here uses `sys.settrace`, so debuggers and coverage keep working.
"""

import ast
from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import dataclass, field
from functools import lru_cache, partial
from types import CellType, FunctionType, MethodType
from typing import Any, NamedTuple

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Drop, Duplicate, get_choices, to_handler_call
from consensus_lab.model.node import Node
from consensus_lab.model.support.output import ignore_breakpoints
from consensus_lab.model.values import ATOMIC_TYPES, Value, freeze
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.instrumentation import (
    FRAME,
    Instrumented,
    Listing,
    Site,
    instrument,
    list_targets,
)
from consensus_lab.viz.scene.printer import COLLECTIONS, Chips, to_text
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_CALLS = 1_000  # distinct ones per run; later steps are not traced
MAX_STATEMENTS = 20_000  # per step
MAX_TEXT = 32  # characters of an operand
MAX_COPIED_ITEMS = 100
UNPRINTABLE = "…"
SYMBOLS = {ast.Eq: "=", ast.NotEq: "≠", ast.Lt: "<", ast.LtE: "≤", ast.Gt: ">", ast.GtE: "≥"}
WORDS = {ast.In: ("is not in", "is in"), ast.NotIn: ("is in", "is not in")}  # if false, and if true
WORDS |= {ast.Is: ("is not", "is"), ast.IsNot: ("is", "is not")}


class Test(NamedTuple):
    """An evaluated operand of ``and``, ``or`` or ``not``: its value, what it compared and the fields that it read."""

    node: ast.expr
    value: Value
    operands: list[Value]
    fields: set[str]

    @property
    def is_comparison(self) -> bool:
        """Whether it compared two values, neither of which is a literal such as None or "leader"."""
        last = self.node.comparators[-1] if isinstance(self.node, ast.Compare) else None
        return bool(last) and not (isinstance(last, ast.Constant) and type(last.value) not in (int, float))


@dataclass
class Record:
    """One execution of a site."""

    site: Site
    listing: Listing
    tests: list[Test] = field(default_factory=list)
    values: list[tuple[str, Value]] = field(default_factory=list)  # assigned or returned, by name
    fields: set[str] = field(default_factory=set)  # the fields that its result depends on
    outcome: bool | None = None  # of a condition


class _TooLong(BaseException):  # not an Exception, so that the handler cannot catch it by accident
    """A handler ran too many statements."""


class Frame:
    """The recorder for one call of an instrumented function, which calls these methods."""

    def __init__(self, tracer: "_StepTracer", function: Instrumented, is_action: bool) -> None:
        self.tracer, self.function = tracer, function
        self.is_action = is_action  # rather than a helper that computes a value
        self.guards: list[Record] = []  # the latest condition, after those that enclose it
        self.sources: dict[str, set[str]] = {}  # the fields that each local variable depends on
        self.result: Record | None = None
        self.enter(0)

    def enter(self, site: int) -> None:
        """Start a statement or condition."""
        self.record = Record(self.function.sites[site], self.function.listing)
        self.operands: list[Value] = []
        self.results: list[Record] = []  # of the helpers that the current expression has called
        self.tracer.records.append(self.record)
        if len(self.tracer.records) > MAX_STATEMENTS:
            raise _TooLong

    def follow(self, function: Any, is_statement: bool = False) -> Any:
        """Return a stand-in for a function that is about to be called."""
        return self.tracer.follow(function, self.is_action and is_statement)

    def operand(self, value: Any) -> Any:
        """Record an operand of a comparison."""
        self.operands.append(_take_snapshot(value))
        return value

    def tested(self, site: int, value: Any) -> Any:
        """Record a test. If it is a call of a helper that ends with a comparison, record that comparison."""
        node, results = self.function.sites[site].node, self.results
        test = Test(node, _take_snapshot(value), self.operands, self._find_fields(node))
        if isinstance(node, ast.Call) and results and results[-1].tests and results[-1].tests[-1].is_comparison:
            test = results[-1].tests[-1]._replace(fields=test.fields)
        self.record.tests.append(test)
        self.operands, self.results = [], []
        return value

    def branches(self, _: None, outcome: bool) -> bool:
        """Finish a condition. One that only rules out a type of message is forgotten."""
        record, node = self.record, self.record.site.node
        self._finish(node.guard if isinstance(node, ast.match_case) else node.test, outcome)
        record.outcome = outcome
        if not outcome and _checks_type(record.tests[-1].node):
            self.tracer.records[:] = [other for other in self.tracer.records if other is not record]
            return outcome
        record.tests = [test for test in record.tests if not _checks_type(test.node)]
        if isinstance(node, ast.Assert) and outcome:
            return outcome
        # Neither a fallback after a failed guard nor the code after a `match` decides how a message is handled.
        enclosing = [guard for guard in self.guards if guard.site.encloses(record.site)]
        left = self.guards[len(enclosing) :]
        is_after_case = any(isinstance(guard.site.node, ast.match_case) for guard in left)
        if not is_after_case or record.tests and isinstance(node, ast.match_case):
            self.guards = [*enclosing, record]
            if self.is_action:
                self.tracer.note_guards()
        return outcome

    def assigned(self, *variables: Any) -> None:
        """Finish a statement that changed `variables` or fields."""
        node, remaining = self.record.site.node, list(variables)
        for target in list_targets(node):
            if isinstance(target, ast.Name):
                self.record.values.append((target.id, _take_snapshot(remaining.pop(0))))
            elif target.attr in self.tracer.fields and _get_name(target.value) == "self":
                self.record.values.append((target.attr, _take_snapshot(vars(self.tracer.node).get(target.attr))))
        self._finish(node.value, self.record.values[0][1] if self.record.values else None)
        self.sources |= {name: self.record.fields for name, _ in self.record.values}

    def returns(self, value: Any) -> Any:
        """Finish a ``return`` statement."""
        self.result, node = self.record, self.record.site.node.value
        self.record.values.append((_get_name(node), _take_snapshot(value)))
        self._finish(node, self.record.values[0][1])
        self.record.fields = self.record.fields.union(*(guard.fields for guard in self.guards))
        return value

    def _finish(self, node: ast.expr | None, value: Value) -> None:
        """Keep the tests that decided an expression: all those of a true ``and`` or a false ``or``, else the last."""
        record = self.record
        if not record.tests:
            record.fields = self._find_fields(node) if node else set()
            return
        while isinstance(node, ast.UnaryOp) and type(value) is bool:
            node, value = node.operand, not value
        if not (isinstance(node, ast.BoolOp) and value is isinstance(node.op, ast.And)):
            del record.tests[:-1]
        record.fields = set().union(*(test.fields for test in record.tests))
        record.tests.sort(key=lambda test: test.is_comparison)

    def _find_fields(self, node: ast.expr) -> set[str]:
        attributes, variables = _list_names(node)
        indirect = [self.sources.get(name, ()) for name in variables] + [result.fields for result in self.results]
        return (self.tracer.fields.keys() & attributes).union(*indirect)


class _StepTracer:
    """The recorder for one step: its handler, and then those for the messages that the node sends to itself."""

    def __init__(self, load: Callable[[FunctionType], Instrumented | None]) -> None:
        self._load, self._stack = load, list[Frame]()
        self._guards: dict[str, list[Record]] = {}  # those in effect at the first decision, the first send and the end
        self.records: list[Record] = []
        self.raised: dict[int, tuple[Exception, Record]] = {}  # each exception by ID, with where it was first seen
        self.first_call: tuple[list[Record], list[Record]] | None = None  # its records, and the deciding guards

    def invoke(self, handler: Any, *arguments: Any) -> Any:
        self.node = handler.__self__
        self.fields = self.node.state_defaults
        try:
            return self.follow(handler, True)(*arguments)
        finally:
            guards = next((self._guards[at] for at in ("decide", "send", "end") if at in self._guards), [])
            self.first_call = self.first_call or (self.records[:], guards)

    def note_guards(self, at: str = "end") -> None:
        """Remember the innermost guards in effect. Those of an action come from the outermost class that has any."""
        frames = [frame for frame in self._stack if frame.guards]
        frames = [frame for frame in frames if frame.guards[-1].tests] or frames
        if at != "end":
            frames = [frame for frame in frames if frame.function.listing is frames[0].function.listing]
        if at == "end" or at not in self._guards:
            self._guards[at] = frames[-1].guards if frames else []

    def follow(self, callee: Any, is_action: bool) -> Any:
        function, bound = (callee.__func__, (callee.__self__,)) if type(callee) is MethodType else (callee, ())
        if type(function) is not FunctionType:
            return callee
        if bound and bound[0] is self.node and function.__name__ in ("send", "broadcast", "decide"):
            self.note_guards("decide" if function.__name__ == "decide" else "send")
        if function is Node.decide:
            return partial(self._decide, self._stack[-1].record)
        if not (instrumented := self._load(function)):
            return callee

        def call(*arguments: Any, **keywords: Any) -> Any:
            frame, code = Frame(self, instrumented, is_action), instrumented.code
            cells = dict(zip(function.__code__.co_freevars, function.__closure__ or ())) | {FRAME: CellType(frame)}
            closure = tuple(cells.get(name) or CellType() for name in code.co_freevars)
            clone = FunctionType(code, function.__globals__, None, function.__defaults__, closure)
            clone.__kwdefaults__ = function.__kwdefaults__
            self._stack.append(frame)
            try:
                return clone(*bound, *arguments, **keywords)
            except Exception as error:
                self.raised.setdefault(id(error), (error, frame.record))
                raise
            finally:
                self._stack.pop()
                if self._stack and frame.result:
                    self._stack[-1].results.append(frame.result)

        return call

    def _decide(self, record: Record, value: Any) -> None:
        record.values.append(("decided", _take_snapshot(value)))
        Node.decide(self.node, value)


class RunTracer:
    """Builder for the ``code`` of a scene, and for the ``lines``, ``line`` and ``read`` of its steps."""

    def __init__(self, view_model: RunViewModel) -> None:
        self._view_model, self._run = view_model, view_model.run
        self._runner = copy(view_model.system.runner)
        self._load = lru_cache(maxsize=None)(self._instrument)
        self._traces: dict[int, JsonObject] = {}
        self.code: list[list[Any]] = []
        self._rows: dict[int, tuple[Listing, dict[int, int]]] = {}  # by ID: the index in `code` of each line
        for cls in view_model.system.classes:
            if isinstance(cls.receive, FunctionType) and (function := self._load(cls.receive)):
                self._add_listing(function.listing)

    def _instrument(self, function: FunctionType) -> Instrumented | None:
        module = str(function.__globals__.get("__name__"))
        is_own = module.startswith("consensus_lab.protocols") or not self._runner.guard.shared.is_library(module)
        return instrument(function) if is_own else None

    def _add_listing(self, listing: Listing) -> dict[int, int]:
        if id(listing) not in self._rows:
            self.code += [[None, ""]] if self.code else []
            rows = {number + listing.offset: i for i, (number, _) in enumerate(listing.rows, len(self.code))}
            self._rows[id(listing)] = listing, rows
            self.code += map(list, listing.rows)
        return self._rows[id(listing)][1]

    def _list_rows(self, record: Record) -> Iterator[int]:
        rows = self._add_listing(record.listing)
        return (rows[line] for line in record.site.lines if line in rows)

    def trace(self, step: int) -> JsonObject:
        """Return the keys to add to a step, which are none if no code ran or it can't be shown."""
        reaction = id(self._run.reaction(step))  # equal calls, such as heartbeats, share their result
        if reaction not in self._traces:
            self._traces[reaction] = self._trace(step) if len(self._traces) < MAX_CALLS else {}
        return self._traces[reaction]

    def _trace(self, step: int) -> JsonObject:
        tracer = self._repeat(step)
        if not tracer or not tracer.first_call or not tracer.first_call[0]:
            return {}
        (records, guards), failure = tracer.first_call, self._run.reaction(step).local.failure
        key = [*tracer.raised.values()][-1][1] if failure and tracer.raised else _choose_key_record(records, guards)
        shown: dict[int, Record | None] = {}  # each line shows its last execution in the first handler, if any
        for record in {id(record.site): record for record in [*tracer.records, *records, key]}.values():
            first, *others = self._list_rows(record)
            shown |= {first: record} | dict.fromkeys(others)
        line = next(self._list_rows(key))
        notes = {row: record and self._describe(record) for row, record in (shown | {line: key}).items()}
        if failure and key.outcome is None:
            notes[line] = [{"word": failure.description}]
        read = next((sorted(guard.fields) for guard in reversed(guards) if guard.fields), None)
        lines = [[row, note] if note else [row] for row, note in notes.items()]
        return {"lines": lines, "line": line} | ({"read": read} if read else {})

    def _repeat(self, step: int) -> _StepTracer | None:
        """Call a step's handler again, and return its trace if the result is the same."""
        event = self._run.events[step - 1]
        if isinstance(event, (Crash, Drop, Duplicate)):
            return None
        tracer, choices = _StepTracer(self._load), iter(get_choices(event))
        local, self._runner.invoke = self._run.configurations[step - 1].local_states[event.node], tracer.invoke
        try:
            with ignore_breakpoints():
                actual = self._runner.run_uncached(event.node, local, to_handler_call(event), lambda _: next(choices))
        except (ProtocolError, _TooLong):
            return None
        expected = self._run.reaction(step)
        if (new := actual.local.failure) and (old := expected.local.failure):  # pytest rewords a failed assertion
            return tracer if new.description == old.description or new.line == old.line else None
        return tracer if actual[:3] == expected[:3] else None

    def _describe(self, record: Record) -> Chips:
        """Return the note beside a line: the test that decided it, or else the values that it computed."""
        node = getattr(record.site.node, "value", None)
        if record.tests and (record.outcome is not None or [type(value) for _, value in record.values] == [bool]):
            return [{"word": self._describe_test(record.tests[-1])}]
        if not _is_computed(node) or len(record.values) > 1 and all(value is None for _, value in record.values):
            return []
        values = [self._print(value, name) for name, value in record.values if name != "_"]
        return [chip for chips in values if chips != [UNPRINTABLE] for chip in chips]

    def _describe_test(self, test: Test) -> str:
        if not isinstance(test.node, ast.Compare):
            name = _get_name(test.node.func if isinstance(test.node, ast.Call) else test.node)
            text = self._format(test.value, name)
            return f"{name} is {text}" if name else text
        nodes = [test.node.left, *test.node.comparators][: len(test.operands)]
        names = [_get_name(node) for node in nodes]
        # The operands are of one kind, so a field's name also says how to print the others.
        name = next((_get_name(node) for node in nodes if isinstance(node, ast.Attribute)), names[0])
        texts = [self._format(value, "node" if name == "id" else name) for value in test.operands]
        if not test.is_comparison and names[0] and len(nodes) == 2:
            return f"{names[0]} is {texts[0]}"
        text, operators = texts[0], [type(operator) for operator in test.node.ops[: len(texts) - 1]]
        for i, (operator, operand) in enumerate(zip(operators, texts[1:]), 1):
            text += f" {SYMBOLS.get(operator) or WORDS[operator][i < len(operators) or test.value is True]} {operand}"
        return f"{text} is false" if test.value is False and operators[-1] in SYMBOLS else text

    def _print(self, value: Value, name: str) -> Chips:
        try:
            return self._view_model.to_chips(value, name)
        except Exception:  # unlike a field, a local variable can hold anything
            return [UNPRINTABLE]

    def _format(self, value: Value, name: str) -> str:
        chips = self._print(value, name)
        if issubclass(type(value), COLLECTIONS) and not value:
            return "[]"
        text = to_text(chips, ", ")
        text = text if len(text) <= MAX_TEXT else f"{text[: MAX_TEXT - 1]}…"
        return f"({text})" if len(chips) > 1 else text


def _choose_key_record(records: list[Record], guards: list[Record]) -> Record:
    """Return the guard that decided a step. If there was none, prefer a decision, then a computed value."""
    if guards and guards[-1].tests:
        return guards[-1]
    start = next((i for i, record in enumerate(records) if guards and record is guards[-1]), 0)
    later = [record for record in records[start:] if not isinstance(record.site.node, (ast.FunctionDef, ast.Match))]
    assignments = [record for record in later if record.values and not isinstance(record.site.node, ast.Return)]
    computed = [record for record in assignments if _is_computed(record.site.node.value)]
    decisions = [record for record in assignments if record.values[0][0] == "decided"]
    return (decisions or computed or later or records)[0]


def _is_computed(node: ast.expr | None) -> bool:
    """Return whether the value of an expression can't be read from its source."""
    return bool(node) and bool(_list_names(node)[1] - {"set", "list", "dict", "frozenset"})


def _checks_type(node: ast.expr) -> bool:
    call = node.left if isinstance(node, ast.Compare) else node
    return isinstance(call, ast.Call) and _get_name(call.func) in ("isinstance", "type")


def _get_name(node: ast.expr) -> str:
    """Return the name of a variable or attribute, or "" for any other expression."""
    name = node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""
    return "" if name.startswith(FRAME) else name


@lru_cache(maxsize=4096)
def _list_names(node: ast.expr) -> tuple[frozenset[str], frozenset[str]]:
    """Return the attributes of ``self`` and the variables in an expression."""
    parts = list(ast.walk(node))
    attributes = (part.attr for part in parts if isinstance(part, ast.Attribute) and _get_name(part.value) == "self")
    return frozenset(attributes), frozenset(part.id for part in parts if isinstance(part, ast.Name))


def _take_snapshot(value: Any) -> Value:
    """Copy a value that the handler may go on to change."""
    if type(value) in ATOMIC_TYPES:
        return value
    if issubclass(type(value), COLLECTIONS) and len(value) > MAX_COPIED_ITEMS:
        return f"{len(value)} items"
    try:
        return freeze(value)
    except Exception:  # a generator, for example
        return UNPRINTABLE
