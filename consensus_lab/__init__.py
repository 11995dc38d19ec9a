"""Consensus Lab: write a distributed protocol once, then simulate, model-check and visualize it."""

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
