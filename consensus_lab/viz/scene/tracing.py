"""Find the lines of code that handled each step of a run, and the values that mattered.

Each handler is called again, through the copies that `instrumentation` makes. A step gets lines only if that call has
the same result as the one in the run. Nothing here uses `sys.settrace`, so debuggers and coverage keep working.

Calls and iterations, together called scopes, form a tree. A step shows one scope for each function and loop, and only
if it shows the scopes around that one, so its lines never mix two executions of the same code.
"""

import ast
import io
import reprlib
from collections.abc import Callable, Iterable
from functools import lru_cache, partial
from types import CellType, FunctionType, MethodType
from typing import Any, NamedTuple

from consensus_lab.model.events import Crash, Drop, Duplicate
from consensus_lab.model.node import Node
from consensus_lab.model.ordering import Value
from consensus_lab.model.values import freeze, thaw
from consensus_lab.viz.scene.chips import to_text
from consensus_lab.viz.scene.instrumentation import FRAME, Instrumented, Listing, Site, instrument, list_targets
from consensus_lab.viz.scene.printer import COLLECTIONS
from consensus_lab.viz.scene.types import Chips, CodeRow, LineOutput, NotedLine, PlainLine, StepTrace
from consensus_lab.viz.scene.view_model import RunViewModel

MAX_CALLS = 1_000  # distinct ones per run; later steps are not traced
MAX_STATEMENTS = 20_000  # per step
MAX_TEXT, MAX_NOTE = 32, 56  # characters of an operand, and of a condition's note
MAX_OUTPUT = 2_000  # characters that one line prints in a step
MAX_COPIED_ITEMS = 100
UNPRINTABLE = "…"
SYMBOLS = {ast.Eq: "=", ast.NotEq: "≠", ast.Lt: "<", ast.LtE: "≤", ast.Gt: ">", ast.GtE: "≥"}
WORDS = {ast.In: ("is not in", "is in"), ast.NotIn: ("is in", "is not in")}  # if false, and if true
WORDS |= {ast.Is: ("is not", "is"), ast.IsNot: ("is", "is not")}
# The reasons to show one scope rather than another, strongest first.
REASONS = FAILURE, PRECEDENCE, DECISION, MESSAGE, FIELD, RESULT, VARIABLE = range(7)


class Test(NamedTuple):
    """An evaluated operand of ``and``, ``or`` or ``not``: its value, what it compared and the fields that it read."""

    node: ast.expr
    value: Value
    operands: list[Value]
    fields: set[str]
    is_true: bool = True


class Record:
    """One execution of a site. That of a ``def`` or of a loop's header also stands for the scope that it starts."""

    def __init__(self, site: Site, listing: Listing, path: tuple["Record", ...]) -> None:
        self.site, self.listing, self.path = site, listing, path  # the scopes that it is in, outermost first
        self.outcome: bool | None = None  # of a condition
        self.tests: list[Test] = []  # those that explain the outcome
        self.values: list[tuple[str, Value]] = []  # assigned or returned, by name
        self.fields: set[str] = set()  # the fields that its result depends on
        self.score = [0] * len(REASONS)
        self.output = ""  # what it printed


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
        path = tracer.stack[-1].record.path if tracer.stack else ()
        # A recursive call is an alternative to the one that made it, since they can't both be shown.
        self.callers = next((path[:i] for i, scope in enumerate(path) if scope.site == function.sites[0]), path)
        self.scopes: list[Record] = []  # this call, then the current iteration of each of its loops
        self.enter(0, True)

    def enter(self, index: int, is_scope: bool = False) -> None:
        """Start a statement, condition, call or iteration."""
        site = self.function.sites[index]
        while len(self.scopes) > 1 and not self.scopes[-1].site.repeats(site):
            self.scopes.pop()
        self.record = Record(site, self.function.listing, ())
        self.scopes += [self.record] if is_scope else []
        self.record.path = (*self.callers, *self.scopes)
        self.tests: dict[ast.expr, Test] = {}
        self.operands: list[Value] = []
        self.results: list[Record] = []  # of the helpers that the current expression has called
        self.tracer.records.append(self.record)
        if len(self.tracer.records) > MAX_STATEMENTS:
            raise _TooLong

    def follow(self, function: Any, is_statement: bool = False) -> Any:
        """Return a stand-in for a function that is about to be called."""
        _credit(self.scopes[1:], VARIABLE, is_statement and function is not print)  # as in `items.append(1)`
        return self.tracer.follow(function, self.is_action and is_statement)

    def operand(self, value: Any) -> Any:
        """Record an operand of a comparison."""
        self.operands.append(_take_snapshot(value))
        return value

    def tested(self, site: int, value: Any) -> Any:
        """Record a test."""
        node = self.function.sites[site].node
        self.tests[node] = Test(node, _take_snapshot(value), self.operands, self._find_fields(node))
        _credit([result.path[-1] for result in self.results if result.values[0][1] is value], RESULT)
        self.operands, self.results = [], []
        return value

    def branches(self, _: None, outcome: bool) -> bool:
        """Finish a condition. One that only rules out a type of message decides nothing."""
        record, node = self.record, self.record.site.node
        self._finish(node.guard if isinstance(node, ast.match_case) else node.test, outcome)
        if isinstance(node, ast.While) and not outcome:
            record.score[PRECEDENCE] = -1  # the test that ends a loop is shown only if there was no iteration
        tests = [test for test in record.tests if not _checks_type(test.node) and type(test.node) is not ast.Constant]
        if not tests and not outcome:
            if isinstance(node, ast.If) and node.col_offset == self.scopes[0].site.node.body[0].col_offset:
                self.tracer.records.remove(record)  # like a `case` that doesn't match
            return outcome
        record.tests = tests
        if isinstance(node, ast.Assert) and outcome:
            return outcome
        # Neither a fallback after a failed guard nor the code after a `match` decides how a message is handled.
        enclosing = [guard for guard in self.guards if guard.site.encloses(record.site)]
        left = self.guards[len(enclosing) :]
        is_after_case = any(isinstance(guard.site.node, ast.match_case) for guard in left)
        if not is_after_case or record.tests and isinstance(node, ast.match_case):
            self.guards = [*enclosing, record]
            if self.is_action:
                self.tracer.note_guards(RESULT)
        return outcome

    def assigned(self, *variables: Any) -> None:
        """Finish a statement that changed `variables` or fields."""
        node, values, remaining = self.record.site.node, self.record.values, list(variables)
        for target in list_targets(node):
            if isinstance(target, ast.Name):
                values.append((target.id, _take_snapshot(remaining.pop(0))))
                _credit(self.scopes[1:], VARIABLE)
            elif target.attr in self.tracer.fields and _get_name(target.value) == "self":
                values.append((target.attr, _take_snapshot(vars(self.tracer.node).get(target.attr))))
                _credit(self.record.path, FIELD)
        is_copy = len(values) == 1 and not isinstance(node, ast.AugAssign)
        self._finish(getattr(node, "value", None), values[0][1] if is_copy else None)
        self.sources |= {name: self.record.fields for name, _ in values}

    def returns(self, value: Any) -> Any:
        """Finish a ``return`` statement."""
        self.result, node = self.record, self.record.site.node.value
        self.record.values.append((_get_name(node), _take_snapshot(value)))
        self._finish(node, value)
        self.record.fields = self.record.fields.union(*(guard.fields for guard in self.guards))
        _credit(self.scopes[1:], RESULT)
        return value

    def _finish(self, node: ast.expr | None, value: Any) -> None:
        record = self.record
        if type(value) is bool and (tests := _explain(node, value, self.tests)):
            record.outcome, record.tests = value, tests
        reads = [test.fields for test in record.tests or self.tests.values()]
        record.fields = set().union(*reads) if reads or not node else self._find_fields(node)

    def _find_fields(self, node: ast.expr) -> set[str]:
        attributes, variables = _list_names(node)
        indirect = [self.sources.get(name, ()) for name in variables] + [result.fields for result in self.results]
        return (self.tracer.fields.keys() & attributes).union(*indirect)


class _StepTracer:
    """The recorder for one step: its handler, and then those for the messages that the node sends to itself."""

    def __init__(self, load: Callable[[FunctionType], Instrumented | None]) -> None:
        self._load, self.stack, self.records = load, list[Frame](), list[Record]()
        self.raised: dict[int, tuple[Exception, Record]] = {}  # each exception by ID, with where it was first seen
        self.first: list[Record] | None = None  # the records of the first handler, once it has ended
        self.guards: dict[int, list[Record]] = {}  # those in effect at its first DECISION, first MESSAGE and RESULT

    def invoke(self, handler: Any, *arguments: Any) -> Any:
        self.node, self.fields = handler.__self__, vars(handler.__self__)
        try:
            return self.follow(handler, True)(*arguments)
        finally:
            self.first = self.records[:] if self.first is None else self.first

    def note_guards(self, reason: int) -> None:
        """Remember the innermost guards in effect. Those of an action come from the outermost class that has any."""
        frames = [frame for frame in self.stack if frame.guards]
        frames = [frame for frame in frames if frame.guards[-1].tests] or frames
        if reason != RESULT:
            frames = [frame for frame in frames if frame.function.listing == frames[0].function.listing]
            for scope in self.stack[-1].record.path:  # The earliest action counts most.
                scope.score[reason] = scope.score[reason] or MAX_STATEMENTS - len(self.records)
        if self.first is None and (reason == RESULT or reason not in self.guards):
            self.guards[reason] = frames[-1].guards if frames else []

    def follow(self, callee: Any, is_action: bool) -> Any:
        function, bound = (callee.__func__, (callee.__self__,)) if type(callee) is MethodType else (callee, ())
        if function is print:
            return partial(self._print, self.stack[-1].record)
        if type(function) is not FunctionType:
            return callee
        if bound and bound[0] is self.node and function.__name__ in ("send", "broadcast", "decide"):
            self.note_guards(DECISION if function.__name__ == "decide" else MESSAGE)
        if function is Node.decide:
            return partial(self._decide, self.stack[-1].record)
        if not (instrumented := self._load(function)):
            return callee

        def call(*arguments: Any, **keywords: Any) -> Any:
            frame, code = Frame(self, instrumented, is_action), instrumented.code
            cells = dict(zip(function.__code__.co_freevars, function.__closure__ or ())) | {FRAME: CellType(frame)}
            closure = tuple(cells.get(name) or CellType() for name in code.co_freevars)
            clone = FunctionType(code, function.__globals__, None, function.__defaults__, closure)
            clone.__kwdefaults__ = function.__kwdefaults__
            self.stack.append(frame)
            try:
                return clone(*bound, *arguments, **keywords)
            except Exception as error:
                self.raised.setdefault(id(error), (error, frame.record))
                raise
            finally:
                self.stack.pop()
                if self.stack and frame.result:
                    self.stack[-1].results.append(frame.result)

        return call

    def _print(self, record: Record, *values: Any, file: Any = None, **options: Any) -> None:
        print(*values, file=(text := io.StringIO()), **options)
        print(text.getvalue(), end="", file=file)
        record.output += text.getvalue()

    def _decide(self, record: Record, value: Any) -> None:
        record.values.append(("decided", _take_snapshot(value)))
        Node.decide(self.node, value)


class RunTracer:
    """Builder for the ``code`` of a scene, and for the ``lines``, ``line``, ``read`` and ``prints`` of its steps."""

    def __init__(self, view_model: RunViewModel) -> None:
        self._view_model, self._run = view_model, view_model.run
        self._load = lru_cache(maxsize=None)(self._instrument)
        self._traces: dict[int, StepTrace] = {}
        self.code: list[CodeRow] = []
        self._rows: dict[Listing, dict[int, int]] = {}  # the index in `code` of each line
        for cls in view_model.system.classes:
            if isinstance(cls.receive, FunctionType) and (function := self._load(cls.receive)):
                self._add_listing(function.listing)

    def _instrument(self, function: FunctionType) -> Instrumented | None:
        module = str(function.__globals__.get("__name__"))
        is_own = module.startswith("consensus_lab.protocols") or not self._run.system.is_library_module(module)
        return instrument(function) if is_own else None

    def _add_listing(self, listing: Listing) -> dict[int, int]:
        if (rows := self._rows.get(listing)) is None:
            self.code += [CodeRow(None, "")] if self.code else []
            rows = {number + listing.offset: i for i, (number, _) in enumerate(listing.rows, len(self.code))}
            self._rows[listing] = rows
            self.code += [CodeRow(*row) for row in listing.rows]
        return rows

    def trace_step(self, step: int) -> StepTrace:
        """Return the keys to add to a step, which are none if no code ran or it can't be shown."""
        reaction = id(self._run.reaction(step))  # equal calls, such as heartbeats, share their result
        if reaction not in self._traces:
            self._traces[reaction] = self._trace(step) if len(self._traces) < MAX_CALLS else {}
        return self._traces[reaction]

    def _trace(self, step: int) -> StepTrace:
        tracer, failure = self._repeat(step), self._run.configurations[step].failure(self._run.events[step - 1].node)
        if not tracer or not tracer.first:
            return {}
        culprit = [*tracer.raised.values()][-1][1] if failure and tracer.raised else None
        _credit(culprit.path if culprit else (), FAILURE)
        _credit(tracer.records[:1], PRECEDENCE)  # over the messages that the node sent to itself
        shown = _select(tracer.records)
        first = {record.site: record for record in tracer.first if record in shown}
        guards = [first[guard.site] for guard in min(tracer.guards.items(), default=(0, []))[1] if guard.site in first]
        key = culprit or _choose_key_record([*first.values()], guards)
        notes: dict[int, Chips] = {}
        for record, label in shown.items():
            rows = self._add_listing(record.listing)
            row, *others = (rows[line] for line in record.site.lines if line in rows)
            note = self._describe(record, label)
            if failure and record is key and key.outcome is None:
                note, notes[row] = Chips([{"word": failure.description}]), []
            if record is key or record.tests:  # The strip may show this line without the headers of its scopes.
                note = note + _locate(record, shown, record is key and record.path[-1] is not tracer.first[0])
            notes |= {row: notes.get(row) or note} | {other: [] for other in others}
        line = self._add_listing(key.listing)[key.site.lines.start]
        read = next((sorted(guard.fields) for guard in reversed(guards) if guard.fields), None)
        lines = [NotedLine(row, note) if note else PlainLine(row) for row, note in notes.items()]
        trace: StepTrace = {"lines": lines, "line": line}
        if read:
            trace["read"] = read
        if prints := self._list_prints(tracer.records):
            trace["prints"] = prints
        return trace

    def _list_prints(self, records: list[Record]) -> list[LineOutput]:
        """Return [row, text] for each line that printed, in any call or iteration."""
        outputs: dict[int, str] = {}
        for record in records:
            if record.output:
                row = self._add_listing(record.listing)[record.site.lines.start]
                outputs[row] = outputs.get(row, "") + record.output
        return [
            LineOutput(row, text.removesuffix("\n") if len(text) <= MAX_OUTPUT else f"{text[:MAX_OUTPUT]}…")
            for row, text in outputs.items()
        ]

    def _repeat(self, step: int) -> _StepTracer | None:
        """Call a step's handler again, and return its trace if the result is the same."""
        if isinstance(self._run.events[step - 1], (Crash, Drop, Duplicate)):
            return None
        tracer = _StepTracer(self._load)
        return tracer if self._run.repeat_step(step, tracer.invoke) else None

    def _describe(self, record: Record, label: str) -> Chips:
        """Return the note beside a line: why its condition held or failed, which scope it starts, or its values."""
        if record.tests:
            text = self._describe_condition(record.tests, bool(record.outcome))
            return [{"word": f"{text} ({label})" if label else text}]
        if label:
            texts = (f"{name} = {self._format(value, name)}" for name, value in record.values if name != "_")
            variables = ", ".join(text for text in texts if UNPRINTABLE not in text)
            return [{"word": f"{label}: {variables}" if 0 < len(variables) <= MAX_TEXT else label}]
        node = getattr(record.site.node, "value", None)
        if not _is_computed(node) or len(record.values) > 1 and all(value is None for _, value in record.values):
            return []
        values = [self._print(value, name) for name, value in record.values if name != "_"]
        return [chip for chips in values if chips != [UNPRINTABLE] for chip in chips]

    def _describe_condition(self, tests: list[Test], outcome: bool) -> str:
        """Describe all the tests that decided a condition. The word "false" appears only if all of it is false."""
        text = " and ".join(self._describe_test(test, outcome) for test in tests)
        if not outcome and (len(tests) > 1 or not text.endswith(" is false")):
            text = f"false, since {text}"
        is_obvious = outcome and all(type(test.value) is bool and not test.operands for test in tests)
        return str(outcome).lower() if is_obvious or len(text) > MAX_NOTE else text

    def _describe_test(self, test: Test, outcome: bool) -> str:
        """Return a true statement about a test, in a condition with the given outcome."""
        match test.node:
            case ast.Compare(left, [_], [ast.Constant(None | str() | bool())]) if test.operands[0] is not False:
                return f"{_abbreviate(left)} is {self._format(test.operands[0], _get_name(left))}"
            case ast.Compare(left, operators, others):
                # The operands are of one kind, so a field's name also says how to print the others.
                name = _get_name(next((part for part in (left, *others) if isinstance(part, ast.Attribute)), left))
                texts = [self._format(value, "node" if name == "id" else name) for value in test.operands]
                kinds = [type(operator) for operator in operators]
                if len(kinds) == 1 and kinds[0] in WORDS:
                    return f" {WORDS[kinds[0]][test.is_true]} ".join(texts)
                if len(set(texts)) == 1 and test.is_true == (kinds[-1] in (ast.NotEq, ast.Lt, ast.Gt)):
                    texts = [reprlib.repr(value) for value in test.operands]  # to tell 1 from "1"
                rest = (f"{SYMBOLS.get(kind) or WORDS[kind][True]} {text}" for kind, text in zip(kinds, texts[1:]))
                text = " ".join((texts[0], *rest))
                return text if test.is_true else f"not ({text})" if outcome else f"{text} is false"
            case node if type(test.value) is bool:
                name = _abbreviate(node)
                return f"{name} is true" if test.is_true else f"not {name}" if outcome else f"{name} is false"
            case node:
                return f"{_abbreviate(node)} is {self._format(test.value, _get_name(node))}"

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


def _credit(scopes: Iterable[Record], reason: int, amount: int = 1) -> None:
    for scope in scopes:
        scope.score[reason] += amount


def _select(records: list[Record]) -> dict[Record, str]:
    """Return the records to show, with a label such as "call 2 of 3" for each that was chosen from several scopes."""
    ranks = {record: (record.score, i) for i, record in enumerate(records) if record is record.path[-1]}
    chosen: dict[Site, Record] = {}
    for scope in sorted(ranks, key=lambda scope: [ranks[outer] for outer in scope.path], reverse=True):
        all(chosen.setdefault(outer.site, outer) is outer for outer in scope.path)  # up to the first conflict
    shown = {record: "" for record in records if chosen.get(record.path[-1].site) is record.path[-1]}
    for site, scope in chosen.items():
        peers = [other for other in ranks if other.site == site and other.outcome is not False]
        if isinstance(site.node, ast.FunctionDef):
            shown[scope] = f"call {peers.index(scope) + 1} of {len(peers)}" if len(peers) > 1 else ""
        elif peers := [other for other in peers if other.path[-2] is scope.path[-2]]:
            shown[scope] = f"iteration {peers.index(scope) + 1} of {len(peers)}"
    return shown


def _locate(record: Record, shown: dict[Record, str], or_call: bool) -> Chips:
    """Say which iteration of the innermost loop a record is from or, failing that, which call, if it had a choice."""
    labels = [shown[scope] for scope in record.path if scope is not record and not shown[scope].endswith(" of 1")]
    text = "".join([label for label in labels if "iteration" in label][-1:] or labels[-1:] * or_call)
    return [{"word": f"({text})"}] if text else []


def _explain(node: ast.expr | None, outcome: bool, tests: dict[ast.expr, Test]) -> list[Test]:
    """Return the tests that decided an expression: all those of a true ``and`` or a false ``or``, else the last."""
    match node:
        case ast.UnaryOp(ast.Not(), operand):
            return _explain(operand, not outcome, tests)
        case ast.BoolOp(operator, values):
            parts = [part for value in values if (part := _explain(value, outcome, tests))]
            return sum(parts if outcome is isinstance(operator, ast.And) else parts[-1:], [])
    return [tests[node]._replace(is_true=outcome)] if node in tests else []


def _choose_key_record(records: list[Record], guards: list[Record]) -> Record:
    """Return the guard that decided a step. If there was none, prefer a decision, then a computed value."""
    if guards and guards[-1].tests:
        return guards[-1]
    start = next((i for i, record in enumerate(records) if guards and record is guards[-1]), 0)
    later = [record for record in records[start:] if not isinstance(record.site.node, (ast.FunctionDef, ast.Match))]
    assignments = [each for each in later if each.values and not isinstance(each.site.node, (ast.Return, ast.For))]
    computed = [record for record in assignments if _is_computed(record.site.node.value)]
    decisions = [record for record in assignments if record.values[0][0] == "decided"]
    return (decisions or computed or later or records)[0]


def _is_computed(node: ast.expr | None) -> bool:
    """Return whether the value of an expression can't be read from its source."""
    return bool(node) and bool(_list_names(node)[1] - {"set", "list", "dict", "frozenset"})


def _checks_type(node: ast.expr) -> bool:
    call = node.left if isinstance(node, ast.Compare) else node
    return isinstance(call, ast.Call) and _get_name(call.func) in ("isinstance", "type")


def _abbreviate(node: ast.expr) -> str:
    name = f"{_get_name(node.func)}(…)" if isinstance(node, ast.Call) else _get_name(node)
    return name or ("it" if FRAME in (source := ast.unparse(node)) else source)


def _get_name(node: ast.expr) -> str:
    """Return the name of a variable or attribute, or "" for any other expression."""
    node = node.target if isinstance(node, ast.NamedExpr) else node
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
    if issubclass(type(value), COLLECTIONS) and len(value) > MAX_COPIED_ITEMS:
        return f"{len(value)} items"
    try:
        return thaw(freeze(value))
    except Exception:  # a generator, for example
        return UNPRINTABLE
