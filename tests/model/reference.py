"""A second, naive implementation of the model and of breadth-first search, which shares no code with the library.

It runs a protocol's own handlers, on deep copies, and replaces every action of `Node`. From a `System` it reads only
the constructor's arguments. It discards no message, and knows nothing of errors.
"""

from collections import Counter, deque
from copy import deepcopy
from dataclasses import Field
from enum import Enum
from functools import cache
from typing import NamedTuple


class TooManyStates(Exception):
    """Raised when a reference search exceeds its state limit."""


def identify(value, ordered=True):
    """Return a hashable key that tells values apart by type and contents, and by the order of dicts if `ordered`."""
    if isinstance(value, dict):
        return "dict", (tuple if ordered else frozenset)(identify(item, ordered) for item in value.items())
    if isinstance(value, (set, frozenset)):
        return isinstance(value, set), frozenset(identify(item, ordered) for item in value)
    if isinstance(value, (tuple, list, deque)):
        return type(value).__name__, *(identify(item, ordered) for item in value)
    if hasattr(value, "__dataclass_fields__"):  # which includes messages
        return type(value).__name__, *(identify(getattr(value, name), ordered) for name in value.__dataclass_fields__)
    if hasattr(value, "__dict__") and not isinstance(value, Enum):
        return type(value).__name__, identify(vars(value), ordered)
    return repr(value)


class Box:
    """A private copy of a value, which is compared by `identify`."""

    def __init__(self, value, ordered=True):
        self.value, self.key = deepcopy(value), identify(value, ordered)
        self._hash = hash(self.key)

    def __eq__(self, other):
        return self.key == other.key

    def __hash__(self):
        return self._hash


class Local(NamedTuple):
    fields: Box
    decisions: tuple = ()
    timers: frozenset = frozenset()
    up: bool = True
    started: bool = True


class State(NamedTuple):
    nodes: tuple
    channels: frozenset  # a ((sender, receiver), messages) pair for each channel that isn't empty
    pending: frozenset  # the nodes that have yet to propose
    budgets: tuple  # crashes, restarts, timeouts and losses


class NeedsChoice(BaseException):
    """Raised, with the number of options, by a choice that the script doesn't cover."""


class Actions:
    """Replaces the actions of `Node`. A node's `step` is kept on its class, so that `vars` has only its fields."""

    def send(self, to, message):
        self.step.sent.append((to, Box(message)))

    def broadcast(self, message):
        for to in sorted(self.nodes, key=lambda node: node == self.id):
            self.send(to, message)

    def decide(self, value):
        if all(identify(value, False) != identify(other.value, False) for other in self.step.decisions):
            self.step.decisions.append(Box(value))

    @property
    def decided(self):
        return deepcopy(self.step.decisions[0].value) if self.step.decisions else None

    def set_timer(self, name, after=1.0):
        self.step.timers.add(Box(name))
        self.step.has_set_timer = True

    def clear_timer(self, name):
        self.step.timers.discard(Box(name))

    def choose(self, options):
        options = sorted(options) if isinstance(options, (set, frozenset)) else list(options)
        if not self.step.script:
            raise NeedsChoice(len(options))
        return options[self.step.script.pop(0)]


class Step:
    def __init__(self, local, script):
        self.decisions, self.timers, self.script = [*local.decisions], {*local.timers}, [*script]
        self.sent, self.has_set_timer = [], False


SIGNAL = Box("the signal that starts a node")


class Reference:
    """The configurations of a system, as `State` tuples. Unless `ordered`, the order of dicts is ignored."""

    def __init__(self, system, ordered=True):
        self.system, self.network, self.ordered = system, system.network.name, ordered
        self.classes = [type(f"Reference{cls.__name__}", (Actions, cls), {}) for cls in system.classes]
        self.blanks = [self._initialize(node) for node in range(len(self.classes))]
        self.react = cache(self.react)

    def _create(self, node, fields):
        instance, servers = object.__new__(self.classes[node]), range(sum(not cls.client for cls in self.classes))
        instance.id, instance.nodes, instance.majority = node, servers, len(servers) // 2 + 1
        vars(instance).update(deepcopy(fields))
        return instance

    def _initialize(self, node):
        cls = self.system.classes[node]
        names = [name for base in reversed(cls.__mro__[:-2]) for name in vars(base).get("__annotations__", ())]
        defaults = {name: getattr(cls, name) for name in names if hasattr(cls, name)}
        defaults |= {name: value.default_factory() for name, value in defaults.items() if isinstance(value, Field)}
        instance = self._create(node, defaults)
        instance.__init__()
        return Local(Box(vars(instance)), started=False)

    def react(self, node, local, call, script=()):
        """Return (next state, messages, whether it set a timer, choices) for each way that a handler can run."""
        handler, *arguments = call
        instance = self._create(node, (local if local.started else self.blanks[node]).fields.value)
        self.classes[node].step = step = Step(local, script)
        calls = [] if local.started else [("start",)]
        if handler == "timeout":
            step.timers.remove(arguments[0])
        if SIGNAL not in arguments[1:] and (local.started or handler != "restart"):
            calls.append(call)
        try:
            for first in calls:
                queue = [first]
                for handler, *arguments in queue:
                    getattr(instance, handler)(*(deepcopy(box.value) for box in arguments))
                    queue += [("receive", Box(node), message) for to, message in step.sent if to == node]
                    step.sent = [pair for pair in step.sent if pair[0] != node]
        except NeedsChoice as choice:
            return [result for i in range(choice.args[0]) for result in self.react(node, local, call, (*script, i))]
        links = self.system.links.pairs
        sent = [(to, message) for to, message in step.sent if links is None or (node, to) in links]
        after = Local(
            Box(dict(sorted(vars(instance).items())), self.ordered), tuple(step.decisions), frozenset(step.timers)
        )
        return [(after, sent, step.has_set_timer, script)]

    def create_initial(self):
        state = State((), frozenset(), frozenset(self.system.proposals), tuple(self.system.budgets))
        for node, blank in enumerate(self.blanks):
            outcomes = self.react(node, blank, ("receive", Box(node), SIGNAL))
            local, sent, _, script = outcomes[0]
            if script:
                first, *others = [after.fields.value for after, *_ in outcomes]
                certain = dict(item for item in first.items() if all(item in other.items() for other in others))
                fields = dict(sorted((certain | blank.fields.value).items()))
                local, sent = Local(Box(fields, self.ordered), started=False), [(node, SIGNAL)]
            state = self._send(state._replace(nodes=(*state.nodes, local)), node, sent)
        return state

    def iter_successors(self, state):
        """Yield whether each enabled event is a fault, and the state that it leads to."""
        for node, local in enumerate(state.nodes):
            if local.up and node in state.pending:
                before = state._replace(pending=state.pending - {node})
                yield from self._handle(before, node, "propose", Box(self.system.proposals[node]))
            for name in local.timers if state.budgets[2] != 0 else ():
                yield from self._handle(spend(state, 2), node, "timeout", name)
            if local.up and state.budgets[0] != 0:
                yield True, replace_node(spend(state, 0), node, self._crash(node, local))
            if not local.up and state.budgets[1] != 0:
                yield from ((True, after) for _, after in self._handle(spend(state, 1), node, "restart"))
        for (sender, node), messages in state.channels:
            for message in messages[:1] if self.network == "fifo" else set(messages):
                rest = list(messages)
                rest.remove(message)
                without = replace_channel(state, (sender, node), rest)
                if state.nodes[node].up:
                    before = state if self.network == "lossy" else without
                    yield from self._handle(before, node, "receive", Box(sender), message)
                if sender != node and not (self.system.atomic_broadcast or state.nodes[sender].up):
                    yield True, without
                elif sender != node and state.budgets[3]:
                    yield True, spend(without, 3)

    def _handle(self, state, node, *call):
        results = self.react(node, state.nodes[node], call)
        is_ignored = all(after == state.nodes[node] and not (sent or timer) for after, sent, timer, _ in results)
        if not (is_ignored and call[0] == "receive" and self.network == "lossy"):
            for after, sent, _, _ in results:
                yield False, self._send(replace_node(state, node, after), node, sent)

    def _crash(self, node, local):
        if not local.started:
            return local._replace(up=False)
        kept = {name: value for name, value in local.fields.value.items() if name in self.classes[node].durable}
        fields = dict(sorted((self.blanks[node].fields.value | kept).items()))
        return Local(Box(fields, self.ordered), local.decisions, up=False)

    def _send(self, state, sender, sent):
        for to, message in sent:
            messages = [*dict(state.channels).get((sender, to), ()), message]
            if self.network != "fifo":
                messages = sorted(set(messages) if self.network == "lossy" else messages, key=hash)
            state = replace_channel(state, (sender, to), messages)
        return state

    def explore(self, max_states):
        """Return the depth of every reachable state, and its successors; see `iter_successors`."""
        depths, edges = {self.create_initial(): 0}, {}
        queue = list(depths)
        for state in queue:
            edges[state] = set(self.iter_successors(state))
            for _, after in edges[state]:
                if after not in depths:
                    depths[after] = depths[state] + 1
                    queue.append(after)
            if len(queue) > max_states:
                raise TooManyStates
        return depths, edges

    def describe(self, state):
        """Return what `describe` does for the same configuration."""
        nodes = [
            (local.fields.value, [box.value for box in local.decisions], [box.value for box in local.timers], local.up)
            for local in state.nodes
        ]
        messages = [(*channel, box.value) for channel, boxes in state.channels for box in boxes]
        return _describe(nodes, messages, state.pending, state.budgets, self.network)


def spend(state, kind):
    budgets = tuple(count - 1 if count and i == kind else count for i, count in enumerate(state.budgets))
    return state._replace(budgets=budgets)


def replace_node(state, node, local):
    return state._replace(nodes=(*state.nodes[:node], local, *state.nodes[node + 1 :]))


def replace_channel(state, channel, messages):
    channels = dict(state.channels) | {channel: tuple(messages)}
    return state._replace(channels=frozenset(item for item in channels.items() if item[1]))


def describe(c):
    """Return what the public API shows of a configuration, as a hashable value that ignores the order of dicts."""
    nodes = [(c.fields(i), [*c.decided_values(i)], c.timers(i), i not in c.crashed) for i in c.system.nodes]
    messages = [(e.sender, e.receiver, SIGNAL.value if e.sender == e.receiver else e.message) for e in c.in_flight]
    pending = frozenset(node for node, _ in c.pending)
    return _describe(nodes, messages, pending, tuple(c.remaining_budgets), c.system.network.name)


def _describe(nodes, messages, pending, budgets, network):
    nodes = [
        (identify((fields, decided), False), frozenset(map(identify, timers)), up)
        for fields, decided, timers, up in nodes
    ]
    if network == "fifo":
        in_flight = identify(sorted(messages, key=lambda message: message[:2]))
    else:
        in_flight = frozenset(Counter(map(identify, messages)).items())
    return tuple(nodes), in_flight, pending, budgets
