"""Decide what a student's ``import`` finds: the standard library, their own files, and then the teacher's handouts."""

import sys
import sysconfig
from collections.abc import Collection, Sequence
from importlib import invalidate_caches
from importlib.machinery import PathFinder
from importlib.util import decode_source
from pathlib import Path

PACKAGES = ("__main__", "consensus_book", "consensus_lab")  # A teacher's file may lie beside these, in a clone.


def list_modules(folder: Path) -> dict[str, Path]:
    """Return the file of each module that has been imported from a folder on `sys.path`, by the module's name."""
    files = {}
    for name, module in list(sys.modules.items()):
        file = getattr(module, "__dict__", {}).get("__file__")
        if isinstance(file, str) and _is_from(folder, name, file):
            files[name] = Path(file)
    return files


def _is_from(folder: Path, module: str, file: str) -> bool:
    """Return whether it is through a folder on `sys.path` that a module's file is found."""
    top, _, _ = module.partition(".")
    if folder.name not in file or top in PACKAGES:  # Parsing every path is slow.
        return False
    return Path(file) == folder / f"{top}.py" or Path(file).is_relative_to(folder / top)


class HandoutFinder:
    """An import hook that refuses each module in the teacher's `folder` but the `shared` ones and the `starter`."""

    def __init__(self, folder: Path, shared: Collection[Path], starter: str) -> None:
        self._folder = folder
        self._shared = shared
        self._starter = starter

    def install(self) -> None:
        """Take effect, for the rest of this process."""
        sys.meta_path.insert(sys.meta_path.index(PathFinder), self)

    def find_spec(self, name: str, path: Sequence[str] | None = None, _target: object = None, /) -> None:
        """Raise ModuleNotFoundError if the teacher keeps a module private. Otherwise, leave it to the next finder."""
        spec = PathFinder.find_spec(name, path)
        file = spec.origin if spec else None
        if file and _is_from(self._folder, name, file) and not self._is_shared(Path(file)):
            fix = "Hand it in with the answer. A teacher's file stands in for it only if the starter imports that file"
            raise ModuleNotFoundError(f"No module named {name!r}. {fix}", name=name)

    def _is_shared(self, file: Path) -> bool:
        # An exercise has only its starter's text. Importing the starter from a package runs that package's file too.
        candidates = file.parent.glob("*.py") if file.name == "__init__.py" else [file]
        texts = (decode_source(each.read_bytes()) for each in candidates)
        return file in self._shared or (bool(self._starter) and self._starter in texts)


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
