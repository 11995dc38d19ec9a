"""Hatch build hook that bundles the JavaScript and compiles the search engine."""

import subprocess
import sys

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class AssetsHook(BuildHookInterface):
    """Build the generated files for a wheel or an editable install."""

    def initialize(self, version, build_data):
        for module in "tools.build_scripts", "tools.build_engine":
            if status := subprocess.run([sys.executable, "-m", module], cwd=self.root).returncode:
                sys.exit(status)  # The module has printed the reason.
