"""Properties: the requirements that every run of a protocol must meet.

- `base`: the `Property` class. Start here.
- `consensus`: Agreement, Validity and Termination.
- `invariants` and `liveness`: one-line constructors for your own, such as `always` and `leads_to`.
- `assertions`: an exception in a handler, treated as a violation.
- `fairness`: whether a run that ends in a cycle can repeat it forever.
- `guard`: the check that a property depends only on its argument.
"""

from consensus_lab.model.properties.assertions import Assertion, add_assertion
from consensus_lab.model.properties.base import (
    CheckResult,
    Property,
    RunLike,
    Violation,
    check_property,
    evaluate,
    omit_delivered,
    require_properties,
)
from consensus_lab.model.properties.consensus import CONSENSUS, Agreement, Termination, Validity, list_decisions
from consensus_lab.model.properties.fairness import describe_fair_cycle, is_repeat
from consensus_lab.model.properties.invariants import (
    Condition,
    EveryStep,
    Sometimes,
    always,
    at_most_one,
    describe_function,
    evaluate_condition,
    every_step,
    has_happened,
    never,
    sometimes,
)
from consensus_lab.model.properties.liveness import LeadsTo, leads_to

__all__ = [
    "Agreement", "Assertion", "CONSENSUS", "CheckResult", "Condition", "EveryStep", "LeadsTo", "Property", "RunLike",
    "Sometimes", "Termination", "Validity", "Violation", "add_assertion", "always", "at_most_one", "check_property",
    "describe_fair_cycle", "describe_function", "evaluate", "evaluate_condition", "every_step", "has_happened",
    "is_repeat", "leads_to", "list_decisions", "never", "omit_delivered", "require_properties", "sometimes",
]  # fmt: skip
