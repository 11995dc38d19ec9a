"""Check each rule in Figure 2 of the Raft paper.

D. Ongaro, J. Ousterhout, "In search of an understandable consensus algorithm (extended version)" (2014),
https://raft.github.io/raft.pdf. Each docstring quotes the sentence, shortened.
"""

import pytest

from consensus_book.chapters.replication.raft_script import RaftScript
from consensus_lab import Deliver, Envelope
from consensus_lab.protocols import Raft
from consensus_lab.protocols.raft.messages import AppendEntries, AppendEntriesReply, NoOp, RequestVote, RequestVoteReply
from consensus_lab.protocols.replication.clients import Answer, Client, Request
from consensus_lab.protocols.state_machines import Get, Put
from tests.protocols import delivery

A, B, C = range(3)


def start(n=3, protocol=Raft):
    return RaftScript(protocol, "ABCDE"[:n])


def start_with_leader(*commands, n=3, leader=A):
    """Elect a leader in term 1 and commit the commands on every server."""
    script = start(n)
    others = [i for i in range(n) if i != leader]
    script.elect(leader, *others[: n // 2])
    for command in commands:
        script.propose(leader, command)
        script.replicate(leader, *others)
    script.heartbeat(leader, *others)
    return script


def state(script, node):
    return script.last.state(node)


def sent(script, kind, sender=None, receiver=None):
    """Return the messages of one type that are in flight."""
    envelopes = [e for e in script.last.in_flight if isinstance(e.message, kind)]
    return [e.message for e in envelopes if sender in (None, e.sender) and receiver in (None, e.receiver)]


def last_sent(script, kind, sender, receiver):
    envelopes = [flight.envelope for flight in script.run.message_records]
    return [e.message for e in envelopes if (type(e.message), e.sender, e.receiver) == (kind, sender, receiver)][-1]


def commands(script, node):
    return [getattr(entry, "command", entry) for _, entry in state(script, node)["log"]]


def receive_in_state(fields, sender, message):
    return delivery.receive_in_state(fields | {"log": list(fields.get("log", ()))}, sender, message, Raft)


# -- state ----------------------------------------------------------------------------------------------------


def test_current_term_starts_at_zero_and_increases():
    """currentTerm: latest term server has seen (initialized to 0 on first boot, increases monotonically)"""
    script = start()
    assert state(script, A)["current_term"] == 0
    script.elect(A, B)
    script.elect(C, B)
    terms = [c.state(B)["current_term"] for c in script.run.configurations]
    assert terms == sorted(terms) and terms[-1] == 2
    assert receive_in_state({"current_term": 2}, B, RequestVote(1, 0, 0))[1]["current_term"] == 2


def test_voted_for_tracks_current_term():
    """votedFor: candidateId that received vote in current term (or null if none)"""
    script = start()
    assert state(script, B)["voted_for"] is None
    script.elect(A, B)
    assert state(script, B)["voted_for"] == A
    script.fire(C, "election")
    script.fire(C, "election")
    script.deliver(C, A, RequestVote, term=2)
    assert state(script, A)["voted_for"] == C, "in a new term the vote is free again"


def test_log_stores_terms_and_commands():
    """log[]: each entry contains command for state machine, and term when entry was received by leader (first index
    is 1)
    """
    script = start_with_leader("x")
    assert [term for term, _ in state(script, B)["log"]] == [1] and commands(script, B) == ["x"]
    assert state(script, B)["commit_index"] == 1


def test_state_is_persisted_before_reply():
    """Persistent state: updated on stable storage before responding to RPCs"""
    script = start_with_leader("x")
    script.propose(A, "y")
    script.deliver(A, B, AppendEntries)
    assert sent(script, AppendEntriesReply, B, A)
    script.reboot(B)
    after = state(script, B)
    assert (after["current_term"], after["voted_for"], commands(script, B)) == (1, A, ["x", "y"])


def test_commit_index_and_last_applied_are_volatile():
    """commitIndex, lastApplied: initialized to 0, increase monotonically (volatile)"""
    script = start_with_leader("x")
    for name in ("commit_index", "last_applied"):
        values = [c.state(A)[name] for c in script.run.configurations]
        assert values[0] == 0 and values == sorted(values) and values[-1] == 1
    script.reboot(A)
    assert (state(script, A)["commit_index"], state(script, A)["last_applied"]) == (0, 0)
    assert state(script, A)["state"] == Raft.state_defaults["state"], "the state machine is also reset"


def test_initial_next_index_and_match_index():
    """nextIndex[]: initialized to leader last log index + 1; matchIndex[]: initialized to 0"""
    script = start_with_leader("x", "y")
    script.elect(B, C)
    assert state(script, B)["next_index"] == [3, 3, 3] and state(script, B)["match_index"] == [0, 0, 0]


def test_leader_state_resets_after_election():
    """Volatile state on leaders (reinitialized after election)"""
    script = start_with_leader("x")
    assert state(script, A)["match_index"] == [0, 1, 1]
    script.elect(B, A)
    assert state(script, A)["match_index"] == state(script, A)["next_index"] == []
    script.elect(A, B)
    assert state(script, A)["match_index"] == [0, 0, 0]


# -- AppendEntries RPC ----------------------------------------------------------------------------------------


def test_append_entries_doubles_as_heartbeat():
    """Invoked by leader to replicate log entries; also used as heartbeat"""
    script = start_with_leader("x")
    script.propose(A, "y")
    assert last_sent(script, AppendEntries, A, B).entries == (state(script, A)["log"][1],)
    script = start_with_leader("x")
    script.fire(A, "heartbeat")
    assert last_sent(script, AppendEntries, A, B).entries == ()


def test_follower_forwards_to_leader():
    """leaderId: so follower can redirect clients"""
    script = start_with_leader()
    assert state(script, B)["leader"] == A
    script.propose(B, "x")
    assert any(e.sender == B and e.receiver == A and e.message.entry.command == "x" for e in script.last.in_flight
               if hasattr(e.message, "entry"))  # fmt: skip


def test_append_entries_arguments():
    """prevLogIndex: index of log entry immediately preceding new ones; prevLogTerm; leaderCommit"""
    script = start_with_leader("x")
    script.propose(A, "y")
    message = last_sent(script, AppendEntries, A, B)
    assert (message.term, message.prev_log_index, message.prev_log_term, message.leader_commit) == (1, 1, 1, 1)


def test_entries_are_batched():
    """entries[]: empty for heartbeat; may send more than one for efficiency"""
    script = start_with_leader()
    script.propose(A, "x")
    script.propose(A, "y")
    script.fire(A, "heartbeat")
    script.replicate(A, B)
    assert commands(script, B) == ["x", "y"]


def test_append_entries_rejects_stale_term():
    """1. Reply false if term < currentTerm"""
    (reply,), after, _ = receive_in_state({"current_term": 2}, B, AppendEntries(1, 0, 0, ((1, NoOp()),), 0))
    assert reply == AppendEntriesReply(2, False, 0) and after["log"] == []


def test_append_entries_rejects_log_mismatch():
    """2. Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm"""
    message = AppendEntries(3, 2, 2, ((3, NoOp()),), 0)
    for log in ((), ((1, NoOp()),), ((1, NoOp()), (1, NoOp()))):
        (reply,), after, _ = receive_in_state({"current_term": 3, "log": log}, B, message)
        assert not reply.success and after["log"] == list(log)
    (reply,), _, _ = receive_in_state({"current_term": 3, "log": ((1, NoOp()), (2, NoOp()))}, B, message)
    assert reply == AppendEntriesReply(3, True, 3)


def test_conflict_truncates_log():
    """3. If an existing entry conflicts with a new one (same index but different terms), delete the existing entry and
    all that follow it
    """
    log = ((1, NoOp()), (2, NoOp()), (2, NoOp()), (2, NoOp()))
    _, after, _ = receive_in_state({"current_term": 3, "log": log}, B, AppendEntries(3, 1, 1, ((3, NoOp()),), 0))
    assert after["log"] == [(1, NoOp()), (3, NoOp())]


def test_existing_entries_are_preserved():
    """4. Append any new entries not already in the log"""
    log = ((1, NoOp()), (1, NoOp()), (1, NoOp()))
    (reply,), after, _ = receive_in_state({"current_term": 1, "log": log}, B, AppendEntries(1, 0, 0, log[:2], 0))
    assert after["log"] == list(log) and reply == AppendEntriesReply(1, True, 2), "an older message that comes late"
    _, after, _ = receive_in_state({"current_term": 1, "log": log[:1]}, B, AppendEntries(1, 0, 0, log, 0))
    assert after["log"] == list(log)


def test_follower_commit_is_capped_at_last_new_entry():
    """5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)"""
    log = ((1, NoOp()), (1, NoOp()), (1, NoOp()))
    _, after, _ = receive_in_state({"current_term": 2, "log": log}, B, AppendEntries(2, 0, 0, log[:2], 3))
    assert after["commit_index"] == 2, "what follows the new entries may be in conflict with the leader's"
    _, after, _ = receive_in_state({"current_term": 2, "log": log}, B, AppendEntries(2, 0, 0, log, 1))
    assert after["commit_index"] == 1
    _, after, _ = receive_in_state(
        {"current_term": 2, "log": log, "commit_index": 2, "last_applied": 2}, B, AppendEntries(2, 0, 0, log, 1)
    )
    assert after["commit_index"] == 2


# -- RequestVote RPC ------------------------------------------------------------------------------------------


def test_request_vote_arguments():
    """Invoked by candidates to gather votes. lastLogIndex, lastLogTerm: of candidate's last log entry"""
    script = start_with_leader("x", "y")
    script.fire(B, "election")
    assert last_sent(script, RequestVote, B, A) == RequestVote(2, 2, 1)


def test_request_vote_rejects_stale_term():
    """1. Reply false if term < currentTerm"""
    (reply,), after, _ = receive_in_state({"current_term": 2}, B, RequestVote(1, 9, 1))
    assert reply == RequestVoteReply(2, False) and after["voted_for"] is None


def test_one_vote_per_term():
    """2. If votedFor is null or candidateId, ... grant vote"""
    for voted, granted in ((None, True), (B, True), (C, False), (A, False)):
        (reply,), after, _ = receive_in_state({"current_term": 1, "voted_for": voted}, B, RequestVote(1, 0, 0))
        assert reply == RequestVoteReply(1, granted) and after["voted_for"] == (B if granted else voted)


def test_vote_requires_up_to_date_log():
    """2. ... and candidate's log is at least as up-to-date as receiver's log, grant vote"""
    log = ((1, NoOp()), (2, NoOp()))
    for last_index, last_term, granted in ((2, 2, True), (3, 2, True), (1, 3, True), (1, 2, False), (9, 1, False)):
        (reply,), _, _ = receive_in_state({"current_term": 3, "log": log}, B, RequestVote(4, last_index, last_term))
        assert reply == RequestVoteReply(4, granted)


# -- rules for servers: all servers ---------------------------------------------------------------------------


def test_committed_entries_apply_in_order():
    """If commitIndex > lastApplied: increment lastApplied, apply log[lastApplied] to state machine"""
    script = start_with_leader(Put("k", 1), Put("k", 2))
    for node in (A, B, C):
        assert state(script, node)["last_applied"] == 2 and state(script, node)["state"][0] == {("k", 2)}


def test_higher_term_converts_to_follower():
    """If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower"""
    leader_state = {"current_term": 1, "role": "leader", "leader": A, "next_index": [1, 1, 1], "match_index": [0, 0, 0]}
    for message in (
        RequestVote(5, 0, 0),
        RequestVoteReply(5, False),
        AppendEntries(5, 0, 0, (), 0),
        AppendEntriesReply(5, False, 1),
    ):
        for fields in (leader_state, {"current_term": 1, "role": "candidate", "votes": {A}}):
            _, after, _ = receive_in_state(fields, B, message)
            assert (after["current_term"], after["role"]) == (5, "follower")


# -- followers ------------------------------------------------------------------------------------------------


def test_followers_respond_to_candidates_and_leaders():
    """Respond to RPCs from candidates and leaders"""
    for message, reply in (
        (RequestVote(1, 0, 0), RequestVoteReply),
        (AppendEntries(1, 0, 0, (), 0), AppendEntriesReply),
    ):
        replies, _, _ = receive_in_state({}, B, message)
        assert [type(each) for each in replies] == [reply]


def test_election_timeout_starts_campaign():
    """If election timeout elapses without receiving AppendEntries RPC from current leader or granting vote to
    candidate: convert to candidate
    """
    script = start()
    script.fire(A, "election")
    assert state(script, A)["role"] == "candidate"


def test_election_timer_reset_conditions():
    """... without receiving AppendEntries RPC from current leader or granting vote to candidate"""
    armed = {}
    for case, fields, message in (
        ("leader", {"current_term": 1}, AppendEntries(1, 0, 0, (), 0)),
        ("granted", {"current_term": 1}, RequestVote(1, 0, 0)),
        ("refused", {"current_term": 1, "voted_for": C}, RequestVote(1, 0, 0)),
        ("former leader", {"current_term": 2}, AppendEntries(1, 0, 0, (), 0)),
    ):
        armed[case] = [name for name, after in receive_in_state(fields, B, message)[2].timer_updates if after]
    assert armed == {"leader": ["election"], "granted": ["election"], "refused": [], "former leader": []}


# -- candidates -----------------------------------------------------------------------------------------------


def test_candidate_starts_election():
    """On conversion to candidate, start election: increment currentTerm; vote for self; reset election timer; send
    RequestVote RPCs to all other servers
    """
    script = start(5)
    script.fire(C, "election")
    after = state(script, C)
    assert (after["current_term"], after["voted_for"], after["votes"]) == (1, C, {C})
    assert "election" in script.last.timers(C)
    assert {e.receiver for e in script.last.in_flight if e.message == RequestVote(1, 0, 0)} == {0, 1, 3, 4}


def test_majority_elects_leader():
    """If votes received from majority of servers: become leader"""
    script = start(5)
    script.elect(A, B)
    assert state(script, A)["role"] == "candidate"
    vote = Deliver(Envelope(B, A, RequestVoteReply(1, True)))
    script.apply(vote)
    assert state(script, A)["role"] == "candidate", "a duplicate vote counts once"
    script.deliver(A, C, RequestVote)
    script.deliver(C, A, RequestVoteReply)
    assert state(script, A)["role"] == "leader"


def test_stale_votes_are_ignored():
    """If votes received from majority of servers (of the term): become leader"""
    _, after, _ = receive_in_state({"current_term": 2, "role": "candidate", "votes": {A}}, B, RequestVoteReply(1, True))
    assert after["role"] == "candidate" and after["votes"] == {A}


def test_candidate_yields_to_leader():
    """If AppendEntries RPC received from new leader: convert to follower"""
    _, after, _ = receive_in_state(
        {"current_term": 1, "role": "candidate", "votes": {A}}, B, AppendEntries(1, 0, 0, (), 0)
    )
    assert (after["role"], after["leader"], after["current_term"]) == ("follower", B, 1)


def test_candidate_retries_after_timeout():
    """If election timeout elapses: start new election"""
    script = start()
    script.fire(A, "election")
    script.fire(A, "election")
    assert state(script, A)["current_term"] == 2 and sent(script, RequestVote, A, B)[-1].term == 2


# -- leaders --------------------------------------------------------------------------------------------------


def test_leader_sends_periodic_heartbeats():
    """Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server; repeat during idle periods to
    prevent election timeouts
    """
    script = start()
    script.elect(A, B)
    heartbeat = AppendEntries(1, 0, 0, (), 0)
    assert sent(script, AppendEntries, A, B) == sent(script, AppendEntries, A, C) == [heartbeat]
    assert script.last.timers(A) == ("heartbeat",)
    before = len(script.run.message_records)
    script.fire(A, "heartbeat")
    assert [f.envelope.message for f in script.run.message_records[before:]] == [heartbeat, heartbeat]
    assert script.last.timers(A) == ("heartbeat",) and Raft.heartbeat < min(Raft.timeouts) / 2


def test_leader_replies_after_applying():
    """If command received from client: append entry to local log, respond after entry applied to state machine"""
    script = RaftScript([Raft, Raft, Raft, Client], "ABCX")
    script.elect(A, B)
    script.apply(Deliver(Envelope(A, B, AppendEntries(1, 0, 0, (), 0))))
    script.propose(3, (Put("k", 1), Get("k")))
    script.deliver(3, A, Request)
    assert commands(script, A) == [Put("k", 1)] and not sent(script, Answer)
    script.replicate(A, B)
    assert sent(script, Answer) == [Answer(1, 1)] and state(script, A)["last_applied"] == 1


def test_leader_sends_from_next_index():
    """If last log index >= nextIndex for a follower: send AppendEntries RPC with log entries starting at nextIndex"""
    script = start_with_leader("x")
    script.propose(A, "y")
    script.replicate(A, B)
    script.fire(A, "heartbeat")
    assert last_sent(script, AppendEntries, A, B).entries == ()
    assert last_sent(script, AppendEntries, A, C).entries == tuple(state(script, A)["log"][1:])


def test_success_updates_next_index_and_match_index():
    """If successful: update nextIndex and matchIndex for follower"""
    script = start_with_leader("x")
    script.propose(A, "y")
    script.replicate(A, B)
    assert state(script, A)["next_index"] == [1, 3, 2] and state(script, A)["match_index"] == [0, 2, 1]


def test_stale_success_is_ignored():
    """matchIndex[]: increases monotonically"""
    leader_state = {
        "current_term": 1,
        "role": "leader",
        "log": ((1, NoOp()),) * 3,
        "next_index": [1, 4, 1],
        "match_index": [0, 3, 0],
    }
    _, after, _ = receive_in_state(leader_state, B, AppendEntriesReply(1, True, 1))
    assert after["match_index"] == [0, 3, 0] and after["next_index"] == [1, 4, 1]


@pytest.mark.parametrize("success", [True, False])
def test_leader_ignores_a_reply_from_an_earlier_term(success):
    """The reply is about a log that the leader had then, and may have lost since."""
    leader_state = {
        "current_term": 3,
        "role": "leader",
        "log": ((3, NoOp()),),
        "next_index": [2, 2, 2],
        "match_index": [0, 0, 0],
    }
    replies, after, _ = receive_in_state(leader_state, B, AppendEntriesReply(1, success, 1))
    assert not replies
    assert (after["commit_index"], after["match_index"], after["next_index"]) == (0, [0, 0, 0], [2, 2, 2])


def test_rejection_decrements_next_index():
    """If AppendEntries fails because of log inconsistency: decrement nextIndex and retry"""
    script = start_with_leader("x", "y")
    script.crash(A)
    script.elect(B, C)
    leader_state = {
        "current_term": 2,
        "role": "leader",
        "log": state(script, B)["log"],
        "next_index": [3, 3, 3],
        "match_index": [0, 0, 0],
    }
    replies, after, _ = receive_in_state(leader_state, C, AppendEntriesReply(2, False, 2))
    assert (
        after["next_index"] == [3, 3, 2]
        and replies[0].prev_log_index == 1
        and replies[0].entries == tuple(leader_state["log"][1:])
    )


def test_leader_commits_only_current_term_entries():
    """If there exists an N such that N > commitIndex, a majority of matchIndex[i] >= N, and log[N].term ==
    currentTerm: set commitIndex = N
    """
    leader_state = {"current_term": 3, "role": "leader", "next_index": [4, 4, 1], "match_index": [0, 0, 0]}
    for terms, index, commit in (((1, 2, 3), 3, 3), ((1, 2, 3), 2, 0), ((1, 2, 2), 3, 0), ((1, 3, 3), 2, 2)):
        log = tuple((term, NoOp()) for term in terms)
        _, after, _ = receive_in_state(leader_state | {"log": log}, B, AppendEntriesReply(3, True, index))
        assert after["commit_index"] == commit, (terms, index)
