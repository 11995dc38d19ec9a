"""Hatch build hook that bundles the JavaScript."""

import subprocess
import sys

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class AssetsHook(BuildHookInterface):
    """Build the generated files for a wheel or an editable install."""

    def initialize(self, version, build_data):
        if status := subprocess.run([sys.executable, "-m", "tools.build_scripts"], cwd=self.root).returncode:
            sys.exit(status)  # The module has printed the reason.
