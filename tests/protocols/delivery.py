"""Deliver any message to a node in any state, whether or not a run could lead there."""

from copy import deepcopy

from consensus_lab import Deliver, Envelope, Node, Script, System


def with_fields(protocol, fields):
    """Return a subclass of `protocol` whose nodes have `fields` once they have started."""

    class Preset(protocol):
        def start(self):
            super().start()
            for name, value in fields.items():
                setattr(self, name, deepcopy(value))

    return Preset


def receive_in_state(fields, sender, message, protocol, n=3):
    """Deliver a message to node 0 of `n`, which has `fields`. Return its replies, its new fields and its reaction."""

    class Sender(Node):
        def start(self):
            if self.id == sender:
                self.send(0, message)

        def receive(self, sender, message):
            pass

    system = System([with_fields(protocol, fields), *[Sender] * (n - 1)])
    script = Script(system)
    sent = script.apply(Deliver(Envelope(sender, 0, message)))
    return [e.message for e in sent if e.receiver == sender], script.last.fields(0), script.run.reaction(1)
