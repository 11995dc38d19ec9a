"""The captions of the chapters' figures, of forks, and of textbook protocols are the ones in testdata."""

import pytest

from tests.captions.record import RECORDS, TESTDATA


@pytest.mark.ci
@pytest.mark.parametrize("name", RECORDS)
def test_captions_are_as_recorded(name):
    assert RECORDS[name]() == (TESTDATA / f"{name}.txt").read_text(encoding="utf-8"), (
        f"tests/captions/testdata/{name}.txt is outdated; if you changed a figure or its wording on purpose, run "
        "`python -m tests.captions.record` and read the diff"
    )
