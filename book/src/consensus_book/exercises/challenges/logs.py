"""Challenges that build a replicated log from a sequence of decisions."""

from typing import Any

from consensus_book.exercises.challenges.bounded_checks import FuzzCheck
from consensus_book.exercises.challenges.challenge import Challenge
from consensus_book.exercises.challenges.log_scaffolding import Follower
from consensus_book.exercises.challenges.scores import FaultFreeCheck
from consensus_book.exercises.challenges.timed_checks import LivenessCheck, make_crash_faults
from consensus_book.exercises.definition import Case
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.invariants import Sometimes
from consensus_lab.model.properties import Property
from consensus_lab.model.text import join_words
from consensus_lab.model.values import show


def _read_logs(configuration: Configuration) -> dict[int, list[Any]]:
    """Return the commands that each replica has executed, by node ID."""
    system, logs = configuration.system, {}
    for i, cls in enumerate(system.classes):
        state = configuration.state(i)
        if issubclass(cls, Follower):
            logs[i] = Follower.log(state)
        elif cls.decides:
            logs[i] = list(state.get("executed") or ())
    return logs


class OneOrder(Property):
    """All replicas execute the same commands in the same order, though some may lag."""

    name = "One order"

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        names, logs = configuration.system.names, _read_logs(configuration)
        longest = max(logs, key=lambda i: len(logs[i]))
        for i, log in logs.items():
            if log != logs[longest][: len(log)]:
                first, second = (
                    f"{names[j]} has executed {join_words(list(map(show, logs[j])))}" for j in (i, longest)
                )
                return (i, longest), f"{first}, but {second}"
        return None


class Once(Property):
    """No command is executed twice."""

    name = "Once"

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        for i, log in _read_logs(configuration).items():
            for command in log:
                if log.count(command) > 1:
                    return (i,), f"{configuration.system.names[i]} has executed {show(command)} twice"
        return None


def _find_lagging_replicas(configuration: Configuration) -> tuple[int, ...]:
    """Return the live replicas that haven't executed every proposed command."""
    proposals = set(configuration.system.proposals.values())
    logs = _read_logs(configuration).items()
    return tuple(i for i, log in logs if configuration.local_states[i].up and not proposals <= set(log))


class AllDone(Property):
    """Every replica eventually executes every command."""

    name = "All done"
    eventual = True

    def is_waiting(self, configuration: Configuration) -> bool:
        return bool(_find_lagging_replicas(configuration))

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        nodes = _find_lagging_replicas(configuration)
        if not nodes or not configuration.system.is_quiescent(configuration):
            return None
        names = [configuration.system.names[i] for i in nodes]
        return (
            nodes,
            f"the run is over, but {join_words(names)} {'has' if len(names) == 1 else 'have'} commands left to run",
        )


WITH_SHELF = {"classes": ("Shelf", "OneLog", "OneLog"), "names": ("shelf", "A", "B"), "n": 3}

one_log = Challenge(
    "one_log",
    "First things first",
    "One decision is a start, but a bank needs many, and their order matters: *add 5* then *double* isn't the same as "
    "*double* then *add 5*.\n\n"
    "So take a row of slots, each a write-once variable. To save you from running a synod per slot, they're stored on "
    "a shelf: node 0, which never crashes. `Put(slot, command)` tries to claim a slot. The shelf tells everyone what "
    "the slot `Holds`, which may be someone else's command. Its messages can arrive in any order.\n\n"
    "`executed` lists the commands a node has executed. Eventually it must contain every command exactly once, in the "
    "same order on every node.",
    "OneLog",
    (
        Case(
            **WITH_SHELF,
            proposals=((1, "add 5"), (2, "double")),
            properties=(OneOrder(), Once(), AllDone()),
            sometimes=tuple(
                Sometimes(
                    f"{first} comes first",
                    lambda c, first=first: any(log[:1] == [first] for log in _read_logs(c).values()),
                )
                for first in ("add 5", "double")
            ),
        ),
        Case(
            n=4,
            classes=("Shelf", "OneLog", "OneLog", "OneLog"),
            names=("shelf", "A", "B", "C"),
            proposals=((1, "pay rent"), (3, "get paid")),
            properties=(OneOrder(), Once(), AllDone()),
            sometimes=(),
        ),
    ),
    teaches="a log of decisions",
    hints={
        "One order": "Which slot did each command come from?",
        "Once": "When the node tried another slot, did it know what had become of its previous attempt?",
        "All done": "Its slot was taken. Where could the command go now?",
        "never": "Which node is waiting, and for what?",
    },
    fault_free=FaultFreeCheck(
        tuple(Case(**WITH_SHELF, proposals=((node, "red"),)) for node in (1, 2)), _find_lagging_replicas
    ),
)


def _find_waiting_proposers(configuration: Configuration) -> tuple[int, ...]:
    """Return the live nodes that haven't executed all of their own client's commands."""
    logs = _read_logs(configuration)
    proposals = configuration.system.proposals.items()
    return tuple(
        i for i, commands in proposals if configuration.local_states[i].up and not set(commands) <= set(logs[i])
    )


class NoGap(Property):
    """A leader never skips a slot, since a gap would block every later command."""

    name = "No gap"

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        for i in configuration.system.servers:
            node = configuration[i]
            if node.promises is None and node.ballot == node.promised:
                proposed_slots = {slot for slot, ballot, _ in node.accepted if ballot == node.ballot}
                filled_slots = proposed_slots | set(dict(node.chosen))
                missing = [slot for slot in range(1, max(proposed_slots, default=0)) if slot not in filled_slots]
                if missing:
                    reason = f"leader {node.label} proposes slot {max(proposed_slots)} but skips slot {missing[0]}"
                    return (i,), reason
        return None


TWO_COMMANDS = ((0, ("red",)), (1, ("blue",)))
THREE_COMMANDS = ((0, ("red", "green")), (1, ("blue",)))
THREE_PROPOSERS = *THREE_COMMANDS, (2, ("black",))
LOG_PROPERTIES = (OneOrder(), NoGap())

the_leader = Challenge(
    "the_leader",
    "Follow me",
    "Running a synod per slot takes two round trips per command, and the first always asks the same thing: *will you "
    "follow me?* So ask once, for all slots. Whoever gets a majority is the leader.\n\n"
    "Write `lead`. It's called when a majority has promised, with all their votes as a sorted list of `(slot, ballot, "
    "command)`. Call `self.ask(slot, command)` for each slot that needs a proposal. Your own client's commands are in "
    "`self.pending`. The previous leader may have left work half done, and nobody can execute slot 2 before slot 1.",
    "TheLeader",
    (Case(network="lossy", proposals=TWO_COMMANDS, properties=LOG_PROPERTIES, sometimes=()),),
    teaches="a replicated log with a leader",
    hints={
        "One order": "What did the previous leader propose for that slot, and who knew about it?",
        "No gap": "What could you put in a slot that nobody needs?",
        "never": "Is there a slot that never gets a proposal?",
    },
    allows_timers=True,
    extra_checks=(
        LivenessCheck(
            "after any one node crashes, the others execute their commands",
            make_crash_faults(),
            Case(network="lossy", proposals=THREE_COMMANDS),
            _find_waiting_proposers,
        ),
        FuzzCheck(Case(proposals=TWO_COMMANDS, timeouts=4, properties=LOG_PROPERTIES), 100),
        FuzzCheck(Case(network="lossy", proposals=THREE_PROPOSERS, timeouts=2, properties=LOG_PROPERTIES), 200),
    ),
    fault_free=FaultFreeCheck(
        tuple(Case(proposals=((node, ("red", "blue", "green")),)) for node in range(3)), _find_waiting_proposers
    ),
)
