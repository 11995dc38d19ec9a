"""The calls from which Raft scripts are made. To learn what one does, read its method; `scripts` has a summary."""

from consensus_book.challenges.raft.adversary import RaftAdversary
from consensus_book.challenges.raft.opportunist import Opportunist
from consensus_book.challenges.raft.timed_adversary import TimedAdversary
from consensus_book.grading.calls import defer

# Elections
campaign = defer(RaftAdversary.campaign)
ask = defer(RaftAdversary.ask)
elect = defer(RaftAdversary.elect)
neglect = defer(RaftAdversary.neglect)
depose = defer(RaftAdversary.depose)

# Replication
propose = defer(RaftAdversary.propose_next)
repropose = defer(RaftAdversary.repropose)
propose_equal = defer(RaftAdversary.propose_equal)
fill = defer(RaftAdversary.fill)
beat = defer(RaftAdversary.beat)
send = defer(RaftAdversary.send)
resend = defer(RaftAdversary.resend)
store = defer(RaftAdversary.store)
copy = defer(RaftAdversary.copy)
sync = defer(RaftAdversary.sync)
rewind = defer(RaftAdversary.rewind)

# Old messages, faults and progress
repeat = defer(RaftAdversary.repeat)
flush = defer(RaftAdversary.flush)
fire = defer(RaftAdversary.fire)
crash = defer(RaftAdversary.crash)
reboot = defer(RaftAdversary.reboot)
recover = defer(RaftAdversary.recover)
try_messages = defer(Opportunist.try_messages)

# In simulated time
open_with = defer(TimedAdversary.open_with)
tie = defer(TimedAdversary.tie)
expect = defer(TimedAdversary.expect)
stream = defer(TimedAdversary.stream)
kill = defer(TimedAdversary.kill)
restart_all = defer(TimedAdversary.restart_all)
isolate = defer(TimedAdversary.isolate)
deafen = defer(TimedAdversary.deafen)
heal = defer(TimedAdversary.heal)
tempt = defer(TimedAdversary.tempt)
