# The picture of each chapter, for the front page and for the card that chats and social sites show with a link.
# `figure` is the title of one of the page's figures, or of its first run, and `step` is numbered as in that figure's list.
# After an edit here, or to one of these figures, run `make pictures`.
00_intro:
  figure: A split vote
  step: 4
  headline: Reinvent Paxos, then break Raft
  alt: Five nodes on a ring. Two voted red, two voted blue and the fifth has crashed, so the vote is stuck.
01_consensus:
  figure: Split brain
  step: 4
  headline: Why one leader isn’t enough
  alt: Three nodes. A backup has taken over from a slow coordinator, and the two have decided different values.
02_voting:
  figure: A vote survives a crash
  step: 6
  headline: How far majority rule can take us
  alt: Five nodes on a ring. One has crashed, but three voted red, so red wins.
03_flp:
  figure: A run that never decides
  step: 5
  headline: Why every fix can still get stuck
  alt: Timelines of three nodes. In every round the messages arrive too late, so nobody decides.
04_paxos:
  figure: Two ballots
  step: 6
  headline: Invent Paxos, one failure at a time
  alt: Two majorities of three nodes overlap in one node. One majority has chosen red, and the other blue.
05_replication:
  figure: Raft survives a partition
  step: 5
  headline: How Raft survives a partition
  alt: Five Raft servers beside their logs. A partition cuts off two, and the other three commit a new entry.
