"""Keep a student's setup code from installing packages on the teacher's machine. This is no sandbox."""

import os
import re
import subprocess
import sys
from typing import Any

INSTALLER = re.compile(r"\b(pip[\d.]*|uv|conda|mamba|micromamba|apt|apt-get|brew)\b.*\b(install|uninstall|add)\b")


def disable_installers() -> None:
    """Make Python code that starts an installer do nothing, as a shell line does."""
    os.environ.update(PIP_DRY_RUN="1", PIP_NO_INDEX="1")  # for pip, if it is imported instead of started
    run_in_shell = os.system

    class Popen(subprocess.Popen):
        def __init__(self, args: Any, *arguments: Any, **options: Any) -> None:
            if INSTALLER.search(str(args)):
                args = [sys.executable, "-c", ""]
                options.update(shell=False, executable=None)
            super().__init__(args, *arguments, **options)

    subprocess.Popen = Popen
    os.system = lambda command: 0 if INSTALLER.search(str(command)) else run_in_shell(command)
