"""Whether a notebook should check the claims that its page makes.

They are claims about the book's code, which a reader may have edited. So the hidden cells check them only in the kernel
that stores the book's outputs, which is also the one that nbval uses.
"""

from consensus_lab.model.notebook.precompute import is_precomputing

__all__ = ["CHECK_CLAIMS"]

CHECK_CLAIMS = is_precomputing()
