"""Properties never see a choice that a node has yet to make."""

from itertools import permutations

import pytest

from consensus_lab import Crash, Node, ProtocolError, Run, Script, System, always, explore, never

every_order = pytest.mark.parametrize("options", list(permutations(["yes", "no", "maybe"])))


class Database(Node):
    decides = False
    vote: str | None = None
    has_voted: bool = False

    def __init__(self, options):
        self.options = options

    def start(self):
        self.has_voted = True
        self.vote = self.choose(self.options)
        self.objects = self.vote == "no"
        self.log = []

    def receive(self, sender, message):
        pass


@every_order
def test_node_that_has_not_started_shows_no_choice(options):
    run = Run(System(Database(options), 1, crashes=1), [Crash(0)])
    for configuration in run.configurations:
        assert configuration.fields(0) == {"vote": None, "has_voted": False, "options": options, "log": []}


@every_order
def test_counterexample_includes_the_choice(options):
    graph = explore(System(Database(options), 1), properties=[never(lambda c: c[0].vote == "yes", "P")])
    assert [event.choices for event in graph.violations["P"].events] == [("yes",)]


@every_order
def test_reading_a_chosen_field_without_a_default_says_to_declare_it(options):
    with pytest.raises(ProtocolError, match="A has no field objects until it has started.*declare it"):
        explore(System(Database(options), 1), properties=[always(lambda c: c[0].objects in (True, False))])


def test_results_and_scripts_say_that_a_node_has_not_started():
    system = System(Database(("yes", "no")), 2, timeouts=1)
    (result,) = explore(system, properties=[always(lambda c: c[0].has_voted)]).results
    assert "before every node has started" in result.reason
    with pytest.raises(ProtocolError, match="has not started"):
        Script(system).fire(0, "retry")
    with pytest.raises(ProtocolError, match="has not started"):
        Script(system).deliver(0, 1)
    assert Script(system).deliver(0, 0).last[0].has_voted
