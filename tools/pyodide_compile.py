"""Compile the modules that the page's worker imports. This script runs in Pyodide; see ``pyodide_archives.py``.

Without bytecode, Python compiles hundreds of modules at every start, which takes most of its time. Bytecode is larger
than source, so any module that the worker doesn't import at the start stays as source.
"""

import importlib
import importlib.util
import marshal
import re
import sys
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

ARCHIVES = Path("/archives")
UNCHECKED_HASH = (1).to_bytes(4, "little")  # Python never compares the bytecode with its source; see PEP 552.
HEADER = importlib.util.MAGIC_NUMBER + UNCHECKED_HASH + bytes(8)

# The modules that are left out. They take 0.7 MB, and most need a network or processes, which the worker lacks.
LEFT_OUT = re.compile(
    r"(ctypes|email|ftplib|http|imaplib|mailbox|multiprocessing|poplib|smtplib|tarfile|wsgiref|xml|xmlrpc)\b"
    r"|encodings\.(cp(?!437$|1252$)|iso|koi|mac)\w*"  # zipfile needs cp437
)
STUB = 'raise ModuleNotFoundError(f"{__name__} isn\'t available on this page. To import it, use a notebook.")\n'


def to_module_name(path):
    """Return the name of the module in an archive's file, such as ``json`` for ``json/__init__.py``."""
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def to_bytecode(source, path, optimize):
    code = compile(source, path, "exec", dont_inherit=True, optimize=optimize)
    return HEADER + marshal.dumps(code)


def add_file(archive, path, content):
    archive.writestr(ZipInfo(path), content, ZIP_DEFLATED, compresslevel=9)  # ZipInfo has a fixed date.


def import_worker(wheel):
    """Import the worker's module from the wheel, as a page does, and return the files of all the imported modules."""
    with ZipFile(wheel) as archive:
        archive.extractall()
    importlib.invalidate_caches()
    importlib.import_module("consensus_book.worker")
    return {getattr(module, "__file__", None) for module in sys.modules.values()}


def compile_wheel(wheel, imported):
    """Add bytecode to the wheel. The source stays, because figures show it."""
    with ZipFile(wheel, "a") as archive:
        for path in archive.namelist():
            file = str(Path(path).absolute())
            if file in imported:
                add_file(archive, importlib.util.cache_from_source(path), to_bytecode(archive.read(path), file, 0))


def write_standard_library(target, imported):
    """Write a copy of Pyodide's standard library, in which bytecode replaces the source of the imported modules."""
    library = next(path for path in sys.path if path.endswith(".zip"))
    with ZipFile(library) as original, ZipFile(target, "w") as archive:
        for path in original.namelist():
            file = f"{library}/{path}"
            module = to_module_name(path)
            if file in imported:
                optimize = 0 if "pyodide" in path else 2  # 2 removes docstrings, but Pyodide reads its own.
                add_file(archive, f"{path}c", to_bytecode(original.read(path), file, optimize))
            elif LEFT_OUT.fullmatch(module):
                add_file(archive, path, STUB)
            elif not LEFT_OUT.match(module):  # The stub of a package also stands for its contents.
                add_file(archive, path, original.read(path))


def main():
    (wheel,) = ARCHIVES.glob("*.whl")
    imported = import_worker(wheel)
    compile_wheel(wheel, imported)
    write_standard_library(ARCHIVES / "python_stdlib.zip", imported)


if __name__ == "__main__":
    main()
