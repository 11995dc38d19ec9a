"""Deterministic machines, and the wrapper that applies each entry once."""

import pytest

from consensus_lab.protocols.state_machines import (
    Add,
    Cancel,
    CompareAndSet,
    Counter,
    Entry,
    ExactlyOnce,
    Get,
    KeyValue,
    Orders,
    Put,
    PutIfAbsent,
    Read,
    RegisterMachine,
    Ship,
    Status,
    Write,
)


def apply_all(machine, *commands):
    state, answers = machine.initial, []
    for command in commands:
        state, answer = machine.apply(state, command)
        answers.append(answer)
    return answers


def test_register_returns_resulting_value():
    commands = Read(), Write(1), CompareAndSet(1, 2), CompareAndSet(1, 3), Read()
    assert apply_all(RegisterMachine(), *commands) == [None, 1, 2, 2, 2]


def test_counter_returns_total():
    assert apply_all(Counter(), Add(5), Add(-2)) == [5, 3]


def test_put_overwrites_and_put_if_absent_does_not():
    commands = Get("x"), PutIfAbsent("x", 1), PutIfAbsent("x", 2), Put("x", 3), Get("x"), Get("y")
    assert apply_all(KeyValue(), *commands) == [None, 1, 1, 3, 3, None]


def test_equal_maps_have_equal_states():
    def final_state(*commands):
        state = KeyValue.initial
        for command in commands:
            state, _ = KeyValue().apply(state, command)
        return state

    assert final_state(Put("x", 1), Put("y", 2)) == final_state(Put("y", 0), Put("x", 1), Put("y", 2))
    assert final_state(Put("x", 1), Put("x", None)) == KeyValue.initial  # None stands for no value
    assert final_state(Put("x", [1]), Put("y", 2)) == final_state(Put("y", 2), Put("x", [1]))
    assert final_state(Put("x", [1]), Put("x", 1)) == final_state(Put("x", 1))


def test_first_order_outcome_is_final():
    commands = Status(7), Cancel(7), Ship(7), Status(7), Ship(8)
    assert apply_all(Orders(), *commands) == ["pending", "canceled", "canceled", "canceled", "shipped"]


@pytest.mark.parametrize("machine", [RegisterMachine(), Counter(), KeyValue(), Orders()])
def test_unknown_command_is_ignored(machine):
    assert machine.apply(machine.initial, "red") == (machine.initial, None)


def test_duplicate_entry_returns_original_answer():
    first, duplicate, other = Entry(3, 1, Add(5)), Entry(3, 1, Add(5)), Entry(4, 1, Add(5))
    assert apply_all(ExactlyOnce(Counter()), first, duplicate, other, duplicate) == [5, 5, 10, 5]


def test_outdated_entry_is_ignored():
    entries = Entry(3, 1, Add(5)), Entry(3, 2, Add(1)), Entry(3, 1, Add(5))
    assert apply_all(ExactlyOnce(Counter()), *entries) == [5, 6, None]
