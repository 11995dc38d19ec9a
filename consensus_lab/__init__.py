"""Consensus Lab: write a distributed protocol once, then simulate, model-check and visualize it.

A `System` is a protocol, a number of nodes, and what they propose. Nodes have IDs from 0, and print as A, B, C and so
on. `simulate` runs a system once, with random delays. Here four nodes vote, and the vote splits:

>>> from consensus_lab import System, simulate
>>> from consensus_lab.protocols import MajorityVote
>>> run = simulate(System(MajorityVote, n=4, proposals={0: "red", 1: "blue"}), seed=0)
>>> [node.vote for node in run.last]
['red', 'blue', 'blue', 'red']
>>> run.decisions
{}

``print(run)`` lists its events. To watch them, import `Figure` from `consensus_lab.widgets`, and end a notebook's cell
with ``Figure(run)`` or call ``Figure(run).save("vote.html")``.

A protocol of your own is a `Node` class. Its annotated attributes are the state of one node, and each of its methods
handles one event. They act with ``self.send(to, message)``, ``self.broadcast(message)``, which includes the sender,
``self.decide(value)`` and ``self.set_timer(name, after=2)``, which leads to a call of ``timeout(self, name)``. Here
each node decides the first value that it hears:

>>> from consensus_lab import Message, Node, always, explore
>>> class Suggest(Message):
...     value: str
>>> class FirstWins(Node):
...     heard: int = 0
...
...     def propose(self, value):
...         self.broadcast(Suggest(value))
...
...     def receive(self, sender, message):
...         self.heard += 1
...         if self.decided is None:
...             self.decide(message.value)

`explore` tries every order of events. By default it checks Agreement (no two nodes decide differently), Validity (only
a proposed value is decided) and Termination (every node that stays up decides). A result is true only if its property
holds. If it is violated, the result has a shortest run that shows it, which you can print:

>>> system = System(FirstWins, n=2, proposals={0: "red", 1: "blue"})
>>> agreement = explore(system).results["Agreement"]
>>> bool(agreement)
False
>>> agreement.run.decisions
{0: 'red', 1: 'blue'}

A property of your own is a condition on the state of all the nodes. ``c[0]`` is the first of them. Passing
``properties`` replaces the three defaults:

>>> at_most_twice = always(lambda c: all(node.heard <= 2 for node in c), name="at most twice")
>>> bool(explore(system, properties=[at_most_twice]).results)
True

``print(explore(system))`` gives every verdict. One may be *inconclusive*, which is false too, and says what to change.
A search tries only what its `System` allows:

- ``timeouts=2`` lets two timers fire.
- ``crashes=1`` lets a node crash, which resets the fields that its class doesn't list as ``durable``.
- ``network="lossy"`` lets messages be lost, or delivered twice.

If your protocol isn't meant to decide, set ``decides = False`` in its class. If it may decide a value that nobody
proposed, pass ``properties=[Agreement(), Validity(also=["abort"]), Termination()]``.

Most programs need only these twelve names. Each has its own help, as in ``help(Node)``. The last two are in
`consensus_lab.widgets`.

========  ==========================================================================
Node      The base class of a protocol. Its help lists the other handlers.
Message   The base class of each kind of message.
System    The nodes, their proposals, and the faults that are allowed.
simulate  Run a system once. It injects only the faults that you pass as ``faults``.
Script    Run it once by hand, choosing each delivery and crash.
Run       What those two give you: the events, and the state after each.
explore   Check every schedule of a small system.
fuzz      Check random schedules of a large one.
verdict   Check a consensus protocol under every assignment of proposals.
always    Define a property. So do `never`, `sometimes` and `leads_to`.
Figure    Animate a run, and save it as a page, slides or an image.
Stage     Step through a run, rewind it and change it.
========  ==========================================================================
"""

from importlib import import_module

from consensus_lab.checker.exhaustive.explore import explore
from consensus_lab.checker.exhaustive.state_graph import StateGraph
from consensus_lab.checker.fuzzing.fuzz import FuzzResult, fuzz
from consensus_lab.checker.linearizability.recording_node import RecordingNode
from consensus_lab.checker.results import Report, Result
from consensus_lab.checker.verdicts import verdict
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import HandlerError, ProtocolError
from consensus_lab.model.events import Crash, Deliver, Drop, Duplicate, Propose, Restart, Timeout
from consensus_lab.model.messages import Envelope, Message
from consensus_lab.model.node import Node
from consensus_lab.model.notebook.cell_progress import watch_cells
from consensus_lab.model.notebook.rich_display import set_renderer
from consensus_lab.model.properties.definitions import Agreement, Assertion, Property, Termination, Validity, Violation
from consensus_lab.model.properties.temporal import (
    Sometimes,
    always,
    at_most_one,
    every_step,
    leads_to,
    never,
    sometimes,
)
from consensus_lab.model.run import Run
from consensus_lab.model.script import Script
from consensus_lab.model.system import System
from consensus_lab.model.values.node_ids import NodeId
from consensus_lab.simulation import Cut, Partition, Simulation, constant, exponential, simulate, uniform

__version__ = "0.1.0"

__all__ = [
    "Agreement", "Assertion", "Configuration", "Crash", "Cut", "Deliver", "Drop", "Duplicate", "Envelope", "FuzzResult",
    "HandlerError", "Message", "Node", "NodeId", "Partition", "Property", "Propose", "ProtocolError", "RecordingNode",
    "Report", "Restart", "Result", "Run", "Script", "Simulation", "Sometimes", "StateGraph", "System", "Termination",
    "Timeout", "Validity", "Violation", "always", "at_most_one", "constant", "every_step", "explore", "exponential",
    "fuzz", "leads_to", "never", "simulate", "sometimes", "uniform", "verdict",
]  # fmt: skip


def _render_widget(obj: object) -> object:
    """Return the MIME bundle of an object's widget, or None if the widget dependencies are not installed."""
    try:  # on first use, because the widgets need anywidget and the core doesn't; see `model.notebook.rich_display`
        display = import_module("consensus_lab.widgets.display")
    except ImportError:
        return None
    return display.build_mime_bundle(obj)


set_renderer(_render_widget)
watch_cells()
