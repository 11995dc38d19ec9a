"""Exercises for the replication chapter."""

from itertools import accumulate

from consensus_book.exercises.definition import Case, Exercise
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.invariants import Sometimes
from consensus_lab.model.properties import Property
from consensus_lab.model.values import show

CUSTOMER = 1
PRICES = (5, 3)
TOTALS = tuple(accumulate(PRICES))


def _get_receipts(configuration: Configuration) -> tuple[int, ...]:
    """Return the running totals on the customer's receipts, in order."""
    return tuple(configuration[CUSTOMER].receipts)


class ExactlyOnce(Property):
    """Each purchase is charged exactly once."""

    def check(self, configuration: Configuration) -> tuple[tuple[int, ...], str] | None:
        totals = _get_receipts(configuration)
        if totals == TOTALS[: len(totals)]:
            return None
        purchases = f"{len(totals)} thing{'s' * (len(totals) > 1)} for {TOTALS[len(totals) - 1]}"
        return (CUSTOMER,), f"the customer has bought {purchases} and paid {show(totals[-1])}"


TILL = {
    "n": 2,
    "classes": ("Till", "Customer"),
    "names": ("till", "customer"),
    "proposals": ((CUSTOMER, PRICES),),
    "properties": (ExactlyOnce(),),
    "sometimes": (Sometimes("the customer gets both receipts", lambda c: len(_get_receipts(c)) == len(PRICES)),),
}

pay_once = Exercise(
    "pay_once",
    "Charge me once",
    "A customer buys two items and retries whenever a receipt doesn't arrive. The network can drop, duplicate and "
    "delay messages. Press Check to see how expensive the second item can get.\n\n"
    "Then fix the till. It must never charge for a duplicate request, however late it arrives. The till may also "
    "crash and restart: what does it need to remember?\n\n"
    "A customer who retries should get the receipt again. The checker can't tell a lost receipt from a slow one, so "
    "it won't insist on that. Your customer will.",
    "Till",
    (
        Case(**TILL),
        Case(**TILL, network="lossy", timeouts=2),
        Case(**TILL, network="lossy", timeouts=2, crashes=1, restarts=1),
    ),
)
