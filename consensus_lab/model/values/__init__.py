"""The values in fields and messages, and the checks that let handlers use ordinary Python for them.

- `comparison`: equality that includes types, a canonical order, and formatting.
- `freezing`: conversion between the mutable values of a handler and the immutable ones of a configuration.
- `decisions`: the looser equality of Agreement and Validity.
- `ordering`: sets that iterate in sorted order, and the check that the order of a dict doesn't matter.
- `purity`: the check that handlers and properties change nothing else, and use no clock or random numbers.
- `shared_state`: the objects that `purity` watches.
"""

from consensus_lab.model.values.comparison import (
    ATOMIC_TYPES,
    UNAMBIGUOUS_TYPES,
    Frozen,
    Value,
    canonical_key,
    get_attributes,
    get_fields,
    get_type,
    show,
    sort_canonically,
    stable_repr,
    strict_equal,
    type_signature,
    update_signature,
)
from consensus_lab.model.values.freezing import (
    DefaultFactory,
    FrozenDict,
    FrozenList,
    FrozenObject,
    freeze,
    is_same_value,
    make_tuple_getter,
    sort_dicts,
    thaw,
)

__all__ = [
    "ATOMIC_TYPES", "DefaultFactory", "Frozen", "FrozenDict", "FrozenList", "FrozenObject", "UNAMBIGUOUS_TYPES",
    "Value", "canonical_key", "freeze", "get_attributes", "get_fields", "get_type", "is_same_value",
    "make_tuple_getter", "show", "sort_canonically", "sort_dicts", "stable_repr", "strict_equal", "thaw",
    "type_signature", "update_signature",
]  # fmt: skip
