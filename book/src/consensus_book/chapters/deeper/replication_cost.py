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
    simulation = _create_simulation(protocol, clients, n, commands, delay, seed)
    simulation.run(until=TIME_LIMIT, max_events=1_000_000)
    run = simulation.to_run()
    replies = _collect_reply_times(run)
    for client in range(n, n + clients):
        if len(replies[client]) < commands:
            raise ProtocolError(
                f"{run.system}: a client got only {len(replies[client])} of {commands} replies by time {TIME_LIMIT}"
            )
    start = max(times[0] for times in replies.values())
    end = min(times[-1] for times in replies.values())
    pairs = [pair for times in replies.values() for pair in zip(times, times[1:])]  # (request, reply) times
    latencies = [current - previous for previous, current in pairs if start <= previous and current <= end]
    completed = sum(start < time <= end for times in replies.values() for time in times)
    sent, load = 0, Counter()
    for record in run.message_records:
        if start <= run.times[record.sent - 1] < end:
            sent += 1
            load.update((record.envelope.sender, record.envelope.receiver))
    busiest = max(load[server] for server in run.system.servers)
    return Costs(
        sent / completed,
        fmean(latencies),
        max(latencies),
        completed / (end - start),
        busiest / completed,
    )


def _create_simulation(
    protocol: type[Node], clients: int, n: int, commands: int, delay: Callable[[Random], float], seed: int
) -> Simulation:
    proposals = dict.fromkeys(range(n, n + clients), (protocols.Add(1),) * commands)
    return Simulation(
        System([_with_counter(protocol)] * n + [Client] * clients, proposals=proposals), seed, delay=delay
    )


@cache
def _with_counter(protocol: type[Node]) -> type[Node]:
    return type(protocol.__name__, (protocol,), {"machine": protocols.Counter()})


def _collect_reply_times(run: Run) -> dict[int, list[float]]:
    """Return the time of the first reply to each command, by client."""
    times = {}
    for event, time in zip(run.events, run.times):
        if isinstance(event, Deliver) and isinstance(event.envelope.message, Answer):
            times.setdefault(event.node, {}).setdefault(event.envelope.message.serial, time)
    return {client: [*times.get(client, {}).values()] for client in run.system.nodes[len(run.system.servers) :]}
