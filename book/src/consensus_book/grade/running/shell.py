"""An IPython shell for grading, in which cells run as they do in Jupyter, but nothing is shown or started.

Shell lines do nothing, and neither do magics, apart from those that run Python or change what it sees. Every loop has
the editor's guard.
"""

import ast
import builtins
import os
import re
from importlib import invalidate_caches
from pathlib import Path
from typing import Any

from IPython.core.interactiveshell import InteractiveShell
from IPython.core.magic_arguments import parse_argstring
from IPython.utils.text import SList
from traitlets.config import Config

from consensus_book.grading.loop_guard import GUARD_GLOBALS, add_loop_guards

WRAPPERS = ("capture", "prun", "time", "timeit")  # the magics whose argument is Python code
MAGICS = (*WRAPPERS, "cd", "env", "file", "popd", "pushd", "reset", "run", "set_env", "writefile", "xdel")
LOADERS = ("load_ext", "reload_ext", "unload_ext")
EXTENSIONS = ("autoreload", "IPython.extensions.autoreload")  # those that change what Python sees
BLANK_LINES = re.compile(r"(?:[ \t]*\r?\n)*")


class LoopGuards(ast.NodeTransformer):
    """Gives a cell's loops the editor's guard."""

    def visit(self, node: ast.AST) -> ast.AST:
        return add_loop_guards(node) if isinstance(node, ast.Module) else node


class GradingShell(InteractiveShell):
    """A shell that runs Python and nothing else."""

    # The names of IPython's, by kind, as opposed to those that a cell defines. Starting the shell may run one of them.
    own_magics: dict[str, set[str]] = {"line": set(), "cell": set()}
    line_offset = 0  # the number of lines above the next cell, in a script

    def transform_cell(self, raw_cell: str) -> Any:
        """Put back the blank lines that IPython removes from the top, so that an error has the line that is shown."""
        blank = BLANK_LINES.match(raw_cell)
        count = self.line_offset + (blank[0].count("\n") if blank else 0)
        self.line_offset = 0
        return "\n" * count + super().transform_cell(raw_cell)

    def run_line_magic(self, magic_name: str, line: str, _stack_depth: int = 1) -> Any:
        if magic_name in LOADERS:
            line = line.partition("#")[0].strip()
        if self._is_allowed("line", magic_name) or (magic_name in LOADERS and line in EXTENSIONS):
            return super().run_line_magic(magic_name, line, _stack_depth + 1)
        return SList()

    def run_cell_magic(self, magic_name: str, line: str, cell: str) -> Any:
        if self._is_allowed("cell", magic_name):
            # A blank line takes the place of the magic's own.
            return super().run_cell_magic(magic_name, line, f"\n{cell}" if magic_name in WRAPPERS else cell)
        return SList()

    def _is_allowed(self, kind: str, name: str) -> bool:
        """Return whether to run a magic. An unknown one may belong to an extension that only the student has."""
        is_students = name in self.magics_manager.magics[kind] and name not in self.own_magics[kind]
        return name in MAGICS or is_students

    def system(self, cmd: str) -> None:
        pass

    system_piped = system_raw = system

    def getoutput(self, cmd: str, split: bool = True, depth: int = 0) -> SList:
        return SList()

    def init_virtualenv(self) -> None:
        """Use this Python's packages alone, as a kernel does, whichever environment is active."""

    def ask_exit(self) -> None:
        """Go on after ``exit()``, since the check may be in a later cell."""

    def showtraceback(self, *arguments: Any, **options: Any) -> None:
        """Skip the work of formatting a traceback that nobody would see."""


def _extend_writefile(shell: GradingShell, folder: Path) -> None:
    """Make ``%%writefile`` work without the shell lines and the pauses that came before it in Jupyter."""
    original: Any = shell.find_cell_magic("writefile")

    def writefile(line: str, cell: str) -> None:
        path = Path(parse_argstring(original, line).filename.strip("'\"")).expanduser().resolve()
        if path.is_relative_to(folder):
            path.parent.mkdir(parents=True, exist_ok=True)  # in place of !mkdir
        earlier = path.stat().st_mtime if path.is_file() else 0
        original(line, cell)
        # Python takes a module for unchanged if it has the same size, and was written in the same second.
        if path.stat().st_mtime < earlier + 1:
            os.utime(path, (earlier + 1, earlier + 1))
        invalidate_caches()

    shell.magics_manager.register_function(writefile, "cell")


def create_shell(folder: str) -> GradingShell:
    """Return this process's shell, which keeps its settings in `folder`, and not in the teacher's home."""
    config = Config()
    config.HistoryManager.enabled = False
    # Nothing is displayed, so no widget is drawn and no outcome is computed just to be shown.
    config.DisplayFormatter.active_types = []
    config.IPythonDisplayFormatter.enabled = False
    config.MimeBundleFormatter.enabled = False
    shell = GradingShell.instance(config=config, ipython_dir=folder)
    _extend_writefile(shell, Path(folder))
    shell.own_magics = {kind: set(names) for kind, names in shell.magics_manager.lsmagic().items()}
    shell.ast_transformers.append(LoopGuards())
    builtins.__dict__.update(GUARD_GLOBALS)  # There, they outlast %reset.
    return shell
