"""Call handlers in states that may be unreachable, without hanging, failing or warning.

A correct handler may raise or loop forever in a state that no schedule reaches. A probe therefore has a runner of its
own, whose findings are never reported, and gives up after a fixed number of loop iterations. It counts iterations
rather than seconds so that the result is the same on every machine.
"""

import sys
from collections.abc import Callable
from types import FrameType
from typing import Any

from consensus_lab.model.errors import ProtocolError, TooManyChoices
from consensus_lab.model.events import HandlerCall
from consensus_lab.model.handler_runner import Outcomes
from consensus_lab.model.local_state import LocalState
from consensus_lab.model.support.output import ignore_breakpoints
from consensus_lab.model.system import System

MAX_OUTCOMES = 16
MAX_STEPS = 10_000  # loop iterations and function calls in protocol code, per probe


class _TooManySteps(BaseException):  # not an Exception, so that the handler cannot catch it by accident
    """A probe ran for too long."""


class Probe:
    """Calls the handlers of `system` speculatively."""

    def __init__(self, system: System) -> None:
        options = system.runner.sorts_dicts, system.runner.checks_order
        self._runner = system.replace(halt_on_error=False).runner.copy_for_search(*options)
        self._steps = 0

    def __call__(self, node: int, local: LocalState, call: HandlerCall) -> Outcomes | None:
        """Return the outcomes of a call, or None if it fails, takes too long, has too many or depends on order."""
        self._steps, self._runner.invoke = 0, self._invoke
        try:
            with ignore_breakpoints():
                outcomes = self._runner(node, local, call, MAX_OUTCOMES)
        except (ProtocolError, TooManyChoices, _TooManySteps):
            return None
        return outcomes if self._steps <= MAX_STEPS else None

    def _invoke(self, handler: Callable[..., object], *arguments: object) -> object:
        previous = sys.gettrace()
        sys.settrace(self._trace_call)
        try:
            return handler(*arguments)
        finally:
            sys.settrace(previous)

    def _trace_call(self, frame: FrameType, event: str, _: object) -> Any:
        """Count a call of a function outside the model, and return a trace function that counts its iterations."""
        if str(frame.f_globals.get("__name__")).startswith("consensus_lab.model."):
            return None
        position = -1

        def trace_line(frame: FrameType, event: str, _: object) -> Any:
            nonlocal position
            if event == "line":
                if frame.f_lasti <= position:  # a backward jump, which is outside any `try` in the loop's body
                    self._count_step()
                position = frame.f_lasti
            return trace_line

        self._count_step()
        return trace_line

    def _count_step(self) -> None:
        self._steps += 1
        if self._steps > MAX_STEPS:
            raise _TooManySteps
