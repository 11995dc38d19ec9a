"""One-line edits that a curious reader might make, and what Check answers. Raft's listings have their own table."""

import pytest

AGREEMENT, VALIDITY, TERMINATION = (f"{name} is violated" for name in ("Agreement", "Validity", "Termination"))
NO_PROGRESS, PASSED = "Not enough progress", "No violation"

# (listing, old, new): (the start of the headline, the verb of the comparison)
ANSWERS = {
    ("Coordinator", "self.value is None", "self.value is not None"): (NO_PROGRESS, "causes"),
    ("Coordinator", "self.value = value", "pass"): (AGREEMENT, "causes"),
    ("Coordinator", "self.value = value", "self.valeu = value"): ("Error on line", ""),
    ("Coordinator", "self.decide(value)", 'self.decide("shipped")'): (VALIDITY, "causes"),
    ("Coordinator", "self.broadcast(Final(value))", "self.send(sender, Final(value))"): (NO_PROGRESS, "causes"),
    ("Coordinator", "max(self.nodes)", "1"): (TERMINATION, "kept"),
    ("Coordinator", "case Final(value):", "case Final(value)"): ("Error on line", ""),
    ("Failover", "[-2]", "[0]"): (AGREEMENT, "kept"),
    ("Failover", "[-2]", "[-1]"): (TERMINATION, "causes"),
    ("Failover", "self.request = value", "pass"): ("Error in the code", ""),
    ("Failover", "self.decided is None", "self.decided is not None"): (TERMINATION, "causes"),
    ("Failover", "super().propose(value)", "pass"): (NO_PROGRESS, "causes"),
    ("MajorityVote", ">= self.majority", "> self.majority"): (TERMINATION, "causes"),
    ("MajorityVote", "self.votes[sender]", "self.votes[len(self.votes) % 3]"): (AGREEMENT, "causes"),
    ("MajorityVote", "self.broadcast(Voted(value))", "self.broadcast(Vote(value))"): ("Error on line", ""),
    ("MajorityVote", "if self.vote is None:", 'if self.vote is None and value == "red":'): (NO_PROGRESS, "causes"),
    ("TieBreakVote", "return max(", "return min("): (AGREEMENT, "kept"),
    ("TieBreakVote", 'self.clear_timer("tie")', "pass"): (AGREEMENT, "kept"),
    ("TieBreakVote", "missing == 1", "missing >= 1"): (AGREEMENT, "kept"),
    ("TieBreakVote", "return max(votes, key=votes.count)", 'return "amber"'): (VALIDITY, "causes"),
    ("Paxos", "max(reported)[1] if reported else self.client_value", "self.client_value"): (AGREEMENT, ""),
    ("Paxos", "max(reported)[1]", "max(reported)[0]"): (VALIDITY, ""),
    ("Paxos", "max(reported)", "max(reproted)"): ("Error on line", ""),
    ("Paxos", " if ballot >= self.promised:", ":"): (AGREEMENT, ""),
    ("Paxos", "ballot >= self.promised", "ballot > self.promised"): (NO_PROGRESS, ""),
    ("Paxos", "len(self.votes) >= self.majority", "len(self.votes) >= 1"): (AGREEMENT, ""),
    ("Paxos", "self.broadcast(Prepare(self.ballot))", "pass"): (NO_PROGRESS, ""),
    ("Paxos", "self.client_value = value", 'self.client_value = "red"'): (VALIDITY, ""),
    ("Paxos", "self.broadcast(Decided(self.proposal))", "self.decide(self.proposal)"): (NO_PROGRESS, ""),
    ("Paxos", 'self.set_timer("retry", after=6)', "pass"): (TERMINATION, ""),
    ("Paxos", "self.promised[0] + 1", "1"): (NO_PROGRESS, ""),
    ("Paxos", "    promised: Ballot", "    promise: Ballot"): ("Error on line", ""),
    ("Paxos", "Accepted(self.ballot) if", "Accepted(_) if"): (AGREEMENT, ""),  # takes two retries
    ("TakesOver", "self.client_value = message.value", "pass"): ("VoteValidity is violated", ""),
    ("TakesOver", "after=6", "after=60"): (PASSED, ""),
    ("TakesOver", "message, Accept)", "message, Decided)"): (TERMINATION, ""),
    ("TakesOver", "message, Accept)", "message, Prepare)"): ("Error on line", ""),
    ("TakesOver", "super().receive(sender, message)", "pass"): (TERMINATION, ""),
    ("FencedStorage", "token >= self", "token <= self"): ("Progress is violated", ""),
    ("FencedStorage", "self.highest_token, self.text = token, text", "self.text = text"): ("Fencing is violated", ""),
    ("FencedStorage", '("highest_token", "text")', '("highest_token",)'): ("Fencing is violated", ""),
    ("FencedStorage", "int = 0", "int = 1"): (PASSED, ""),
    ("FencedStorage", "class Save(", "from consensus_lab import Message, Node\nclass Save("): (PASSED, ""),
}
# The replacements whose searches are long.
SLOW = "> self.majority", ":", "ballot > self.promised", "self.decide(self.proposal)", "Accepted(_) if", "after=60"
EDITS = [pytest.param(edit, marks=pytest.mark.slow) if edit[2] in SLOW else edit for edit in ANSWERS]
