"""The whole model and its search, written to be read rather than to be fast.

A *state* holds each node's fields, the messages in flight, and how many more faults may happen. An *event* leads from
one state to the next: a node handles a proposal, a timeout or a message, or something fails. To check a protocol is to
visit every state that some sequence of events can reach.

The file goes from the outside in: the state, the search, the events, and then one call of a protocol's handler.

It shares no code with the library, and the tests require both to find the same states and steps. It runs a protocol's
own handlers, but replaces every action of `Node`. From a `System`, it reads only the arguments.
"""

from collections import deque
from copy import deepcopy
from dataclasses import Field, dataclass, field
from enum import Enum
from functools import cache
from inspect import get_annotations
from typing import NamedTuple

# -- States --


class Snapshot:
    """A private copy of a value, which can be hashed even if the value is a list or a dict."""

    def __init__(self, value, ordered=True):
        self.value = deepcopy(value)
        self.key = identify(value, ordered)
        self.hash = hash(self.key)

    def __eq__(self, other):
        return self.key == other.key

    def __hash__(self):
        return self.hash


def identify(value, ordered=True):
    """Return a key that tells values apart by type and contents, and by the order of their dicts if `ordered`."""
    if isinstance(value, dict):
        items = [identify(item, ordered) for item in value.items()]
        return "dict", tuple(items) if ordered else frozenset(items)
    if isinstance(value, (set, frozenset)):
        kind = "set" if isinstance(value, set) else "frozenset"
        return kind, frozenset(identify(item, ordered) for item in value)
    kind = type(value).__name__
    if isinstance(value, (tuple, list, deque)):
        return kind, tuple(identify(item, ordered) for item in value)
    if hasattr(value, "__dataclass_fields__"):  # which includes messages
        return kind, tuple(identify(getattr(value, name), ordered) for name in value.__dataclass_fields__)
    if hasattr(value, "__dict__") and not isinstance(value, Enum):
        return kind, identify(vars(value), ordered)
    return repr(value)


class NodeState(NamedTuple):
    fields: Snapshot  # of a dict
    decisions: tuple = ()  # snapshots; more than one violates Agreement
    timers: frozenset = frozenset()  # snapshots of their names; there is no clock, so any can fire next
    up: bool = True
    started: bool = True


class Budgets(NamedTuple):
    """How many more events of each kind may happen. None means that there is no limit."""

    crashes: int | None
    restarts: int | None
    timeouts: int | None
    losses: int


class Channel(NamedTuple):
    """The messages in flight from one node to another."""

    sender: int
    receiver: int
    messages: tuple  # snapshots


class State(NamedTuple):
    nodes: tuple  # a NodeState for each
    channels: frozenset  # those that aren't empty
    proposers: frozenset  # the nodes that have yet to propose
    budgets: Budgets

    def replace_node(self, node, node_state):
        nodes = list(self.nodes)
        nodes[node] = node_state
        return self._replace(nodes=tuple(nodes))

    def get_messages(self, sender, receiver):
        for channel in self.channels:
            if channel.sender == sender and channel.receiver == receiver:
                return channel.messages
        return ()

    def replace_messages(self, sender, receiver, messages):
        channels = self.channels - {Channel(sender, receiver, self.get_messages(sender, receiver))}
        if messages:
            channels |= {Channel(sender, receiver, tuple(messages))}
        return self._replace(channels=channels)

    def spend(self, budget):
        remaining = getattr(self.budgets, budget)
        if remaining is None:
            return self
        return self._replace(budgets=self.budgets._replace(**{budget: remaining - 1}))


class Step(NamedTuple):
    """Where an event leads."""

    after: State
    is_fault: bool = False


# -- The search --


class TooManyStates(Exception):
    """Raised when a search exceeds its limit."""


def explore(model, max_states):
    """Search breadth-first. Return two dicts: how many events it takes to reach each state, and the steps from each."""
    initial = model.create_initial_state()
    depths = {initial: 0}
    steps = {}
    queue = deque([initial])
    while queue:
        state = queue.popleft()
        steps[state] = model.find_steps(state)
        for step in steps[state]:
            if step.after not in depths:
                depths[step.after] = depths[state] + 1
                queue.append(step.after)
        if len(depths) > max_states:
            raise TooManyStates
    return depths, steps


# -- Events --

# A `start` handler that makes a choice can't be part of the one initial state, so it runs when this message arrives.
START_SIGNAL = Snapshot("the signal that starts a node")


class Model:
    """The states of a system and the steps between them. Unless `ordered`, the order of dicts is ignored."""

    def __init__(self, system, ordered=True):
        self.system = system
        self.network = system.network.name  # "reliable", "fifo" or "lossy"
        self.programs = [Program(system, node, ordered) for node in range(len(system.classes))]

    def create_initial_state(self):
        """Return the state after every node has started."""
        nodes = tuple(program.blank for program in self.programs)
        state = State(nodes, frozenset(), frozenset(self.system.proposals), Budgets(*self.system.budgets))
        for node, program in enumerate(self.programs):
            state = self.apply(state, node, program.start())
        return state

    def find_steps(self, state):
        """Return every step that can come next."""
        steps = set()
        for node in range(len(state.nodes)):
            steps.update(self.propose(state, node))
            steps.update(self.time_out(state, node))
            steps.update(self.crash(state, node))
            steps.update(self.restart(state, node))
        for sender, receiver, messages in state.channels:
            can_be_next = messages[:1] if self.network == "fifo" else messages
            for message in can_be_next:
                steps.update(self.deliver(state, sender, receiver, message))
                steps.update(self.drop(state, sender, receiver, message))
        return steps

    # Each event yields no step if it isn't enabled, and several if its handler makes a choice.

    def propose(self, state, node):
        if node in state.proposers and state.nodes[node].up:
            state = state._replace(proposers=state.proposers - {node})
            value = Snapshot(self.system.proposals[node])
            for reaction in self.programs[node].react(state.nodes[node], "propose", value):
                yield Step(self.apply(state, node, reaction))

    def time_out(self, state, node):
        if state.budgets.timeouts != 0:
            before = state.nodes[node]
            for name in before.timers:
                disarmed = before._replace(timers=before.timers - {name})
                for reaction in self.programs[node].react(disarmed, "timeout", name):
                    yield Step(self.apply(state.spend("timeouts"), node, reaction))

    def crash(self, state, node):
        if state.nodes[node].up and state.budgets.crashes != 0:
            crashed = self.programs[node].crash(state.nodes[node])
            yield Step(state.spend("crashes").replace_node(node, crashed), is_fault=True)

    def restart(self, state, node):
        if not state.nodes[node].up and state.budgets.restarts != 0:
            for reaction in self.programs[node].react(state.nodes[node], "restart"):
                yield Step(self.apply(state.spend("restarts"), node, reaction), is_fault=True)

    def deliver(self, state, sender, receiver, message):
        before = state.nodes[receiver]
        if not before.up:
            return
        reactions = self.programs[receiver].react(before, "receive", Snapshot(sender), message)
        # A lossy network keeps every message, so it may arrive again. It loses one by never delivering it.
        if self.network != "lossy":
            state = remove_message(state, sender, receiver, message)
        elif all(reaction.does_nothing(before) for reaction in reactions):
            return
        for reaction in reactions:
            yield Step(self.apply(state, receiver, reaction))

    def drop(self, state, sender, receiver, message):
        if message == START_SIGNAL:
            return
        after = remove_message(state, sender, receiver, message)
        if not state.nodes[sender].up and not self.system.atomic_broadcast:  # It crashed before this was sent.
            yield Step(after, is_fault=True)
        elif state.budgets.losses != 0:
            yield Step(after.spend("losses"), is_fault=True)

    def apply(self, state, node, reaction):
        """Return the state after a node has changed, and has sent its messages."""
        state = state.replace_node(node, reaction.after)
        for receiver, message in reaction.sent:
            messages = [*state.get_messages(node, receiver), message]
            if self.network == "lossy":  # One copy is as good as many.
                messages = set(messages)
            if self.network != "fifo":  # The order doesn't matter, so always use the same one.
                messages = sorted(messages, key=hash)
            state = state.replace_messages(node, receiver, messages)
        return state


def remove_message(state, sender, receiver, message):
    messages = list(state.get_messages(sender, receiver))
    messages.remove(message)
    return state.replace_messages(sender, receiver, messages)


# -- Running a protocol's code --


class Reaction(NamedTuple):
    """What a node does in one step."""

    after: NodeState
    sent: tuple = ()  # pairs of a receiver and a snapshot of a message
    has_set_timer: bool = False
    choices: tuple = ()  # the index of each option that it took

    def does_nothing(self, before):
        return self.after == before and not self.sent and not self.has_set_timer


@dataclass
class Effects:
    """What a running handler has done so far, apart from changing fields."""

    decisions: list
    timers: set
    choices: list  # those that it has yet to take
    sent: list = field(default_factory=list)
    sent_to_self: deque = field(default_factory=deque)
    has_set_timer: bool = False


class NeedsChoice(BaseException):  # not an Exception, which a handler might catch
    """Raised when a handler makes one more choice than it was given."""

    def __init__(self, options):
        self.options = options


class Actions:
    """Replaces the actions of `Node`. They only take notes, in `effects`."""

    effects: Effects  # set on the class, so that an instance has nothing but its fields

    def send(self, to, message):
        if to == self.id:
            self.effects.sent_to_self.append(deepcopy(message))
        else:
            self.effects.sent.append((to, Snapshot(message)))

    def broadcast(self, message):
        for to in self.nodes:
            self.send(to, message)

    def set_timer(self, name, after=1.0):
        self.effects.timers.add(Snapshot(name))
        self.effects.has_set_timer = True

    def clear_timer(self, name):
        self.effects.timers.discard(Snapshot(name))

    def decide(self, value):
        earlier = [identify(decision.value, ordered=False) for decision in self.effects.decisions]
        if identify(value, ordered=False) not in earlier:
            self.effects.decisions.append(Snapshot(value))

    @property
    def decided(self):
        return deepcopy(self.effects.decisions[0].value) if self.effects.decisions else None

    def choose(self, options):
        options = sorted(options) if isinstance(options, (set, frozenset)) else list(options)
        if not self.effects.choices:
            raise NeedsChoice(options)
        return options[self.effects.choices.pop(0)]


class Program:
    """The code of one node, as a function from a state and an event to the possible reactions."""

    def __init__(self, system, node, ordered):
        protocol = system.classes[node]
        self.cls = type(f"Reference{protocol.__name__}", (Actions, protocol), {})
        self.node = node
        self.servers = range(len([cls for cls in system.classes if not cls.client]))
        self.links = system.links.pairs  # None if all nodes are connected
        self.ordered = ordered
        self.react = cache(self.react)

        instance = self.create_instance(read_defaults(protocol))
        instance.__init__()
        self.blank = NodeState(Snapshot(vars(instance)), started=False)

    def start(self):
        """Return the reaction to being started, or if that takes a choice, one that leaves it for later."""
        reactions = self.react(self.blank, "receive", Snapshot(self.node), START_SIGNAL)
        if not reactions[0].choices:
            return reactions[0]
        # Until then, the node also has those of its new fields that don't depend on the choice.
        outcomes = [reaction.after.fields.value for reaction in reactions]
        certain = dict(item for item in outcomes[0].items() if all(item in fields.items() for fields in outcomes))
        waiting = NodeState(self.save(certain | self.blank.fields.value), started=False)
        return Reaction(waiting, sent=((self.node, START_SIGNAL),))

    def crash(self, before):
        """Return the state after a crash, which keeps only the durable fields and the decision."""
        if not before.started:
            return before._replace(up=False)
        durable = {name: value for name, value in before.fields.value.items() if name in self.cls.durable}
        return NodeState(self.save(self.blank.fields.value | durable), before.decisions, up=False)

    def react(self, before, handler, *arguments, choices=()):
        """Return a reaction for each way in which a handler can run, after it has made some first `choices`."""
        try:
            return [self.run(before, handler, arguments, choices)]
        except NeedsChoice as needed:  # Run it again from the beginning, once with each option.
            reactions = []
            for index in range(len(needed.options)):
                reactions += self.react(before, handler, *arguments, choices=(*choices, index))
            return reactions

    def run(self, before, handler, arguments, choices):
        """Call a handler once, on a copy of the node."""
        effects = Effects(list(before.decisions), set(before.timers), list(choices))
        self.cls.effects = effects
        instance = self.create_instance(before.fields.value if before.started else self.blank.fields.value)

        def call(method, *values):
            method(*values)
            while effects.sent_to_self:  # These arrive at once, as part of the same step.
                instance.receive(self.node, effects.sent_to_self.popleft())

        if not before.started:
            call(instance.start)
        only_starts = START_SIGNAL in arguments or (handler == "restart" and not before.started)
        if not only_starts:
            call(getattr(instance, handler), *(deepcopy(argument.value) for argument in arguments))

        after = NodeState(self.save(vars(instance)), tuple(effects.decisions), frozenset(effects.timers))
        sent = [(to, message) for to, message in effects.sent if self.links is None or (self.node, to) in self.links]
        return Reaction(after, tuple(sent), effects.has_set_timer, choices)

    def create_instance(self, fields):
        instance = object.__new__(self.cls)
        instance.id = self.node
        instance.nodes = self.servers
        instance.majority = len(self.servers) // 2 + 1
        vars(instance).update(deepcopy(fields))
        return instance

    def save(self, fields):
        return Snapshot(dict(sorted(fields.items())), self.ordered)


def read_defaults(protocol):
    """Return the default of each field that a protocol or one of its bases declares."""
    *own_classes, _node, _object = protocol.__mro__
    defaults = {}
    for cls in reversed(own_classes):
        for name in get_annotations(cls):
            if hasattr(protocol, name):
                default = getattr(protocol, name)
                defaults[name] = default.default_factory() if isinstance(default, Field) else default
    return defaults
