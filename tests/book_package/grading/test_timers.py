"""Check fires the timers that an answer sets, and says how many."""

import pytest

from consensus_book.catalog import CATALOG, LISTINGS
from consensus_book.exercises import Case, Exercise
from consensus_book.grading.playground import TEMPLATES, read_template
from consensus_book.grading.submission import find_last_protocol, load_submission
from consensus_lab import Node, always, sometimes
from tests.book_package.chapters.listings.cells import check_listing, read_listing, send
from tests.book_package.grading.answers import check_code, grade, read_solution

TIMER = """

class {name}({name}):
    def start(self):
        super().start()
        if self.id == {node}:
            self.set_timer("extra", after=5)

    def restart(self):  # Check requires one, since start sets a timer.
        super().restart()

    def timeout(self, name):
        if name == "extra":
            {action}
        else:
            super().timeout(name)
"""
INVENT = "self.decide('mauve')"
UNSAFE = {  # where deciding is harmless
    "pay_once": "self.total += 1",
    "FencedStorage": "self.text = 'old'",
    **dict.fromkeys(["Voter", "Follower", "CountsCopies"], "self.become_leader()"),
}


def add_timer(code, action, name=None):
    name = name or find_last_protocol(load_submission(code)).__name__
    return code + TIMER.format(name=name, action=action, node=3 if name == "FencedStorage" else 0)


class Sleeper(Node):
    decides = False
    is_awake: bool = False

    def start(self):
        self.set_timer("alarm")

    def timeout(self, name):
        self.is_awake = True


def check_sleeper(protocol=Sleeper, **options):
    case = Case(**{"proposals": (), "properties": (), "sometimes": ()} | options)
    return Exercise("sleep", "", "", "Sleeper", (case,)).check(protocol)


ALL_WAKE = sometimes(lambda c: all(node.is_awake for node in c), "everybody wakes")
NONE_WAKE = always(lambda c: not any(node.is_awake for node in c), "Quiet")


@pytest.mark.parametrize("n", [2, 7])
@pytest.mark.parametrize("description", ["", "a dormitory"])
def test_every_node_can_time_out(n, description):
    outcome = check_sleeper(n=n, sometimes=(ALL_WAKE,), description=description)
    assert outcome.passed and f"at most {n} timeouts" in repr(outcome)


def test_default_limit_is_raised_for_code_that_gives_up_late():
    class Snoozer(Sleeper):
        alarms: int = 0

        def timeout(self, name):
            self.alarms += 1
            self.is_awake = self.alarms == 8
            self.start()

    outcome = check_sleeper(Snoozer, properties=(NONE_WAKE,))
    assert outcome.kind == "violated" and "at most 8 timeouts" in repr(outcome)
    assert check_sleeper(Snoozer, properties=(NONE_WAKE,), timeouts=3)


GIVES_UP = """

class Impatient(BreaksTies):
    retries: int = 0

    def propose(self, value):
        super().propose(value)
        self.set_timer("retry")

    def timeout(self, name):
        self.retries += 1
        if self.retries <= {retries}:
            self.set_timer("retry", after={delay})
            self.broadcast(Vote(self.vote))
        elif self.decided is None:
            self.decide(self.vote)
"""


@pytest.mark.ci
@pytest.mark.parametrize("retries, delay", [pytest.param(20, "1", marks=pytest.mark.slow), (20, "2**self.retries")])
def test_giving_up_in_a_long_outage_fails(retries, delay):
    code = f"{CATALOG['split_vote'].starter}\n{read_solution('split_vote')}"
    outcome = grade("split_vote", code + GIVES_UP.format(retries=retries, delay=delay))
    assert outcome.headline == "Agreement is violated", outcome


def test_large_limit_is_stated():
    assert "at most 9 timeouts" in repr(check_sleeper(sometimes=(ALL_WAKE,), timeouts=9))


def test_timers_fire_unless_the_author_turns_them_off():
    outcome = check_sleeper(properties=(NONE_WAKE,))
    assert outcome.headline == "“Quiet” is violated" and "at most 3 timeouts" in repr(outcome)
    outcome = check_sleeper(properties=(NONE_WAKE,), timeouts=0)
    assert outcome.passed and "no timeouts" in repr(outcome)


@pytest.mark.parametrize("timeouts, limit", [(0, "no timeouts"), (2, "at most 2 timeouts")])
def test_limit_that_blocks_a_goal_is_the_reason(timeouts, limit):
    outcome = check_sleeper(sometimes=(ALL_WAKE,), timeouts=timeouts)
    assert outcome.has_failed and limit in outcome.why and len(outcome.first_run) == timeouts


@pytest.mark.slow
@pytest.mark.parametrize("name", CATALOG)
def test_exercise(name):
    code = f"{CATALOG[name].starter}\n{read_solution(name)}"
    outcome = grade(name, add_timer(code, UNSAFE.get(name, INVENT)))
    if "raft" in name:
        assert 'a timer must be named "election" or "heartbeat"' in outcome.why
        return
    assert outcome.kind == "violated", outcome
    assert (outcome := grade(name, add_timer(code, "pass"))), outcome


@pytest.mark.slow
def test_answer_that_sets_a_timer_in_start_is_told_to_add_restart():
    code = add_timer(f"{CATALOG['pay_once'].starter}\n{read_solution('pay_once')}", "pass")
    outcome = grade("pay_once", code.replace("def restart(self):  # Check", "def unused(self):  # Check"))
    assert outcome.kind == "inconclusive" and "define restart()" in outcome.why, outcome


@pytest.mark.slow
@pytest.mark.parametrize("name", LISTINGS)
def test_listing(name):
    def check(action):
        original = read_listing(name)
        request = {"type": "check", "exercise": name, "code": add_timer(original, action, name), "original": original}
        return send(request)["check"]

    unsafe, harmless = check(UNSAFE.get(name, INVENT)), check("pass")
    assert unsafe["kind"] == "violated" and "Your edit first matters" in unsafe["why"]
    if name == "Paxos":  # The extra timer can use up the one retry that its case allows.
        assert "at most 1 timeout" in harmless["why"]
    else:
        assert harmless["headline"] == check_listing(name)["headline"]


@pytest.mark.slow
@pytest.mark.parametrize("name", TEMPLATES)
def test_template(name):
    def check(code, timeouts):
        return check_code(code, "playground", system={"n": 2, "timeouts": timeouts})

    code = read_template(name)
    assert check(add_timer(code, INVENT), 0)["kind"] != "passed"
    assert "Validity: VIOLATED" in str(check(add_timer(code, INVENT), 1)["lines"])
    assert check(add_timer(code, "pass"), 2)["kind"] == check(code, 2)["kind"]
