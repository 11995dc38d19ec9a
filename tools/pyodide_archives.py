"""Write the two archives that a page's Python loads: a wheel of both packages, and the standard library.

Both have bytecode, which only Pyodide's own version of Python can write, so ``pyodide_compile.py`` runs in Pyodide.
That takes some seconds, and the result is kept in ``_build/cache``.
"""

import hashlib
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

from tools import node
from tools.cache import ROOT, WEB, run_if_changed
from tools.pyodide_wheel import write_wheel

CACHE = ROOT / "_build" / "cache" / "bytecode"
LAUNCHER = WEB / "scripts" / "pyodide_compile.mjs"
COMPILER_FILES = LAUNCHER, ROOT / "tools" / "pyodide_compile.py", WEB / "package-lock.json"


def compile_archives(wheel):
    """Fill the cache with a compiled copy of the wheel, and the standard library."""
    shutil.rmtree(CACHE, ignore_errors=True)
    CACHE.mkdir(parents=True)
    shutil.copy(wheel, CACHE / "consensus_lab.whl")
    result = node.run("node", LAUNCHER, CACHE, cwd=ROOT, capture_output=True, text=True)
    if result.returncode:
        raise RuntimeError(f"{result.stderr[-2000:]}\nCould not compile the packages in Pyodide. Fix the error above.")


def write_archives(folder):
    """Write the archives to a folder, and return their names under the keys "wheel" and "stdlib".

    Both names have a digest of both files. So a browser never uses a stale copy, and if the server still has a page's
    wheel, it has that page's standard library too.
    """
    with TemporaryDirectory() as temporary:
        name = write_wheel(Path(temporary), bundles=False)  # It includes a digest of the sources.
        run_if_changed(lambda: compile_archives(Path(temporary, name)), [name, *COMPILER_FILES], CACHE / "stamp")
    wheel = (CACHE / "consensus_lab.whl").read_bytes()
    stdlib = (CACHE / "python_stdlib.zip").read_bytes()
    digest = hashlib.sha256(wheel + stdlib).hexdigest()[:12]
    names = {"wheel": f"consensus_lab-{digest}.whl", "stdlib": f"python_stdlib-{digest}.zip"}
    (folder / names["wheel"]).write_bytes(wheel)
    (folder / names["stdlib"]).write_bytes(stdlib)
    return names
