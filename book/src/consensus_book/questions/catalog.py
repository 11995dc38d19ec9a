"""Indexes of the book's questions, misconceptions and exercises."""

from consensus_book.questions import consensus, flp, paxos, replication, voting

CHAPTERS = {  # page name -> questions, in page order
    "intro": consensus.INTRO,
    "consensus": consensus.QUESTIONS,
    "voting": voting.QUESTIONS,
    "flp": flp.QUESTIONS,
    "paxos": paxos.QUESTIONS,
    "replication": replication.QUESTIONS,
    "model": voting.MODEL,
}
QUESTIONS = {question.name: question for questions in CHAPTERS.values() for question in questions}
MISCONCEPTIONS_BY_CHAPTER = {
    "consensus": consensus.MISCONCEPTIONS,
    "voting": voting.MISCONCEPTIONS,
    "flp": flp.MISCONCEPTIONS,
    "paxos": paxos.MISCONCEPTIONS,
    "replication": replication.MISCONCEPTIONS,
}
MISCONCEPTIONS = {belief.name: belief for beliefs in MISCONCEPTIONS_BY_CHAPTER.values() for belief in beliefs}
EXERCISES = {  # page name -> exercise IDs
    "consensus": ("keep_promise",),
    "voting": ("tie_break",),
    "flp": ("one_sided_round",),
    "paxos": ("pick_a_value",),
    "replication": ("pay_once",),
    "exercises": ("compare_and_set", "something_to_show", "off_by_one", "give_in", "two_votes", "synod_exam"),
}
TITLES = {
    "intro": "Consensus Lab", "consensus": "Consensus", "voting": "Voting", "flp": "FLP", "paxos": "Paxos",
    "replication": "State machine replication", "model": "The model",
}  # fmt: skip
