"""Run pytest as a user of the package would."""

import os
import subprocess
import sys


def run_pytest(folder):
    """Run the tests in a folder without any plugins, and return the output."""
    environment = os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest"]
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True).stdout
