"""Drive a `Cluster` of Raft servers, the book's or a reader's, through the four fields that every one has.

A `Cluster` runs each server in a real process, and knows nothing about Raft. These two functions add what a script
needs to use one: finding the leader, and waiting for a commit. The last Raft challenge tells readers to import them.
"""

import time
from typing import Any

from consensus_lab.protocols.raft.messages import NoOp
from consensus_lab.runtime import Cluster

__all__ = ["commit", "print_servers"]

POLL_SECONDS = 0.05


def commit(cluster: Cluster, command: str, timeout: float = 30) -> int:
    """Give a command to the leader, and wait until every server that is up has committed it.

    If a new leader doesn't have the command, it gets it too.

    Parameters
    ----------
    cluster : Cluster
        Servers with the fields ``role``, ``current_term``, ``log`` and ``commit_index``.
    command : str
        A command that differs from all earlier ones.
    timeout : float
        Seconds to wait.

    Returns
    -------
    int
        The ID of the leader.

    Raises
    ------
    TimeoutError
        If the command isn't committed in time.
    ProtocolError
        If a server's code raises an exception.
    """
    deadline = time.monotonic() + timeout
    nodes = cluster.alive
    asked_terms = set()  # those whose leaders have been given the command
    while time.monotonic() < deadline:
        servers = {node: cluster.state(node) for node in nodes}
        leaders = [(server["current_term"], node) for node, server in servers.items() if server["role"] == "leader"]
        if leaders:
            term, leader = max(leaders)  # A deposed leader may not know it yet, so take the latest term.
            if all(_has_committed(server, command) for server in servers.values()):
                return leader
            if term not in asked_terms and command not in _list_commands(servers[leader]):
                cluster.propose(leader, command)
                asked_terms.add(term)
        time.sleep(POLL_SECONDS)
    raise TimeoutError(
        f"{command!r} must be committed on every server that is up within {timeout:g} s, got:\n{_describe(cluster)}\n"
        "Make sure that a majority is up, and that your server passes the last Raft challenge."
    )


def print_servers(cluster: Cluster) -> None:
    """Print each server's role, term and log, followed by an empty line.

    Parameters
    ----------
    cluster : Cluster
        Servers with the fields ``role``, ``current_term``, ``log`` and ``commit_index``.
    """
    print(_describe(cluster), end="\n\n")


def _describe(cluster: Cluster) -> str:
    lines = []
    for node, name in enumerate(cluster.system.names):
        if node in cluster.alive:
            server = cluster.state(node)
            log = ", ".join(_list_commands(server)) or "empty"
            lines.append(f"{name}: {server['role']:9} term {server['current_term']}  log: {log}")
        else:
            lines.append(f"{name}: down")
    return "\n".join(lines)


def _has_committed(server: dict[str, Any], command: str) -> bool:
    return command in _list_commands(server)[: server["commit_index"]]


def _list_commands(server: dict[str, Any]) -> list[str]:
    """Return the commands in a log. The book's Raft wraps each in an entry, and a reader's doesn't."""
    commands = (getattr(entry, "command", entry) for _, entry in server["log"])
    return ["no-op" if command in (None, NoOp()) else str(command) for command in commands]
