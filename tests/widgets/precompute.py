"""Create widgets as `make notebooks` does."""

import os
from unittest.mock import patch

from consensus_lab.model.notebook.precompute import PRECOMPUTE_VARIABLE


def precomputing():
    """Return a context in which widgets store their answers for a page without a kernel."""
    return patch.dict(os.environ, {PRECOMPUTE_VARIABLE: "1"})
