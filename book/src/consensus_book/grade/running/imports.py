"""Decide what a student's ``import`` finds: the standard library, their own files, and then the teacher's."""

import sys
import sysconfig
from importlib import invalidate_caches
from pathlib import Path

PACKAGES = ("__main__", "consensus_book", "consensus_lab")  # A teacher's file may lie beside these, in a clone.


def list_modules(folder: Path) -> dict[str, Path]:
    """Return the file of each module that has been imported from a folder on `sys.path`, by the module's name."""
    files = {}
    for name, module in list(sys.modules.items()):
        file = getattr(module, "__dict__", {}).get("__file__")
        top, _, _ = name.partition(".")
        if not isinstance(file, str) or folder.name not in file or top in PACKAGES:  # Parsing every path is slow.
            continue
        if Path(file) == folder / f"{top}.py" or Path(file).is_relative_to(folder / top):
            files[name] = Path(file)
    return files


def prefer_own_files(folders: list[Path], handouts: Path | None) -> None:
    """Put a student's folders ahead of the teacher's, whose exercise has already been loaded from `handouts`."""
    paths = [str(folder) for folder in folders]
    if handouts:
        sys.path.remove(str(handouts))
        paths.append(str(handouts))
        _forget_replaced_modules(folders, handouts)
    # IPython too puts the working directory after the standard library, so that a file called code.py does no harm.
    packages = sysconfig.get_path("purelib")
    position = sys.path.index(packages) if packages in sys.path else len(sys.path)
    sys.path[position:position] = paths
    invalidate_caches()


def _forget_replaced_modules(folders: list[Path], handouts: Path) -> None:
    """Unload the teacher's modules of which the student has another version.

    An unchanged copy leaves the teacher's module loaded, since a property may recognize that module's classes.
    """
    modules = list_modules(handouts)
    replaced = set()
    for name, file in modules.items():
        top, _, _ = name.partition(".")
        for folder in folders:
            if _has_other_version(folder, top, file.relative_to(handouts), file):
                replaced.add(top)
    for name in modules:
        if name.partition(".")[0] in replaced:
            del sys.modules[name]


def _has_other_version(folder: Path, package: str, path: Path, original: Path) -> bool:
    if (folder / path).is_file():
        return (folder / path).read_bytes().splitlines() != original.read_bytes().splitlines()
    return (folder / f"{package}.py").is_file() or (folder / package / "__init__.py").is_file()
