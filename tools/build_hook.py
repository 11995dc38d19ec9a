"""Hatch build hook that bundles the JavaScript."""

import runpy
import subprocess
import sys
from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class AssetsHook(BuildHookInterface):
    """Build the generated files for a wheel or an editable install."""

    def dependencies(self) -> list[str]:
        """Ask the installer for Node.js, if the machine has none."""
        node = runpy.run_path(str(Path(self.root, "tools", "node.py")))
        return node["list_requirements"]()

    def initialize(self, version, build_data):
        if status := subprocess.run([sys.executable, "-m", "tools.build_scripts"], cwd=self.root).returncode:
            sys.exit(status)  # The module has printed the reason.
