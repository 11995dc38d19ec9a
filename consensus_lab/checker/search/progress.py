"""The `progress` argument of a search: a bar, a function of the caller's, or the usual reports of `activity`."""

from collections.abc import Callable, Generator
from contextlib import contextmanager
from typing import Any

from consensus_lab.model.errors import require
from consensus_lab.model.notebook.activity import reporting_to, working_on

Progress = Callable[[int, Any], object]  # receives the count so far, and how many are left or None


@contextmanager
def track_progress(
    progress: bool | Progress, unit: str, get_count: Callable[[], int], total: int | None = None
) -> Generator[Progress | None]:
    """Give the function that a search should call from time to time, if any. A bar shows ``get_count()``."""
    is_valid = isinstance(progress, bool) or callable(progress)
    require(is_valid, "progress must be a bool or a function of (found, remaining)", progress)
    if progress is False:
        with working_on(lambda: f"{get_count():,}{f' of {total:,}' if total else ''} {unit}"):
            yield None
        return
    if progress is not True:
        with reporting_to(None):
            yield progress
        return

    from tqdm.auto import tqdm

    class Bar(tqdm):
        monitor_interval = 0  # The monitor is a thread, which JupyterLite can't start.

    with reporting_to(None), Bar(total=total, initial=get_count(), unit=f" {unit}", miniters=1) as bar:
        try:
            yield lambda count, _: bar.update(count - bar.n)
        finally:
            bar.update(get_count() - bar.n)
