"""Small protocols with known verdicts, on which every front end must agree."""

from typing import NamedTuple

HEADER = """
from consensus_lab import Message, Node, System, at_most_one, every_step, leads_to, never, sometimes

class Say(Message):
    value: str

class Quiet(Node):
    def receive(self, sender, message):
        pass

class Subject(Quiet):
"""
DICTATOR = """
    def propose(self, value):
        self.send(0, Say(value))

    def receive(self, sender, message):
        if self.decided is None:
            self.decide(message.value)
            self.send(1, message)
"""
SELFISH = """
    def propose(self, value):
        self.decide(value)
"""
SILENT = """
    def propose(self, value):
        pass
"""
POLITE = """
    mine: str | None = None

    def propose(self, value):
        if self.mine is None:
            self.mine = value
            self.send(1 - self.id, Say(value))

    def receive(self, sender, message):
        if self.decided is None:
            if message.value == self.mine:
                self.decide(message.value)
            self.mine = message.value
            self.send(sender, message)
"""
# Nobody reacts to an echo, so a reduced search omits it. On a lossy network it stays in flight all the same.
ECHO = """
    def propose(self, value):
        self.send(1 - self.id, Say(value))

    def receive(self, sender, message):
        if not message.value.startswith("echo"):
            self.send(sender, message)
            self.send(sender, Say(f"echo {message.value}"))
"""
SLEEPY = """
    def propose(self, value):
        self.set_timer("tick")

    def timeout(self, name):
        self.set_timer("tick")
"""
LEADER = """
    decides = False
    leads: bool = False

    def start(self):
        self.leads = self.id in {}
"""
CRASH = {"crashes": 1}
ONE_LEADER = "properties = [at_most_one(lambda node: node.leads, name='P')]"


class Row(NamedTuple):
    """A protocol on two nodes, and the expected status of one property, which is also the overall status."""

    code: str
    name: str | None
    status: str
    options: dict = {}

    @property
    def source(self):
        proposals = {0: "red", 1: "blue"} if "def propose" in self.code else {}
        return f"{HEADER}{self.code}\nsystem = System(Subject, 2, {proposals}, **{self.options})\n"


def leader_with(prop):
    return f"{LEADER.format([0])}properties = [{prop}]"


TABLE = {
    "correct": Row(DICTATOR, "Termination", "holds"),
    "disagreement": Row(SELFISH, "Agreement", "violated"),
    "deadlock": Row(SILENT, "Termination", "violated"),
    "crash": Row(DICTATOR, "Termination", "violated", {"crashes": 1}),
    "restart_without_crash": Row(DICTATOR, "Agreement", "inconclusive", {"restarts": 1}),
    "violated_without_crash": Row(SELFISH, "Agreement", "violated", {"restarts": 1}),
    "livelock": Row(POLITE, "Termination", "violated"),
    "livelock_with_dead_messages": Row(ECHO, "Termination", "violated", {"network": "lossy"}),
    "sent_once": Row(DICTATOR, "Termination", "violated", {"network": "lossy"}),
    "timers_never_fire": Row(SLEEPY, "Termination", "inconclusive", {"timeouts": 0}),
    "timeouts_run_out": Row(SLEEPY, "Termination", "inconclusive", {"timeouts": 2}),
    "mutex": Row(LEADER.format([0]) + ONE_LEADER, "P", "holds"),
    "broken_mutex": Row(LEADER.format([0, 1]) + ONE_LEADER, "P", "violated"),
    "assertion": Row(LEADER.format("[0]; assert self.leads") + ONE_LEADER, "Assertion", "violated"),
    "asserts_only": Row(LEADER.format("[0]; assert self.leads"), "Assertion", "violated"),
    "unused_mutex": Row(LEADER.format([]) + ONE_LEADER, "P", "inconclusive"),
    "no_property": Row(LEADER.format([0, 1]), None, "inconclusive"),
    "no_trigger": Row(leader_with("leads_to(lambda c: c[1].leads, lambda c: False, 'P')"), "P", "inconclusive"),
    "no_response": Row(leader_with("leads_to(lambda c: c[0].leads, lambda c: c[1].leads, 'P')"), "P", "violated"),
    "good_steps": Row(leader_with("every_step(lambda c, d: c[0].leads >= d[0].leads, 'P')"), "P", "holds", CRASH),
    "bad_step": Row(leader_with("every_step(lambda c, d: c[0].leads <= d[0].leads, 'P')"), "P", "violated", CRASH),
    "needs_crash": Row(leader_with("never(lambda c: not c[0].leads, 'P')"), "P", "violated", {"crashes": 1}),
}
