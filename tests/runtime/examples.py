"""Two example applications that work with any implementation of `WriteOnce`."""

from collections.abc import Callable
from enum import StrEnum

from consensus_lab.runtime.write_once import WriteOnce


def user_of_the_day(today: WriteOnce, pick_user: Callable[[], str]) -> str:
    """Return today's featured user, on which all servers agree.

    Parameters
    ----------
    today : WriteOnce
        The variable that holds today's choice.
    pick_user : callable
        Returns this server's candidate.

    Returns
    -------
    str
        The candidate that was written first.
    """
    today.try_initialize(pick_user())
    return today.final_value().result(timeout=1)


class OrderState(StrEnum):
    """The status of an order."""

    PENDING = "pending"
    SHIPPED = "shipped"
    CANCELED = "canceled"


class Order:
    """An order that is either shipped or canceled, never both.

    Parameters
    ----------
    outcome : WriteOnce
        The variable that holds the order's final status.
    """

    def __init__(self, outcome: WriteOnce) -> None:
        self._outcome = outcome

    def try_ship(self) -> None:
        """Ship the order, unless it is canceled."""
        self._outcome.try_initialize(OrderState.SHIPPED.value)

    def try_cancel(self) -> None:
        """Cancel the order, unless it is shipped."""
        self._outcome.try_initialize(OrderState.CANCELED.value)

    def state(self) -> OrderState:
        """Return the order's final status, or `PENDING` if it has none yet."""
        outcome = self._outcome.final_value()
        return OrderState(outcome.result()) if outcome.done() else OrderState.PENDING
