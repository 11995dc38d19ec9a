"""Tell whether a notebook's outputs are meant for a page that has no kernel."""

import os

PRECOMPUTE_VARIABLE = "CONSENSUS_LAB_PRECOMPUTE"


def is_precomputing() -> bool:
    """Return whether a widget should store answers in advance, instead of leaving them to a live kernel.

    That is so if the environment variable ``CONSENSUS_LAB_PRECOMPUTE`` is set, as it is for the book's outputs.
    """
    return bool(os.environ.get(PRECOMPUTE_VARIABLE))
