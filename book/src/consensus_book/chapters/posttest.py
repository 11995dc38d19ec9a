"""The final quiz, which applies ten ideas from the chapters to new situations.

Each `QuizQuestion` gives its ID, the idea, the page that teaches it, the prompt, the choices and an explanation.
"""

from consensus_book.questions.question import QuizChoice, QuizQuestion

POSTTEST = (
    QuizQuestion(
        "timeouts",
        "A slow node looks the same as a crashed one",
        "05b_building_on_the_log",
        "A worker holds a lock that expires after 30 seconds. Once, it froze for 40 seconds, woke up, and overwrote a "
        "file that the next lock holder had written. Which change rules that out for a freeze of any length?",
        (
            QuizChoice("Number the lock holders, so that storage can reject writes from older ones.", correct=True),
            QuizChoice("Have the worker confirm that it still holds the lock before writing."),
            QuizChoice("Ping the worker, and reassign the lock if it doesn’t respond."),
        ),
        "The worker can freeze right after confirming, and a frozen worker doesn’t answer pings. The check has to "
        "happen where the write does. The number is called a fencing token.",
    ),
    QuizQuestion(
        "partitions",
        "A majority counts all nodes, not just those that reply",
        "02_voting",
        "You run four servers, two in each of two data centers, and a write needs a majority of the servers. You want "
        "writes to continue safely and automatically if either data center becomes unreachable. What should you "
        "change?",
        (
            QuizChoice("Add a server to each data center, so that each can form a group of three."),
            QuizChoice(
                "Add one server at a third location, so that either side can reach three of five.", correct=True
            ),
            QuizChoice("Count a majority of the servers that can be reached."),
        ),
        "Either data center plus the third location makes three of five. Three of six isn’t a majority, and counting "
        "only reachable servers lets both sides write when the link between them fails.",
    ),
    QuizQuestion(
        "durability",
        "Majorities only work if nodes remember their votes",
        "04_paxos",
        "Three servers acknowledge a write once two of them have it on disk. A read asks any two servers and takes "
        "the newer value. An operator replaces one server’s disk with a blank one and puts the server straight back "
        "into service. Can a read now miss an acknowledged write?",
        (
            QuizChoice("No, because three servers can tolerate one failure."),
            QuizChoice("Yes, it can, even if all the other hardware keeps working.", correct=True),
            QuizChoice("Yes, but only if some other disk fails too."),
        ),
        "Suppose the write reached A and B, and then B was wiped. A read from B and C finds nothing. Overlapping "
        "majorities only help if the shared server remembers.",
    ),
    QuizQuestion(
        "flp",
        "Safety can be guaranteed, but progress depends on timing",
        "03_flp",
        "Your cluster runs a correct implementation of Paxos or Raft. A bad configuration change makes its timeouts "
        "much shorter than the network’s delay. What’s the worst that can happen to its writes?",
        (
            QuizChoice("Competing leaders can commit conflicting writes."),
            QuizChoice("Writes can slow down, but each will finish."),
            QuizChoice("New writes can stall, but old ones are intact.", correct=True),
        ),
        "These protocols depend on timing only for progress. Servers may keep interrupting each other’s elections "
        "indefinitely, but they never disagree about a committed write.",
    ),
    QuizQuestion(
        "chosen",
        "A value can be chosen before anyone knows it",
        "04_paxos",
        "In a correct majority-based cluster, the current leader copies a new write to three of five servers, "
        "counting itself. It crashes before any acknowledgment reaches it, and the client times out. The other "
        "servers elect a new leader and resume work. What happens to the write?",
        (
            QuizChoice("It takes effect despite the timeout.", correct=True),
            QuizChoice("It may be rolled back, since nobody knew it had succeeded."),
            QuizChoice("It stays pending until the old leader can confirm it."),
        ),
        "Every majority that could elect a new leader includes a server with the write, so the write survives. A "
        "timeout means that the outcome is unknown.",
    ),
    QuizQuestion(
        "latest-vote",
        "A majority’s latest votes show what may have been chosen",
        "04_paxos",
        "Five servers store a setting. Each attempt to set it has a number, and succeeds if three servers accept it. "
        "You begin attempt 8. Three servers reply that they’ve never accepted anything and will reject lower attempts "
        "from now on. You send out “on”. Then a fourth replies that it accepted “off” in attempt 7. What should you "
        "do?",
        (
            QuizChoice("Send “off” instead, because it’s from the latest attempt."),
            QuizChoice("Continue, because attempt 7 can no longer succeed.", correct=True),
            QuizChoice("Stop, because “off” may already have won in attempt 7."),
        ),
        "Three servers haven’t accepted attempt 7 and never will, so it can reach at most two. Replies from any "
        "majority are enough to pick a safe value.",
    ),
    QuizQuestion(
        "conflicting-votes",
        "Of conflicting votes, the one with the highest ballot counts",
        "04_paxos",
        "Five servers use Paxos to pick a region for a backup. You’d like “north”, and three servers have promised "
        "your ballot, 9. Two of them last voted for “east”, in ballot 4. The third last voted for “west”, in ballot 6. "
        "The other two don’t answer. Which region is it safe to propose?",
        (
            QuizChoice("“East”, since most of these servers voted for it."),
            QuizChoice("“North”, since neither of the others has three votes here."),
            QuizChoice("“West”, even though it has fewer votes.", correct=True),
        ),
        "The two silent servers may have voted in ballot 6 too, and then “west” is already chosen. “East” can’t have "
        "been chosen in ballot 4, or ballot 6 would have had to propose it.",
    ),
    QuizQuestion(
        "election-restriction",
        "A new leader must already have every committed entry",
        "05a_raft_rules",
        "The leader of a three-server Raft cluster dies for good. One survivor has 9 log entries, the last from term "
        "2. The other has 6, the last from term 3. They can reach each other. Which can become the next leader?",
        (
            QuizChoice("The one with 6 entries, even if it times out last.", correct=True),
            QuizChoice("The one with 9 entries, as it has missed less."),
            QuizChoice("Either of them, depending on which times out first."),
        ),
        "A candidate needs the other’s vote, and a server refuses a log that’s less up to date than its own. The last "
        "entry’s term counts first, and length only breaks a tie. The entry from term 3 may be committed, and the "
        "longer log lacks it.",
    ),
    QuizQuestion(
        "stale-reads",
        "A leader may have been replaced without knowing it",
        "05b_building_on_the_log",
        "After an admin revokes an API key, every later check must reject it. The keys are stored in a five-server "
        "cluster with an elected leader, and the network sometimes partitions. Which way of checking a key meets the "
        "requirement?",
        (
            QuizChoice("Read the leader’s memory, since followers may lag behind."),
            QuizChoice("Read two servers, and retry if they differ."),
            QuizChoice("Have a majority process the check, just like a write.", correct=True),
        ),
        "A leader may have been replaced without knowing it, and two servers can both be on the outdated side of a "
        "partition. Only a majority is sure to overlap with the one that stored the revocation.",
    ),
    QuizQuestion(
        "retries",
        "A retried request may run twice unless it’s deduplicated",
        "05_replication",
        "A replicated store applies every request it receives, in one agreed order. Your client sends “set the limit "
        "to 5”, times out, resends it and gets a confirmation. Then it sets the limit to 8, and that’s confirmed too. "
        "Nobody else is writing. Where does the limit end up?",
        (
            QuizChoice("At 8, because setting a value can safely be repeated."),
            QuizChoice("At either 5 or 8, but the same on every replica.", correct=True),
            QuizChoice("At 5 on some of the replicas, and at 8 on the rest of them."),
        ),
        "The first request may only have been delayed, and can arrive after the change to 8. Request IDs would let "
        "the store recognize it as a duplicate.",
    ),
)
