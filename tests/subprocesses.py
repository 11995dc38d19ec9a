"""Run pytest as a user of the package would."""

import os
import subprocess
import sys

from tools.cache import ROOT


def run_nbval(path):
    """Check a notebook with the project's settings, and return the completed process."""
    command = [sys.executable, "-m", "pytest", "--nbval", "-p", "conftest", path]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True)


def run_pytest(folder):
    """Run the tests in a folder without any plugins, and return the output."""
    environment = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "PYTEST_ADDOPTS": ""}
    command = [sys.executable, "-m", "pytest"]
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True).stdout
