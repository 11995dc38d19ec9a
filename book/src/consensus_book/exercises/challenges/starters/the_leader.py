from consensus_book.exercises.challenges.log_scaffolding import Follower


class TheLeader(Follower):
    """A leader that ignores what earlier leaders proposed."""

    def lead(self, votes):
        for slot, command in enumerate(self.pending, 1):
            self.ask(slot, command)
