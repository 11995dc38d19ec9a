"""The values in fields and messages: how they are copied, ordered, compared and printed."""

from typing import Any

Value = Any  # anything in a field, a message or a proposal
