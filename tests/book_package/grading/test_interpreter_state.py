"""Restoring interpreter state after running submitted code."""

import builtins
import sys

from consensus_book.exercises import Exercise
from consensus_book.grading.interpreter_state import InterpreterSnapshot
from consensus_lab import Node


def test_restores_classes_of_both_packages():
    original = Node.decide, Exercise.check
    with InterpreterSnapshot():
        Node.decide = Exercise.check = None
    assert (Node.decide, Exercise.check) == original


def test_restores_replaced_deleted_and_added_builtins():
    original = dict(vars(builtins))
    with InterpreterSnapshot():
        builtins.ascii = None
        del builtins.oct
        builtins.added_by_submission = 1
    assert vars(builtins) == original


def test_unchanged_builtins_stay_available_during_restore():
    """Another thread could run between any two calls, so observe the builtins at each one."""
    namespace, observations = vars(builtins), []
    previous = sys.getprofile()
    sys.setprofile(lambda *_: observations.append("len" in namespace))
    try:
        with InterpreterSnapshot():
            builtins.ascii = None
    finally:
        sys.setprofile(previous)
    assert observations and all(observations)
