"""A requirement that tries every schedule of a reader's Raft, for a few steps after a scripted opening.

Scripts find only the mistakes that their author thought of. A complete search finds any, but Raft has far too many
configurations for one. So it starts from an interesting situation, allows few timeouts, and loses some messages.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from consensus_book.challenges.raft.adversary import RaftAdversary, explain_counterexample
from consensus_book.challenges.raft.contract import draw_first, with_contract
from consensus_book.grading.adversary import FAULTS
from consensus_book.grading.calls import Calls
from consensus_book.grading.exercise import Case
from consensus_book.grading.outcome import Check, Outcome
from consensus_book.grading.search import CaseSearch
from consensus_lab import Message, Node, Property, Propose, Run, System, Timeout
from consensus_lab.model.events import Event
from consensus_lab.model.values.text import capitalize, format_count, join_words
from consensus_lab.protocols.raft import FIGURE_3, with_history


@dataclass(frozen=True)
class Search:
    """A complete search of what can follow a script on three servers.

    Messages are delayed and reordered but not duplicated, and rejections and the `lost` classes never arrive. That
    keeps the search small however eagerly a server sends, and whatever it counts.
    """

    scope: str  # what the search covers, in words that continue "Safety on 3 servers"
    opening: Calls  # the script to play first; see `scripts`
    timeouts: int = 0  # after the opening
    restarts: int = 0
    lost: tuple[type[Message], ...] = ()
    properties: tuple[Property, ...] = FIGURE_3

    @property
    def about(self) -> str:
        """The properties and the system, in plain words."""
        lost = join_words(["rejections", *(f"{cls.__name__} messages" for cls in self.lost)])
        return f"Safety on 3 servers {self.scope}, on a network that loses all {lost} and duplicates nothing"

    def start(self, protocol: type[Node], namespace: Mapping[str, Any]) -> Check:
        """Prepare to search."""
        search = self._create_search(protocol)

        def check(seconds: float | None, fuzz_only: bool) -> Outcome:
            search.resume(seconds, fuzz_only)
            return self._explain(search, protocol)

        return check

    def _create_search(self, protocol: type[Node]) -> CaseSearch:
        server = with_history(_with_losses(with_contract(protocol, draw_first), self.lost))
        adversary = RaftAdversary(System(server, 3, halt_on_error=True, **FAULTS))
        opening = adversary.start().play(self.opening).events
        # The limits of a case apply to the whole run, so they have to allow for the opening's commands and timeouts.
        case = Case(
            proposals=tuple((event.node, event.value) for event in opening if isinstance(event, Propose)),
            crashes=self.restarts,
            restarts=self.restarts,
            timeouts=self.timeouts + sum(isinstance(event, Timeout) for event in opening),
            properties=self.properties,
            sometimes=(),
        )
        system = case.system(server)
        return CaseSearch(case, system, stop_on_violation=True, after=_run_without_duplicates(system, opening))

    def _explain(self, search: CaseSearch, protocol: type[Node]) -> Outcome:
        report = search.results
        for run in report.counterexamples.values():
            failure = explain_counterexample(RaftAdversary, with_contract(protocol, draw_first), run, protocol)
            if failure is not None:
                return replace(failure, lines=[("violated", self.about)])
        size = format_count(len(search.graph), "configuration")
        if search.graph.complete and report:
            line = f"{self.about} (complete search of {size})"
            return Outcome("passed", "Passed", "", report, self.properties, lines=[("holds", line)])
        unsettled = next(result for result in report if not result)
        return Outcome(
            "inconclusive",
            "Search incomplete",
            f"{search.describe_coverage()} {capitalize(unsettled.summary)}.",
            report,
            self.properties,
            lines=[("inconclusive", f"{self.about} (no answer after {size})")],
            can_resume=not search.graph.complete,
        )


def _run_without_duplicates(system: System, events: list[Event]) -> Run:
    """Return the run of some events, except for second deliveries of a message, which a script may make."""
    kept = []
    configuration = system.initial()
    for event in events:
        if configuration.is_deliverable(event):
            configuration = system.step(configuration, event)
            kept.append(event)
    return Run(system, kept)


def _with_losses(protocol: Any, lost: tuple[type[Message], ...]) -> type[Node]:
    """Return a subclass that sends other servers no rejections, and no messages of the `lost` classes."""

    class WithLosses(protocol):
        def send(self, to: int, message: Message) -> None:
            if to == self.id or not (_is_rejection(message) or isinstance(message, lost)):
                super().send(to, message)

    return WithLosses


def _is_rejection(message: Message) -> bool:
    """Return whether a message is a reply that says no. A request has neither field, so it never is."""
    is_accepted = getattr(message, "success", True) and getattr(message, "vote_granted", True)
    return not is_accepted
