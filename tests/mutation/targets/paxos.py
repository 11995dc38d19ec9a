"""Offline searches for the Paxos challenges."""

from consensus_book.exercises import CATALOG
from consensus_book.grading.submission import find_last_protocol, load_submission
from tests.mutation import paxos_search
from tests.mutation.targets import Target


def _create_target(name, survivors, is_slow=True, **options):
    def search(solution, seconds):
        protocol = find_last_protocol(load_submission(f"{CATALOG[name].starter}\n\n{solution}"))
        return paxos_search.search(protocol, seconds, **options)

    return Target(survivors=survivors, is_slow=is_slow, search=search)


def _list_acceptor_survivors(method):
    prepare, accept = (
        "case Prepare(ballot) if ballot {} self.promised:",
        "case Accept(ballot, value) if ballot {} self.promised:",
    )
    return {
        f"{method}: {prepare.format('>')}  →  {prepare.format('>=')}": "a ballot has one owner, who picks only once",
        f"{method}: {accept.format('>=')}  →  {accept.format('==')}": "refusing is safe, and a retry resends Prepare",
    }


def _list_proposer_survivors(method):
    tests = (f"if len(self.{field}) {{}} self.majority:" for field in ("promises", "votes"))
    return {f"{method}: {test.format('>=')}  →  {test.format('==')}": "replies come one at a time" for test in tests}


ACCEPTED, PROMISED = "case Accepted(self.ballot)", "promised: tuple ="
BALLOT = "self.ballot = (self.promised[0] + {}, self.id)"
PROPOSER_SURVIVORS = _list_proposer_survivors("count") | {
    "count: self.promises = {}  →  (left out)": "the next ballot clears them too",
    f"count: {ACCEPTED} if self.proposal is not None:  →  {ACCEPTED}:": "nobody votes before there is a proposal",
}
WHOLE_SURVIVORS = {
    **_list_acceptor_survivors("receive"),
    **_list_proposer_survivors("receive"),
    **{
        f"promised: {PROMISED} (0, 0)  →  {PROMISED} {first}": "ballots start above the first promise, whatever it is"
        for first in ((-1, 0), (1, 0), (0, -1), (0, 1))
    },
    "propose: if self.client_value is None:  →  if True:": "a repeated request only starts another ballot",
    "start_ballot: if self.decided is None:  →  if True:": "another ballot adopts the chosen value",
    f"start_ballot: {BALLOT.format(1)}  →  {BALLOT.format(2)}": "rounds may be skipped",
    "receive: self.clear_timer('retry')  →  (left out)": "a timeout after the decision does nothing",
}

TARGETS = {
    "paxos_acceptor": _create_target("paxos_acceptor", _list_acceptor_survivors("answer"), has_restarts=True),
    "paxos_proposer": _create_target("paxos_proposer", PROPOSER_SURVIVORS),
    "write_paxos": _create_target("write_paxos", WHOLE_SURVIVORS, has_restarts=True),
    "flexible_quorums": _create_target("flexible_quorums", {}, is_slow=False, sizes=(4,), votes_needed=2),
}
