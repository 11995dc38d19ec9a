"""The pretest: one question per learning goal, with no terminology from the book."""

from consensus_book.questions import consensus, flp, paxos, replication, voting
from consensus_book.questions.question import QuizChoice, QuizQuestion

PRETEST = (
    QuizQuestion(
        "check-then-act",
        "Two ticket desks share a database that runs one query at a time. A desk reads how many seats are left. If "
        "there is one, the desk sells it and then writes back the new count. One seat is left, and each desk has a "
        "customer. What’s the largest number of tickets that can be sold?",
        (
            QuizChoice("One, because each desk checks before it sells.", consensus.checked_first),
            QuizChoice("Two, because both desks can check before either writes.", correct=True),
            QuizChoice("Two, but only if some query is lost."),
        ),
        "Both desks can read that a seat is left before either one updates the count. Nothing has to fail.",
    ),
    QuizQuestion(
        "timeouts",
        "A server sends a heartbeat every second, and heartbeats usually arrive within a millisecond. You haven’t "
        "received one for a minute. What can you conclude?",
        (
            QuizChoice("It has crashed, though it may restart later.", consensus.timeout_proves_death),
            QuizChoice("It may be running, but it knows that it’s been cut off."),
            QuizChoice("It may still be working, unaware of any problem.", correct=True),
        ),
        "A crashed server, a slow server and a broken link all look the same to you. The server itself might not have "
        "noticed anything.",
    ),
    QuizQuestion(
        "partitions",
        "Five servers elect a leader. Each votes once, and it takes three votes to win. Just before the election, the "
        "network splits them into a group of three and a group of two. What can happen?",
        (
            QuizChoice("The larger group can elect a leader, and the smaller can’t.", correct=True),
            QuizChoice("Each group can elect a leader of its own.", voting.living_majority),
            QuizChoice("Neither group can elect a leader until the network recovers.", consensus.all_are_needed),
        ),
        "The group of three has enough votes and the group of two doesn’t, so there’s at most one leader.",
    ),
    QuizQuestion(
        "split-vote",
        "Seven friends vote between two restaurants. Each votes once, and it takes four votes to win. One friend goes "
        "home without voting, and the other six vote. What’s the worst that can happen?",
        (
            QuizChoice("The result may be late, but there will be a winner.", voting.enough_are_left),
            QuizChoice("Both restaurants may fall short of the four votes they need.", correct=True),
            QuizChoice("Some friends may see a different winner."),
        ),
        "The six can split three against three. Two winners are impossible, because that would take eight votes.",
    ),
    QuizQuestion(
        "durability",
        "Three servers vote on which version to deploy, and two different servers must back a version for it to win. "
        "Each server saves its vote to disk before announcing it. One server votes, crashes, restarts and announces "
        "its saved vote again. Can two versions win?",
        (
            QuizChoice("Yes, because its vote may now be counted twice."),
            QuizChoice("Yes, because it may have missed some votes while it was down."),
            QuizChoice("No, because it has backed only one version.", correct=True),
        ),
        "Two winners would need a server that backed both. The saved vote prevents that, and repeating it doesn’t add "
        "a second server.",
    ),
    QuizQuestion(
        "flp",
        "A vendor claims: “Our deterministic protocol picks one of the proposed values. The servers never disagree "
        "and always finish, however slow the network is, even if one of them crashes.” Could that be true?",
        (
            QuizChoice("No. Some timing makes them disagree or never finish.", correct=True),
            QuizChoice("Yes. Sufficiently long timeouts can cover the slow cases.", voting.wait_longer),
            QuizChoice("No. After a crash, the others can no longer agree.", flp.impossible_in_practice),
        ),
        "This is the FLP result. Real systems do reach agreement after crashes, but they can’t guarantee to finish "
        "under every possible timing.",
    ),
    QuizQuestion(
        "chosen",
        "A value is final as soon as two of the servers A, B and C have stored it. C has stored nothing and wants to "
        "propose coffee. It can’t reach A. B says that it has stored tea, but hasn’t heard of any value becoming "
        "final. What can C conclude?",
        (
            QuizChoice("Tea isn’t final yet, so coffee may replace it.", paxos.chosen_when_known),
            QuizChoice("Tea is final, though B may not know it."),
            QuizChoice("Tea may already be final.", correct=True),
        ),
        "If A has also stored tea, then tea is final, whether or not anyone knows. C can’t tell, so it has to allow "
        "for that.",
    ),
    QuizQuestion(
        "latest-vote",
        "Five servers vote in numbered rounds, and three votes in the same round make a value final. To start a "
        "round, you ask three servers for their latest votes, and they stop voting in earlier rounds. Then you "
        "propose a value, taking care never to contradict a final one. Everyone follows these rules. You start round "
        "9 and hear: red in round 3, red in round 3, blue in round 6. What should you propose?",
        (
            QuizChoice("Blue, because the latest round may have made it final.", correct=True),
            QuizChoice("Red, because it may have a third vote somewhere.", paxos.most_votes_win),
            QuizChoice("Either, because neither can be final yet.", paxos.my_ballot_my_value),
        ),
        "The two servers you didn’t ask may have made blue final in round 6. Red can’t be final, or round 6 would "
        "have proposed red too.",
    ),
    QuizQuestion(
        "stale-reads",
        "A cluster’s leader answers reads from its own memory. It gets cut off from the other servers, which elect a "
        "new leader and change a price from $10 to $12. A client that’s still connected to the old leader then asks "
        "it for the price. What should the client expect?",
        (
            QuizChoice("$12, though the reply may be slow.", replication.leader_knows),
            QuizChoice("$10, since it can still think it’s the leader.", correct=True),
            QuizChoice("An error, since a replaced leader can no longer reply."),
        ),
        "The old leader hasn’t heard about the election or the new price, so it answers as usual.",
    ),
    QuizQuestion(
        "retries",
        "A store’s servers all apply the same requests in the same order, and skip any request whose ID they’ve "
        "already applied. You send a $10 payment and get no reply, so you resend it with the same ID to a different "
        "server. This time it’s confirmed. How much have you paid?",
        (
            QuizChoice("$10, whichever request got through.", correct=True),
            QuizChoice("Possibly $20, if the first request arrives late."),
            QuizChoice("Possibly $20, if only the reply was lost."),
        ),
        "Every server sees the same sequence of requests, so they all apply the first copy and skip the second. "
        "Without the ID, you could have paid twice.",
    ),
)
