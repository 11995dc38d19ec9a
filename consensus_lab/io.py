"""Write values, messages and protocol arguments as JSON, and read them back. For a whole run, use `Run.to_json`.

Reading never imports a module or executes code: a name in the data can only refer to a class that already exists.
"""

from consensus_lab.model.node import split_arguments
from consensus_lab.model.serialization.safe_json import parse_json
from consensus_lab.model.serialization.values import (
    MAX_SAFE_INT,
    MessageClasses,
    Protocols,
    bind_arguments,
    collect_value_classes,
    decode_value,
    encode_arguments,
    encode_value,
    find_named_classes,
)

__all__ = [
    "MAX_SAFE_INT", "MessageClasses", "Protocols", "bind_arguments", "collect_value_classes", "decode_value",
    "encode_arguments", "encode_value", "find_named_classes", "parse_json", "split_arguments",
]  # fmt: skip
