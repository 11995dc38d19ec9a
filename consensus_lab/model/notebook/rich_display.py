"""Let a notebook display a run, a system or a result as a widget, without the model importing the widgets.

Jupyter displays the last value of a cell by calling its ``_repr_mimebundle_``. The widgets that can answer depend on
the model, and on anywidget, so the model can't import them. It calls a *renderer* instead, which
``consensus_lab/__init__.py`` installs with `set_renderer`, and which loads the widgets when it is first called.
"""

from collections.abc import Callable

_renderer: Callable[[object], object] | None = None


def set_renderer(renderer: Callable[[object], object]) -> None:
    """Install the function that returns an object's MIME bundle, or None to fall back to text."""
    global _renderer
    _renderer = renderer


class RichDisplayMixin:
    """Mixin for objects that a notebook displays with the installed renderer."""

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> object:
        return _renderer(self) if _renderer else None
