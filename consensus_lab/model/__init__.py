"""The asynchronous message-passing model that every other subpackage builds on.

The core modules, in reading order:

1. `message`: what nodes send.
2. `node`: the base class of protocols, with its handlers and actions.
3. `events`: propose, deliver, drop, duplicate, time out, crash and restart.
4. `local_state`: one node's state, and the effects of one handler call.
5. `configuration`: the state of every node, plus the messages in flight.
6. `network`: reliable, FIFO and lossy delivery.
7. `handler_runner`: calls handlers and memoizes the results.
8. `system`: the enabled events and the transition function.
9. `run`: a schedule and the configurations it passes through.
10. `script`: builds a run by hand.
11. `properties`: Agreement, Validity, Termination and your own.

`errors` has the exceptions, `faults` the limits on crashes, losses and links, and `standalone` runs a single node. You
can skip the subpackages at first: `values` lets handlers use mutable values, `serialization` saves runs as JSON, and
`support` has helpers.

The modules are private. Outside the model, the checker and the simulator, import only the names in `__all__`.
"""

from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import HandlerError, ProtocolError
from consensus_lab.model.events import (
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Envelope,
    Event,
    MessageRecord,
    Propose,
    Restart,
    Timeout,
    without_choices,
)
from consensus_lab.model.faults import Links
from consensus_lab.model.local_state import Reaction
from consensus_lab.model.message import StartSignal
from consensus_lab.model.network import NETWORKS
from consensus_lab.model.node import Message, Node
from consensus_lab.model.properties import (
    CONSENSUS,
    Agreement,
    Assertion,
    CheckResult,
    EveryStep,
    LeadsTo,
    Property,
    Sometimes,
    Termination,
    Validity,
    Violation,
    add_assertion,
    always,
    at_most_one,
    check_property,
    describe_fair_cycle,
    every_step,
    is_repeat,
    leads_to,
    never,
    omit_delivered,
    require_properties,
    sometimes,
)
from consensus_lab.model.run import DEFAULT_TIME_STEP, Run, TimerRecord
from consensus_lab.model.script import Script
from consensus_lab.model.standalone import StandaloneNode
from consensus_lab.model.support.recording import RecordingNode
from consensus_lab.model.system import System
from consensus_lab.model.values import (
    Value,
    canonical_key,
    freeze,
    get_attributes,
    get_type,
    sort_canonically,
    strict_equal,
    thaw,
)

__all__ = [
    "Agreement", "Assertion", "CONSENSUS", "CheckResult", "Configuration", "Crash", "DEFAULT_TIME_STEP", "Deliver",
    "Drop", "Duplicate", "Envelope", "Event", "EveryStep", "HandlerError", "LeadsTo", "Links", "Message",
    "MessageRecord", "NETWORKS", "Node", "Property", "Propose", "ProtocolError", "Reaction", "RecordingNode", "Restart",
    "Run", "Script", "Sometimes", "StandaloneNode", "StartSignal", "System", "Termination", "Timeout", "TimerRecord",
    "Validity", "Value", "Violation", "add_assertion", "always", "at_most_one", "canonical_key", "check_property",
    "describe_fair_cycle", "every_step", "freeze", "get_attributes", "get_type", "is_repeat", "leads_to", "never",
    "omit_delivered", "require_properties", "sometimes", "sort_canonically", "strict_equal", "thaw", "without_choices",
]  # fmt: skip
