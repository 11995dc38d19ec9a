/* Model P(TRIES0, TRIES1) of tests/checker/exhaustive/reference_paxos.py on a lossy network, for Spin.

   Sent messages stay in flight forever, so they are stored as flags: one bit per prepared ballot and, per acceptor and
   ballot, the promise (1 + 3 * accepted ballot + accepted value) and whether the ballot was accepted. */

#define BALLOTS 4

byte tries[2], phase[2], heard[2], best_ballot[2], best_value[2];
byte promised[3], ballot[3], value[3];
byte prepare, promise[12], accept[BALLOTS], accepted[3];

#define BIT(x)    (1 << (x))
#define BALLOT(p) (2 * (tries[p] - 1) + p)  /* the ballot of proposer p, zero-based */
#define LIMIT(p)  (p == 0 -> TRIES0 : TRIES1)

#define TRY(p) \
  :: d_step { phase[p] != 3 && tries[p] < LIMIT(p) -> \
       tries[p]++; phase[p] = 1; heard[p] = 0; best_ballot[p] = 0; best_value[p] = 0; \
       prepare = prepare | BIT(BALLOT(p)) }

#define PREPARE(a, b) \
  :: d_step { (prepare & BIT(b)) && b + 1 > promised[a] -> \
       promised[a] = b + 1; promise[a * BALLOTS + b] = 1 + 3 * ballot[a] + value[a] }

#define ACCEPT(a, b) \
  :: d_step { accept[b] && b + 1 >= promised[a] && ballot[a] != b + 1 -> \
       promised[a] = b + 1; ballot[a] = b + 1; value[a] = accept[b]; accepted[a] = accepted[a] | BIT(b) }

#define PROMISE(p, a) \
  :: d_step { phase[p] == 1 && !(heard[p] & BIT(a)) && promise[a * BALLOTS + BALLOT(p)] -> \
       if \
       :: (promise[a * BALLOTS + BALLOT(p)] - 1) / 3 > best_ballot[p] -> \
            best_ballot[p] = (promise[a * BALLOTS + BALLOT(p)] - 1) / 3; \
            best_value[p] = (promise[a * BALLOTS + BALLOT(p)] - 1) % 3 \
       :: else \
       fi; \
       if \
       :: heard[p] -> \
            phase[p] = 2; heard[p] = 0; best_ballot[p] = 0; \
            best_value[p] = (best_value[p] -> best_value[p] : p + 1); accept[BALLOT(p)] = best_value[p] \
       :: else -> heard[p] = BIT(a) \
       fi }

#define ACCEPTED(p, a) \
  :: d_step { phase[p] == 2 && !(heard[p] & BIT(a)) && (accepted[a] & BIT(BALLOT(p))) -> \
       if \
       :: heard[p] -> phase[p] = 3; heard[p] = 0 \
       :: else -> heard[p] = BIT(a) \
       fi }

#define ACCEPTOR(a) \
  PREPARE(a, 0) PREPARE(a, 1) PREPARE(a, 2) PREPARE(a, 3) ACCEPT(a, 0) ACCEPT(a, 1) ACCEPT(a, 2) ACCEPT(a, 3)

#define PROPOSER(p) \
  TRY(p) PROMISE(p, 0) PROMISE(p, 1) PROMISE(p, 2) ACCEPTED(p, 0) ACCEPTED(p, 1) ACCEPTED(p, 2)

init {
end:
  do
  PROPOSER(0)
  PROPOSER(1)
  ACCEPTOR(0)
  ACCEPTOR(1)
  ACCEPTOR(2)
  od
}
