"""Load the protocol or system named on the command line, along with its properties."""

import importlib
import importlib.util
import sys
from pathlib import Path
from types import ModuleType
from typing import Any, NamedTuple

from consensus_lab.model.errors import ProtocolError, format_error
from consensus_lab.model.node import Node
from consensus_lab.model.properties import CONSENSUS, Assertion, Property, require_properties, uses_assert
from consensus_lab.model.support.user_code import find_error_line, find_protocols
from consensus_lab.model.system import System


class Target(NamedTuple):
    """The protocol or system to check, and its properties."""

    subject: type[Node] | list[type[Node]] | tuple[type[Node], ...] | System
    properties: tuple[Property, ...]


def load_target(target: str) -> Target:
    """Load ``FILE.py:NAME``, ``MODULE:NAME`` or ``FILE.py``, raising ProtocolError on failure.

    Without a name, the subject is the variable ``system``, or else the last `System`, or else the last protocol. The
    properties are the list called ``properties``, or else the consensus properties and every top-level `Property`.

    Examples
    --------
    >>> load_target("consensus_lab.protocols:MajorityVote").subject
    <class 'consensus_lab.protocols.voting.majority.MajorityVote'>
    """
    source, colon, name = target.rpartition(":")
    if not colon or name.endswith(".py"):
        source, name = target, ""
    module = import_file(source) if source.endswith(".py") else _import_module(source)
    protocols = find_protocols(vars(module))
    systems = [value for value in vars(module).values() if isinstance(value, System)]
    default = next(reversed([*protocols, *systems]), None)
    value = getattr(module, name, None) if name else module.system if vars(module).get("system") in systems else default
    if isinstance(value, (System, list, tuple)) or isinstance(value, type) and issubclass(value, Node):
        return Target(value, _find_properties(module, value))
    available = ", ".join(cls.__name__ for cls in protocols) or "none. Add one: class MyProtocol(Node): ..."
    problem = f"{name} is not a protocol or a system" if name else "no protocol found"
    raise ProtocolError(f"{source}: {problem}; protocols defined here: {available}")


def _find_properties(module: ModuleType, subject: Any) -> tuple[Property, ...]:
    """Return the module's ``properties``, or else its top-level properties along with the default ones."""
    declared = vars(module).get("properties")
    if declared is not None and not isinstance(declared, ModuleType):
        return require_properties([declared] if isinstance(declared, Property) else declared)
    found = {value.name: value for value in vars(module).values() if isinstance(value, Property)}
    classes = (
        subject.classes if isinstance(subject, System) else subject if isinstance(subject, (list, tuple)) else [subject]
    )
    defaults = {prop.name: prop for prop in CONSENSUS if any(getattr(cls, "decides", True) for cls in classes)}
    return tuple((defaults | found).values()) or ((Assertion(),) if uses_assert(classes) else ())


def import_file(path: str) -> ModuleType:
    """Import a Python file under a predictable module name, so that worker processes can unpickle its classes."""
    file = Path(path).resolve()
    if not file.is_file():
        raise ProtocolError(f"{path}: no such file")
    name = f"file_{file.stem}"
    spec = importlib.util.spec_from_file_location(name, file)
    assert spec is not None and spec.loader is not None, "a file that ends in .py has a loader"
    module = sys.modules[name] = importlib.util.module_from_spec(spec)
    sys.path.insert(0, str(file.parent))  # let it import sibling modules, as a script can
    try:
        spec.loader.exec_module(module)
    except (Exception, SystemExit) as error:
        raise ProtocolError(format_with_location(error, path)) from error
    return module


def format_with_location(error: BaseException, path: str) -> str:
    """Format an error on one line, prefixed with ``path:line`` if the line is known."""
    if isinstance(error, SyntaxError) and error.filename == str(Path(path).resolve()):
        return f"{path}:{error.lineno}: {error.msg}"
    file = Path(path).resolve()
    line = find_error_line(error, file.read_text(encoding="utf-8", errors="replace"), str(file))
    return f"{path}:{line}: {format_error(error)}" if line else format_error(error)


def _import_module(name: str) -> ModuleType:
    try:
        return importlib.import_module(name)
    except ImportError as error:
        raise ProtocolError(f"{name}: {error}; pass a .py file or an importable module") from error
    except (Exception, SystemExit) as error:
        raise ProtocolError(f"importing {name!r} raised {format_error(error)}") from error
