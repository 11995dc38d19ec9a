"""Generate mutants: subclasses of a protocol with one change to a method or to its durable fields.

The tests use them to check that graders and checkers notice bugs. The operators mimic common bugs in consensus
protocols: a missing condition, an off-by-one comparison, a missing assignment or message, a quorum that is too small,
min instead of max, and a field that is not stored on disk.

Mutation testing goes back to DeMillo, Lipton and Sayward, "Hints on test data selection: help for the practicing
programmer", IEEE Computer 11 (1978), https://doi.org/10.1109/C-M.1978.218136.
"""

import ast
import inspect
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from types import FunctionType
from typing import cast

from consensus_lab import Node, ProtocolError, System, explore
from tests.mutation.operators import mutate_function

DEFAULT_MAX_STATES = 3_000  # configurations in which a mutant is compared with the original
REMOVED = "(left out)"


@dataclass(frozen=True)
class Mutant:
    """A protocol with one change.

    Attributes
    ----------
    protocol : type
        The changed class, a subclass of the original.
    location : str
        The name of the changed method, or ``"durable"``.
    before, after : str
        The source line before and after the change.
    """

    protocol: type
    location: str
    before: str
    after: str

    def __str__(self) -> str:
        return f"{self.location}: {self.before}  →  {self.after}"


def mutants(
    protocol: type[Node], *, system: System | None = None, max_states: int = DEFAULT_MAX_STATES
) -> tuple[Mutant, ...]:
    """Generate the single-change mutants of a protocol, omitting those found to be equivalent to it.

    Parameters
    ----------
    protocol : type
        A Node subclass whose source is available, from a file or a notebook cell.
    system : System, optional
        The system used to detect equivalent mutants. Defaults to three nodes with two proposals, a lossy network,
        one crash, one restart and two timeouts.
    max_states : int
        The maximum number of configurations to compare. If the system has more, no mutant is omitted.

    Returns
    -------
    tuple of Mutant
        The mutants, in source order.

    Raises
    ------
    ProtocolError
        If `protocol` is not a Node subclass, or its source cannot be found.

    Examples
    --------
    >>> from consensus_lab.protocols import Coordinator
    >>> for mutant in mutants(Coordinator):
    ...     print(mutant)
    propose: self.send(max(self.nodes), Initialize(value))  →  (left out)
    propose: self.send(max(self.nodes), Initialize(value))  →  self.send(min(self.nodes), Initialize(value))
    receive: case Initialize(value) if self.value is None:  →  case Initialize(value):
    receive: self.value = value  →  (left out)
    receive: self.broadcast(Final(value))  →  (left out)
    """
    if not (isinstance(protocol, type) and issubclass(protocol, Node)):
        raise ProtocolError(f"protocol must be a Node subclass, got {protocol!r}")
    candidates = [*_mutate_methods(protocol), *_mutate_durable_fields(protocol)]
    checker = _EquivalenceChecker(system or _make_default_system(protocol), protocol, max_states)
    return tuple(mutant for mutant in candidates if not checker.is_equivalent(mutant.protocol))


def _mutate_methods(protocol: type[Node]) -> Iterator[Mutant]:
    for name, (owner, method) in _collect_methods(protocol).items():
        tree = _parse_method(protocol, method)
        for before, after, mutated_tree in mutate_function(tree):
            function = _compile_method(mutated_tree, method, owner)
            yield Mutant(_make_subclass(protocol, {name: function}), name, before, after or REMOVED)


def _mutate_durable_fields(protocol: type[Node]) -> Iterator[Mutant]:
    for field in protocol.durable:
        durable = tuple(name for name in protocol.durable if name != field)
        yield Mutant(_make_subclass(protocol, {"durable": durable}), "durable", field, REMOVED)


def _collect_methods(protocol: type[Node]) -> dict[str, tuple[type, FunctionType]]:
    """Return ``{name: (defining class, function)}`` in source order, excluding overridden definitions."""
    methods = {}
    for cls in protocol.__mro__[: protocol.__mro__.index(Node)]:
        for name, value in vars(cls).items():
            if inspect.isfunction(value) and not name.startswith("__"):
                methods.setdefault(name, (cls, value))
    return methods


def _parse_method(protocol: type[Node], method: FunctionType) -> ast.FunctionDef:
    try:
        source = textwrap.dedent(inspect.getsource(method))
    except (OSError, TypeError):
        raise ProtocolError(
            f"the source of {protocol.__name__}.{method.__name__} cannot be found; define the class in a file or a cell"
        ) from None
    (tree,) = ast.parse(source).body
    return cast(ast.FunctionDef, tree)


def _compile_method(tree: ast.FunctionDef, method: FunctionType, owner: type) -> FunctionType:
    """Compile a mutated method with the original's globals, closure variables and `super()` binding."""
    closure = inspect.getclosurevars(method).nonlocals
    tree = _ExplicitSuper(tree.args.args[0].arg).visit(tree)
    module = ast.fix_missing_locations(ast.Module([tree], []))
    namespace = {**method.__globals__, **closure, "__defining__": owner}
    exec(compile(module, f"<mutant of {method.__qualname__}>", "exec"), namespace)
    return namespace[method.__name__]


class _ExplicitSuper(ast.NodeTransformer):
    """Add explicit arguments to `super()`, because a mutated method is compiled outside its class."""

    def __init__(self, self_name: str) -> None:
        self._self_name = self_name

    def visit_Call(self, node: ast.Call) -> ast.Call:
        self.generic_visit(node)
        if isinstance(node.func, ast.Name) and node.func.id == "super" and not node.args:
            node.args = [ast.Name("__defining__", ast.Load()), ast.Name(self._self_name, ast.Load())]
        return node


def _make_subclass(protocol: type, namespace: dict[str, object]) -> type:
    return type(protocol)(protocol.__name__, (protocol,), {"__module__": protocol.__module__, **namespace})


def _make_default_system(protocol: type[Node]) -> System:
    proposals = {0: "red", 1: "blue"} if protocol.handles_proposals else {}
    return System(protocol, 3, proposals, network="lossy", crashes=1, restarts=1, timeouts=2)


class _EquivalenceChecker:
    """The original protocol's transitions in a small system, for comparison with mutants."""

    def __init__(self, system: System, protocol: type[Node], max_states: int) -> None:
        if protocol not in system.classes:
            raise ProtocolError(f"{system} has no node of class {protocol.__name__}; pass a system= that has one")
        self.system, self.protocol = system, protocol
        graph = explore(system, reduce=False, max_states=max_states, properties=[])
        self.complete = graph.complete
        self.steps = {config: list(system.successors(config)) for config in graph} if graph.complete else {}

    def is_equivalent(self, mutant: type[Node]) -> bool:
        """Return whether the mutant is known to have the same transitions. Raising an error counts as a difference."""
        if not self.complete:
            return False
        classes = [mutant if cls is self.protocol else cls for cls in self.system.classes]
        other = self.system.replace(protocol=classes)
        try:
            return other.initial() == self.system.initial() and all(
                list(other.successors(configuration)) == steps for configuration, steps in self.steps.items()
            )
        except ProtocolError:
            return False
