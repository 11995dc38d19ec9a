"""The kernel that runs the book's notebooks, both when their outputs are stored and when nbval checks them."""

import os
import secrets
import tempfile

from jupyter_client.manager import KernelManager

from consensus_lab.widgets.experiment.experiment import PRECOMPUTE_VARIABLE


class BookKernelManager(KernelManager):
    """A manager whose kernels can run in parallel, and include every setting of a slider in their output."""

    def __init__(self, **options):
        # TCP ports are chosen before the kernel binds them, so another process could take one. Use Unix sockets.
        sockets = os.path.join(tempfile.gettempdir(), f"kernel-{secrets.token_hex(8)}")
        super().__init__(transport="ipc", ip=sockets, **options)

    def start_kernel(self, **options):
        return super().start_kernel(env=os.environ | {PRECOMPUTE_VARIABLE: "1"}, **options)
