"""Consensus Lab: write a distributed protocol once, then simulate, model-check and visualize it."""

from importlib import import_module

from consensus_lab.checker import FuzzResult, Report, Result, StateGraph, explore, fuzz, verdict
from consensus_lab.model import (
    Agreement,
    Assertion,
    Configuration,
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    HandlerError,
    Message,
    Node,
    Property,
    Propose,
    ProtocolError,
    RecordingNode,
    Restart,
    Run,
    Script,
    Sometimes,
    System,
    Termination,
    Timeout,
    Validity,
    Violation,
    always,
    at_most_one,
    every_step,
    leads_to,
    never,
    sometimes,
)
from consensus_lab.model.notebook import set_renderer
from consensus_lab.simulation import Cut, Partition, Simulation, constant, exponential, simulate, uniform

__version__ = "0.1.0"

__all__ = [
    "Agreement", "Assertion", "Configuration", "Crash", "Cut", "Deliver", "Drop", "Duplicate", "Envelope", "FuzzResult",
    "HandlerError", "Message", "Node", "Partition", "Property", "Propose", "ProtocolError", "RecordingNode", "Report",
    "Restart", "Result", "Run", "Script", "Simulation", "Sometimes", "StateGraph", "System", "Termination", "Timeout",
    "Validity", "Violation", "always", "at_most_one", "constant", "every_step", "explore", "exponential", "fuzz",
    "leads_to", "never", "simulate", "sometimes", "uniform", "verdict",
]  # fmt: skip


def _render_widget(obj: object) -> object:
    """Return the MIME bundle of an object's widget, or None if the widget dependencies are not installed."""
    try:
        display = import_module("consensus_lab.widgets.display")
    except ImportError:
        return None
    return display.build_mime_bundle(obj)


set_renderer(_render_widget)
