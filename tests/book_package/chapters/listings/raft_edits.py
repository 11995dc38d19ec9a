"""One-line edits that a curious reader might make to the Raft listings, and the headline that Check must give."""

import pytest

CHECK = "self.has_entry(index, request.prev_log_term)"
COPIES = "len(self.replicas(index)) >= self.majority"
OWN_TERM = " and self.term_at(index) == self.current_term"
NO_PROGRESS = "Not enough progress"

HEADLINES = {
    ("Voter", "theirs >= mine", "theirs[0] >= mine[0]"): "Leader Completeness is violated",
    ("Voter", "theirs >= mine", "theirs > mine"): NO_PROGRESS,
    ("Voter", "theirs >= mine", "theirs[0] >= mine[0] and theirs[1] >= mine[1]"): NO_PROGRESS,
    ("Voter", "theirs >= mine", "theirs >= mien"): "Error on line 16",
    ("Voter", "()), self.last_index()", "()), self.last_index"): "Error on line 16",
    ("Voter", "if granted:", "if True:"): "Election Safety is violated",  # only the complete search finds this one
    ("Follower", "request.term < self.current_term", "False"): "Leader Completeness is violated",
    ("Follower", CHECK, "False"): NO_PROGRESS,
    ("Follower", "min(request.leader_commit, index)", "request.leader_commit"): "State Machine Safety is violated",
    ("Follower", "min(request.leader_commit, index)", "index"): "State Machine Safety is violated",
    ("Follower", "leader_commit, index)", "leader_commit, self.last_index())"): "State Machine Safety is violated",
    ("Follower", "min(index, self.last_index() + 1)", "self.last_index() + 1"): NO_PROGRESS,
    ("Follower", "matches, index))", "matches, self.last_index()))"): "Leader Completeness is violated",
    ("Follower", "self.reset_election_timer()", "pass"): NO_PROGRESS,
    ("Follower", "self.truncate(index)", "pass"): "State Machine Safety is violated",
    ("CountsCopies", COPIES, f"{COPIES} - 1{OWN_TERM}"): "Leader Completeness is violated",
    ("CountsCopies", COPIES, f"len(self.replicas(index)) >= 2{OWN_TERM}"): "Leader Completeness is violated",
    (
        "CountsCopies",
        COPIES,
        f"{COPIES} + (self.term_at(index) < self.current_term)",
    ): "Leader Completeness is violated",
    ("CountsCopies", ">= self.majority", "> self.majority"): "Leader Completeness is violated",
    ("CountsCopies", COPIES, f"{COPIES} and index > 1"): "Leader Completeness is violated",
    ("CountsCopies", COPIES, "False"): NO_PROGRESS,
}
# Parts of the replacements whose searches are long.
SLOW = "theirs[1]", "self.last_index() + 1", "< self.current_term"
EDITS = [  # (listing, old, new)
    pytest.param(edit, marks=pytest.mark.slow) if any(part in edit[2] for part in SLOW) else edit for edit in HEADLINES
]
