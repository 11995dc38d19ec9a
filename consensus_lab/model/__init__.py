"""The asynchronous message-passing model that everything else builds on.

The modules, in reading order:

1. `messages`, `node` and `events`: what a protocol is made of, and what can happen to it.
2. `values`: the snapshots in which a node's fields are stored.
3. `states`, `handlers` and `runner`: a node's state, one call of its code, and the memo of those calls.
4. `transitions`: the transition function, `advance`.
5. `configuration`, `parameters` and `system`: the same, as users see it.
6. `run` and `script`: a schedule with its configurations, and a way to write one by hand.
7. `properties`, `conditions` and `fairness`: what a run must satisfy.

The others can be read when they are needed. `ordering`, `purity` and `shared_state` keep handlers deterministic.
`network` and `decisions` hold details of delivery and of Agreement. `standalone` runs a single node, and `recording`
keeps a client's history. `errors`, `text`, `source` and `notebook` are what a learner meets when something is wrong.

The modules are private. Outside the core, import only the names in `__all__`.
"""

from consensus_lab.model.conditions import (
    EveryStep,
    LeadsTo,
    Sometimes,
    always,
    at_most_one,
    every_step,
    leads_to,
    never,
    sometimes,
)
from consensus_lab.model.configuration import Configuration
from consensus_lab.model.errors import HandlerError, ProtocolError, hide_library_frames
from consensus_lab.model.events import (
    Crash,
    Deliver,
    Drop,
    Duplicate,
    Event,
    Propose,
    Restart,
    Timeout,
    without_choices,
)
from consensus_lab.model.fairness import describe_fair_cycle, is_repeat, omit_delivered
from consensus_lab.model.messages import Envelope, Message, StartSignal
from consensus_lab.model.network import NETWORKS, Links
from consensus_lab.model.node import Node
from consensus_lab.model.ordering import Value, canonical_key, get_attributes, sort_canonically
from consensus_lab.model.properties import (
    CONSENSUS,
    Agreement,
    Assertion,
    CheckResult,
    Property,
    Termination,
    Validity,
    Violation,
    add_assertion,
    check_property,
    require_properties,
)
from consensus_lab.model.recording import RecordingNode
from consensus_lab.model.run import DEFAULT_TIME_STEP, MessageRecord, Run, TimerRecord
from consensus_lab.model.script import Script
from consensus_lab.model.standalone import StandaloneNode
from consensus_lab.model.states import Reaction
from consensus_lab.model.system import System
from consensus_lab.model.values import freeze, strict_equal, thaw

__all__ = [
    "Agreement", "Assertion", "CONSENSUS", "CheckResult", "Configuration", "Crash", "DEFAULT_TIME_STEP", "Deliver",
    "Drop", "Duplicate", "Envelope", "Event", "EveryStep", "HandlerError", "LeadsTo", "Links", "Message",
    "MessageRecord", "NETWORKS", "Node", "Property", "Propose", "ProtocolError", "Reaction", "RecordingNode", "Restart",
    "Run", "Script", "Sometimes", "StandaloneNode", "StartSignal", "System", "Termination", "Timeout", "TimerRecord",
    "Validity", "Value", "Violation", "add_assertion", "always", "at_most_one", "canonical_key", "check_property",
    "describe_fair_cycle", "every_step", "freeze", "get_attributes", "hide_library_frames", "is_repeat", "leads_to",
    "never", "omit_delivered", "require_properties", "sometimes", "sort_canonically", "strict_equal", "thaw",
    "without_choices",
]  # fmt: skip
