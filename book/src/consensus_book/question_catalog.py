"""The book's prediction questions, by page and by name. Each chapter lists its own in ``QUESTIONS``.

They are not in `catalog` because the page's Python worker imports that, and never needs a question.
"""

from itertools import chain

from consensus_book.chapters.consensus import questions as consensus
from consensus_book.chapters.flp import questions as flp
from consensus_book.chapters.paxos import questions as paxos
from consensus_book.chapters.replication import questions as replication
from consensus_book.chapters.voting import questions as voting

CHAPTERS = {  # page name -> questions, in page order
    "01_consensus": consensus.QUESTIONS,
    "02_voting": voting.QUESTIONS,
    "03_flp": flp.QUESTIONS,
    "04_paxos": paxos.QUESTIONS,
    "05_replication": replication.QUESTIONS,
    "05a_raft_rules": replication.RAFT_RULES,
    "05b_building_on_the_log": replication.BUILDING_ON_THE_LOG,
}
QUESTIONS = {question.name: question for question in chain.from_iterable(CHAPTERS.values())}
