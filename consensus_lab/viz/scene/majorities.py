"""Find the majorities that form during a run, which the pictures outline.

A majority is a fact about several nodes at once, and it can hold before any node knows. There are four kinds:

- A value *wins* a vote once most nodes have voted for it.
- A value is *chosen* once a quorum has accepted it in one ballot; see `ballot_table`.
- A candidate *wins* an election with the votes that it has counted.
- An entry is *committed* when the first server says so. Its majority is the servers that have it at that moment.

The first two grow with each further vote.
The last two show what the protocol relied on, so in a buggy protocol they can be too small.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from consensus_lab.model.values import freeze
from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.scene.ballot_table import BallotTable
from consensus_lab.viz.scene.logs import SNAPSHOT, Change, Entry, list_servers
from consensus_lab.viz.scene.view_model import RunViewModel


def list_majorities(view_model: RunViewModel, ballots: BallotTable, changes: Iterable[Change]) -> list[JsonObject]:
    """Return the scene's "majorities", in the order in which they form."""
    chosen = [
        _encode(step, nodes, f"{value} is chosen: {len(nodes)} of {len(ballots.acceptors)} in {ballot}", value=value)
        for step, nodes, ballot, value in ballots.choices
    ]
    found = [*_iter_votes(view_model), *chosen, *_iter_elections(view_model), *_iter_commits(view_model, changes)]
    return sorted(found, key=lambda majority: majority["step"])


def _encode(step: int, nodes: Collection[int], text: str, **subject: object) -> JsonObject:
    return {"step": step, "nodes": sorted(nodes), "text": text, **subject}


def _iter_votes(view_model: RunViewModel) -> Iterator[JsonObject]:
    voters: dict[str, set[int]] = defaultdict(set)
    n = view_model.system.n
    for step, node, _ in view_model.iter_fields(view_model.system.nodes):
        if (value := view_model.get_vote(step, node)) and node not in voters[value]:
            voters[value].add(node)
            if len(voters[value]) > n // 2:
                yield _encode(step, voters[value], f"{value} wins: {len(voters[value])} of {n}", value=value)


def _iter_elections(view_model: RunViewModel) -> Iterator[JsonObject]:
    voters: dict[tuple[object, object], set[int]] = defaultdict(set)  # by term and candidate
    for step, node, fields in view_model.iter_fields(list_servers(view_model)):
        term = fields.get("current_term")
        voters[freeze(term), freeze(fields.get("voted_for"))].add(node)
        envelope = getattr(view_model.run.events[step - 1], "envelope", None) if step else None
        if envelope and getattr(envelope.message, "vote_granted", False):  # whatever the voter's field is called
            voters[freeze(getattr(envelope.message, "term", term)), node].add(envelope.sender)
        if term and step and view_model.get_role(step, node) == "leader" != view_model.get_role(step - 1, node):
            nodes = voters[freeze(term), node]
            if isinstance(counted := view_model.get_fields(step - 1, node).get("votes"), (set, frozenset)):
                nodes = {i for i in view_model.system.nodes if i in counted or envelope and i == envelope.sender}
            text = f"{view_model.names[node]} wins term {term}: {_count(view_model, step, node, nodes | {node})}"
            yield _encode(step, nodes | {node}, text)


def _iter_commits(view_model: RunViewModel, changes: Iterable[Change]) -> Iterator[JsonObject]:
    logs: dict[int, dict[int, Entry | None]] = defaultdict(dict)  # by index, then by server
    committed: set[tuple[int, str, str]] = set()
    for step, node, index, entry in changes:
        before, logs[index][node] = logs[index].get(node), entry
        if not entry or not entry.is_committed or entry is SNAPSHOT or (index, *entry[:2]) in committed:
            continue
        committed.add((index, *entry[:2]))
        # A Paxos entry loses its ballot once it is chosen.
        copy = entry[:2] if entry.stamp or not before else (before.stamp, entry.command)
        nodes = {node, *(i for i, other in logs[index].items() if other and other[:2] == copy)}
        if step:
            verb = "committed" if entry.stamp else "chosen"
            command = f"“{entry.command}”" if " " in entry.command else entry.command
            yield _encode(step, nodes, f"{command} is {verb}: {_count(view_model, step, node, nodes)}", index=index)


def _count(view_model: RunViewModel, step: int, node: int, nodes: Collection[int]) -> str:
    """Return a count such as "3 of 5", out of the members that `node` knows about."""
    members = getattr(view_model.run.configurations[step][node], "members", None)
    return f"{len(nodes)} of {len(members() if callable(members) else list_servers(view_model))}"  # pyright: ignore
