"""Measure a replicated state machine's message cost, latency and load.

Clients run in a closed loop: each waits for a reply before sending its next command. Measurement starts once every
client has had a reply, which excludes the initial election, and ends when the first client runs out of commands.

Simulated servers process messages instantly, but real ones spend time on each message they send or receive. The
busiest server's messages per command therefore predict the throughput limit. See Ailijiang, Charapko and
Demirbas, "Dissecting the performance of strongly-consistent replication protocols" (2019), section 3,
https://doi.org/10.1145/3299869.3319893.
"""

from collections import Counter
from collections.abc import Callable
from functools import cache
from itertools import pairwise
from random import Random
from statistics import fmean
from typing import NamedTuple

from consensus_lab import Deliver, Node, ProtocolError, Run, Simulation, System, constant, protocols
from consensus_lab.protocols import Client
from consensus_lab.protocols.replication.clients import Answer


class Costs(NamedTuple):
    """Steady-state performance, with times in virtual time units."""

    messages: float  # per command, including client traffic
    latency: float  # mean
    slowest: float  # maximum latency
    throughput: float  # commands per time unit
    load: float  # messages per command that the busiest server sends or receives


TIME_LIMIT = 2_000.0  # virtual time allowed for all commands to finish


def measure_costs(
    protocol: type[Node],
    clients: int = 3,
    n: int = 3,
    *,
    commands: int = 20,
    delay: Callable[[Random], float] = constant(1),
    seed: int = 0,
) -> Costs:
    """Measure steady-state performance while clients increment a shared counter.

    Parameters
    ----------
    protocol : type[Node]
        The server class. It must have a `machine` and reply to a `Client`.
    clients, n : int
        Number of concurrent clients and number of servers.
    commands : int
        Number of commands per client.
    delay : callable
        Message delay distribution. Defaults to one time unit.
    seed : int
        Random seed.

    Returns
    -------
    Costs
        Messages per command, latency, throughput and load.

    Raises
    ------
    ProtocolError
        If a command gets no reply within `TIME_LIMIT`.

    Examples
    --------
    >>> from consensus_lab.protocols import MultiPaxos
    >>> measure_costs(MultiPaxos, clients=1)
    Costs(messages=8.0, latency=4.0, slowest=4.0, throughput=0.25, load=8.0)
    """
    # The servers are nodes 0 to n - 1, and the clients follow. Each client gets a tuple of commands to send in turn.
    proposals = dict.fromkeys(range(n, n + clients), (protocols.Add(1),) * commands)
    system = System([_with_counter(protocol)] * n + [Client] * clients, proposals=proposals)
    simulation = Simulation(system, seed, delay=delay)
    simulation.run(until=TIME_LIMIT, max_events=1_000_000)
    run = simulation.to_run()

    reply_times = [_list_reply_times(run, client) for client in proposals]
    for times in reply_times:
        if len(times) < commands:
            raise ProtocolError(
                f"{run.system}: a client got only {len(times)} of {commands} replies by time {TIME_LIMIT}"
            )
    return _measure_steady_state(run, reply_times)


def _measure_steady_state(run: Run, reply_times: list[list[float]]) -> Costs:
    """Measure the period in which every client is active, given the times of each client's replies."""
    start = max(times[0] for times in reply_times)
    end = min(times[-1] for times in reply_times)

    latencies = []
    completed = 0
    for times in reply_times:
        completed += sum(start < time <= end for time in times)
        for requested, answered in pairwise(times):  # A client sends each command when the previous one is answered.
            if start <= requested and answered <= end:
                latencies.append(answered - requested)

    sent = 0
    load = Counter()
    for record in run.message_records:
        # `record.sent` is the step that sent the message. Steps count from 1, and `run.times` from 0.
        if start <= run.times[record.sent - 1] < end:
            sent += 1
            load.update((record.envelope.sender, record.envelope.receiver))
    busiest = max(load[server] for server in run.system.servers)

    return Costs(
        messages=sent / completed,
        latency=fmean(latencies),
        slowest=max(latencies),
        throughput=completed / (end - start),
        load=busiest / completed,
    )


@cache
def _with_counter(protocol: type[Node]) -> type[Node]:
    """Return a subclass whose state machine is a counter."""
    return type(protocol.__name__, (protocol,), {"machine": protocols.Counter()})


def _list_reply_times(run: Run, client: int) -> list[float]:
    """Return the time of the first reply to each of a client's commands."""
    times_by_serial = {}
    for event, time in zip(run.events, run.times):
        if isinstance(event, Deliver) and event.node == client and isinstance(event.envelope.message, Answer):
            times_by_serial.setdefault(event.envelope.message.serial, time)
    return list(times_by_serial.values())
