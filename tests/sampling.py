"""The ``sample`` marker, which keeps a few cases of a parametrized test in `make test` and marks the others slow.

``sample("paxos", "raft")`` keeps the cases whose ID contains one of these strings. ``sample(every=5)`` keeps the first
case and every fifth one after it. `make test-all` runs all the cases.
"""

import pytest


def select_sample(cases, *names, every=None):
    """Return the cases to keep. A sample is never empty, even after its cases have been renamed."""
    if every:
        return cases[::every]
    if not names or not all(any(name in case.callspec.id for case in cases) for name in names):
        raise ValueError(f"each name must occur in the ID of a case of {cases[0].originalname}, got {names}")
    return [case for case in cases if any(name in case.callspec.id for name in names)]


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem():
    cases = yield
    if isinstance(cases, list) and cases and (marker := cases[0].get_closest_marker("sample")):
        for case in set(cases) - set(select_sample(cases, *marker.args, **marker.kwargs)):
            case.add_marker(pytest.mark.slow)
    return cases
