"""The ``consensus-lab`` command and the pytest plugin.

The command checks and simulates protocols; see ``consensus-lab --help``.
Arguments are parsed in `main`. This package has no public Python API.
"""

__all__: list[str] = []
