"""Keep one student's mistake from using up the machine on which the others are graded. This is no sandbox."""

import os
import signal
import sys
from contextlib import suppress

MAX_MEMORY = 4 * 2**30  # bytes per process
MAX_WRITTEN_SIZE = 100 * 2**20  # bytes per file


def limit_process() -> None:
    """Limit this worker and the processes that it starts, as far as the system allows."""
    for name, limit in ("RLIMIT_AS", MAX_MEMORY), ("RLIMIT_FSIZE", MAX_WRITTEN_SIZE):
        with suppress(ImportError, ValueError):  # Windows has neither limit, and macOS only the second.
            import resource

            resource.setrlimit(getattr(resource, name), (limit, limit))
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C then ends even a loop inside a builtin.
    if sys.platform == "linux":
        import fcntl

        # Standard input is a pipe that closes if the grader is killed. The whole group then gets SIGIO, which ends it.
        lifeline = os.dup(0)
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)
