from consensus_book.exercises.challenges.log_scaffolding import Follower


class TheLeader(Follower):
    """Finish earlier leaders' proposals, fill the gaps, then append our client's commands."""

    def lead(self, votes):
        latest = {slot: command for slot, _, command in votes}  # sorted, so the latest ballot wins
        last = max(latest, default=0)
        for slot in range(1, last + 1):
            self.ask(slot, latest.get(slot, "nothing"))
        new = [command for command in self.pending if command not in latest.values()]
        for slot, command in enumerate(new, last + 1):
            self.ask(slot, command)
