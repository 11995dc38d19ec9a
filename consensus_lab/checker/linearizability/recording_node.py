"""Record the calls and returns of client operations, so that they can be checked for linearizability.

A `RecordingNode` appends each call and return to an ordinary field, ``recorded``. The checker's `Linearizable` compares
that field before and after each step of a run, which gives it the order of all the nodes' operations.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from consensus_lab.model.errors import ProtocolError, convert_number
from consensus_lab.model.node import Node
from consensus_lab.model.values.snapshots import copy_value

Record = tuple[str, int, Any]
"""Either ``("call", number, command)`` or ``("return", number, result)``. Each node numbers its own calls."""


class RecordingNode(Node):
    """A node that records when each of its operations starts and ends, for `Linearizable` to check.

    Use it in place of `Node`, or as an additional base class. Both clients and servers can record operations.

    Attributes
    ----------
    recorded : tuple
        The node's calls and returns so far. It describes what an observer saw, so it always survives a crash.

    Examples
    --------
    >>> class Caller(RecordingNode):
    ...     def propose(self, command):
    ...         self.record_call(command)
    ...         self.send(0, command)
    ...
    ...     def receive(self, sender, reply):
    ...         self.record_return(reply.value)
    """

    recorded: tuple[Record, ...] = ()

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        cls.durable = tuple(dict.fromkeys((*cls.durable, "recorded")))

    def record_call(self, command: object) -> int:
        """Record the start of an operation. A retry is part of the same operation, so don't record it again.

        Parameters
        ----------
        command : object
            The operation, in the form that the specification's ``apply`` expects, such as ``Write("x")``.

        Returns
        -------
        int
            The number of this call, starting at 1.
        """
        number = len(self._list_numbers("call")) + 1
        self.recorded += (("call", number, copy_value(command, "the command")),)
        return number

    def record_return(self, result: object, call: int | None = None) -> None:
        """Record the end of an operation. An unfinished operation may take effect at any later time, or never.

        Parameters
        ----------
        result : object
            The response, which is compared with the specification's.
        call : int, optional
            The number that `record_call` returned. Defaults to the most recent call.

        Raises
        ------
        ProtocolError
            If there is no such call, or it has already returned.
        """
        calls = self._list_numbers("call")
        call = len(calls) if call is None else convert_number(call)
        if call not in calls:
            raise ProtocolError("record_return() has no matching call; call self.record_call(command) first")
        if call in self._list_numbers("return"):
            raise ProtocolError(
                f"call {call} has already returned; ignore duplicate replies, and if operations overlap, pass the "
                "number from record_call() as record_return(result, call=number)"
            )
        self.recorded += (("return", call, copy_value(result, "the result")),)

    def _list_numbers(self, kind: str) -> list[int]:
        return [number for recorded_kind, number, _ in self.recorded if recorded_kind == kind]

    @staticmethod
    def diff_records(before: Mapping[str, Any], after: Mapping[str, Any]) -> Iterable[Record]:
        """Return the calls and returns of a step that changed the node's fields from `before` to `after`."""
        return after["recorded"][len(before["recorded"]) :]
