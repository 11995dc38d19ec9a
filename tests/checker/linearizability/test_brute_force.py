"""Compare `linearize` with trying every order, on seeded histories that have what a faster search may overlook."""

import random
from copy import deepcopy
from dataclasses import dataclass, replace

import pytest

from consensus_lab import Message
from consensus_lab.checker import Operation, linearize

SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, 20))]
ONES = 1, True, 1.0


class Has(Message):
    value: object


@dataclass(frozen=True)
class Holds:
    value: object


class Register:
    """Tells equal values of different types apart. A command is a value to compare with, or a list of one to write."""

    initial = None
    commands = (*([one] for one in ONES), *ONES, *((one,) for one in ONES), *map(Has, ONES), *map(Holds, ONES))

    def is_read_only(self, command):
        return type(command) is not list

    def apply(self, state, command):
        if type(command) is list:
            return command[0], None
        value = command[0] if type(command) is tuple else getattr(command, "value", command)
        return state, type(value) is type(state)


class Queue:
    """Changes its state in place."""

    initial = []
    commands = "a", "b", "take", "peek", "peek"

    def is_read_only(self, command):
        return command == "peek"

    def apply(self, state, command):
        if command == "peek":
            return state, list(state)
        if command == "take":
            return state, state.pop(0) if state else None
        state.append(command)
        return state, None


class Tickets:
    """Wrongly says that taking a ticket is read-only."""

    initial = 0
    commands = "take", "take", "look", "double"

    def is_read_only(self, command):
        return command != "double"

    def apply(self, state, command):
        return {"take": state + 1, "look": state, "double": 2 * state}[command], state


class Accounts:
    """Has two objects. A command is an account and an amount to add, which is 0 for a read."""

    initial = {}
    commands = tuple((account, amount) for account in "xy" for amount in (0, 0, 2, -1))

    def key(self, command):
        return command[0]

    def is_read_only(self, command):
        return not command[1]

    def apply(self, state, command):
        account, amount = command
        if not amount or state.get(account, 0) + amount < 0:
            return state, state.get(account, 0)
        state[account] = state.get(account, 0) + amount
        return state, "ok"


def generate_history(machine, rng):
    """Return a valid history, or one in which two answers may have been swapped."""
    history, state = [], deepcopy(machine.initial)
    for client, now in enumerate(sorted(rng.choices(range(5), k=rng.randint(2, 7)))):
        command = rng.choice(machine.commands)
        state, answer = machine.apply(state, command)
        before, after = rng.choices([0, 0, 1, 3], k=2)
        # A pending read is never applied, so nothing could reveal that its hint is wrong.
        is_pending = rng.random() < 0.2 and (type(machine), command) != (Tickets, "take")
        history.append(Operation(client, command, answer, now - before, None if is_pending else now + after))
    first, second = rng.choices(range(len(history)), k=2)
    history[first] = replace(history[first], answer=history[second].answer)
    rng.shuffle(history)
    return history


def precedes(first, second):
    are_concurrent = first.is_instant and second.is_instant and first.invoked == second.invoked
    return first.returned is not None and first.returned <= second.invoked and not are_concurrent


def has_order(machine, state, operations, in_given_order=False):
    if all(op.returned is None for op in operations):
        return True
    for op in operations[:1] if in_given_order else operations:
        others = [other for other in operations if other is not op]
        after, answer = machine.apply(deepcopy(state), op.command)
        if (op.returned is None or answer == op.answer) and not any(precedes(other, op) for other in others):
            if has_order(machine, after, others, in_given_order):
                return True
    return False


@pytest.mark.parametrize("machine", [Register(), Queue(), Tickets(), Accounts()], ids=lambda each: type(each).__name__)
@pytest.mark.parametrize("seed", SEEDS)
def test_verdict_matches_brute_force(machine, seed):
    rng, statuses = random.Random(seed), set()
    for _ in range(400):
        history = generate_history(machine, rng)
        result = linearize(history, machine)
        statuses.add(result.status)
        assert (result.status != "violated") == has_order(machine, machine.initial, history), history
        if result.status == "violated":
            assert result.conflict
        else:
            assert {op.client for op in history if op.returned is not None} <= {op.client for op in result.order}
            assert has_order(machine, machine.initial, result.order, in_given_order=True), history
    assert statuses >= {"holds", "violated"}
