"""The marker that decides which cases of a sweep `make test` runs."""

import re
import subprocess
import sys

import pytest

SWEEP = """
import pytest

@pytest.mark.sample({})
@pytest.mark.parametrize("name", ["one", "two", "three", "four", "five"])
def test_example(name):
    pass
"""


@pytest.fixture
def collect(tmp_path, pytestconfig):
    def collect(arguments, *options):
        (tmp_path / "test_example.py").write_text(SWEEP.format(arguments))
        environment = {"PYTHONPATH": pytestconfig.rootpath, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        command = [sys.executable, "-m", "pytest", "-p", "tests.sampling", "--collect-only", "--quiet", *options]
        return subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True).stdout

    return collect


@pytest.mark.parametrize(
    ("arguments", "options", "expected"),
    [
        ("every=2", ["-m", "not slow"], ["one", "three", "five"]),
        ("'two', 'f'", ["-m", "not slow"], ["two", "four", "five"]),
        ("'two'", [], ["one", "two", "three", "four", "five"]),
    ],
)
def test_cases_outside_the_sample_are_slow(arguments, options, expected, collect):
    assert re.findall(r"::test_example\[(\w+)\]", collect(arguments, *options)) == expected


def test_name_that_matches_no_case_is_an_error(collect):
    assert "each name must occur in the ID of a case" in collect("'two', 'six'")
