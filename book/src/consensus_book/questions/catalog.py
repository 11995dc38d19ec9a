"""The book's prediction questions, by page and by name."""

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
