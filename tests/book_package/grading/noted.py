"""An exercise whose check passes with a note."""

from dataclasses import replace

from consensus_book.exercises import Case, Exercise

CODE = "from consensus_lab.protocols import Coordinator\n\nclass Mine(Coordinator):\n    pass\n"


class NotedCase(Case):
    def start(self, protocol, namespace):
        check = super().start(protocol, namespace)
        note = f"At step {self.n}, B hesitated. A node should answer at once."
        return lambda *limits: replace(check(*limits), note=note, step=self.n)


NOTED = Exercise("noted", "Noted", "", "Mine", (Case(n=2), NotedCase(n=3), NotedCase(n=4)))
