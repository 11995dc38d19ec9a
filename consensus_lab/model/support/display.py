"""A hook for Jupyter's rich display, so that the model does not depend on the widgets."""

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
