"""Argument validation for simulations. Invalid arguments raise `ProtocolError`."""

from __future__ import annotations

from collections.abc import Iterable
from math import inf
from random import Random
from typing import Any

from consensus_lab.model.errors import ProtocolError
from consensus_lab.model.events import Crash, Propose, Restart
from consensus_lab.model.run import Run
from consensus_lab.model.support.validation import as_tuple, require_seed
from consensus_lab.model.system import System
from consensus_lab.simulation.delays import Delay
from consensus_lab.simulation.faults import Cut, Partition

TimedEvent = tuple[float, Propose | Crash | Restart]


def require_options(system: object, seed: object, delay: object, after: object) -> None:
    """Validate the system, seed, delay and run to resume."""
    if not isinstance(system, System):
        raise ProtocolError(f"expected a System, got {system!r:.80}; pass System(Protocol, n=3, proposals={{...}})")
    require_seed(seed)
    if not callable(delay):
        raise ProtocolError(f"delay must be a function such as constant(1.0) or uniform(0.5, 1.5), got {delay!r}")
    if after is None:
        return
    if not isinstance(after, Run):
        raise ProtocolError(f"'after' must be a Run, got {after!r:.80}")
    if not after.system.is_equivalent(system):
        raise ProtocolError(
            f"'after' must be a run of the same system ({system}), got {after!r}; simulate after.system"
        )


def require_probabilities(system: System, **probabilities: object) -> None:
    """Require valid fault probabilities, which must be zero unless the network is lossy."""
    for name, probability in probabilities.items():
        if not isinstance(probability, (int, float)) or not 0 <= probability <= 1:
            raise ProtocolError(f"{name} must be a probability from 0 to 1, got {probability!r}")
        if probability and not system.network.faulty:
            raise ProtocolError(
                f'{name}={probability!r} is invalid on a {system.network} network; use System(..., network="lossy")'
            )


def require_bounds(until: object, max_events: object) -> None:
    """Validate the time and event limits."""
    if until is not None and not (isinstance(until, (int, float)) and until == until):
        raise ProtocolError(f"'until' must be a number or None for no limit, got {until!r}")
    if not isinstance(max_events, int) or max_events < 0:
        raise ProtocolError(f"max_events must be a non-negative integer, got {max_events!r}")


def wrap_delay(delay: Delay) -> Delay:
    """Wrap a delay function so that every sample is validated."""

    def sample(rng: Random) -> float:
        try:
            time: Any = delay(rng)
        except Exception as error:
            raise ProtocolError(
                f"delay must be a function of a random.Random, but calling it raised {error!r:.200}; "
                "try constant(1.0) or uniform(0.5, 1.5)"
            ) from error
        if not isinstance(time, (int, float)) or not 0 <= time < inf:
            raise ProtocolError(f"delay must return a finite, non-negative number, got {time!r}")
        return time

    return sample


def parse_faults(system: System, faults: Iterable[Any]) -> tuple[list[TimedEvent], list[Partition | Cut]]:
    """Validate the faults and split them into timed events and network faults."""
    items = as_tuple(faults, "faults must be a list such as [(5.0, Crash(2))]")
    partitions = [_validate_partition(system, fault) for fault in items if isinstance(fault, (Partition, Cut))]
    return [
        _validate_timed_event(system, fault) for fault in items if not isinstance(fault, (Partition, Cut))
    ], partitions


def _validate_timed_event(system: System, fault: Any) -> TimedEvent:
    timed = _unpack_timed_event(fault)
    if timed is None:
        raise ProtocolError(
            f"each fault must be a timed Propose, Crash or Restart, a Partition or a Cut, got {fault!r}; "
            "write (5.0, Crash(2)), Partition(3.0, 9.0, [{0, 1}, {2}]), or Cut(3.0, 9.0, [(0, 1)])"
        )
    system.validate_node_id(timed[1].node)
    return timed


def _unpack_timed_event(fault: Any) -> TimedEvent | None:
    try:
        time, event = fault
        return (time, event) if 0 <= time < inf and isinstance(event, (Propose, Crash, Restart)) else None
    except (TypeError, ValueError):
        return None


def _validate_partition(system: System, fault: Partition | Cut) -> Partition | Cut:
    if isinstance(fault, Partition):
        parts, size, example = fault.groups, None, "Partition(3.0, 9.0, [{0, 1}, {2}])"
    else:
        parts, size, example = fault.pairs, 2, "Cut(3.0, 9.0, [(0, 1)])"
    try:
        nodes = [node for part in parts for node in part]
        is_valid = fault.start < fault.end and all(size in (None, len(part)) for part in parts)
    except TypeError:
        nodes, is_valid = [], False
    if not is_valid:
        raise ProtocolError(
            f"a network fault needs start < end and a list of node groups or pairs, got {fault!r}; write {example}"
        )
    for node in nodes:
        system.validate_node_id(node)
    return fault
