"""An IPython extension that displays standard ipywidgets as ordinary outputs, which a page can show without a kernel.

``tools/kernels.py`` loads it into the kernel that stores the book's outputs, which is also the one that nbval uses. A
container displays its children in turn, and an ``Output`` whatever it has captured. Sliders, buttons and other controls
are replaced by one line, which says that they need a kernel.

An ``Output`` normally relies on the browser to collect what is printed inside it. There is no browser here, so this
extension makes it collect that in the kernel.
"""

import io
from collections.abc import Iterator
from contextlib import ExitStack, redirect_stdout
from html import escape
from typing import Any
from unittest.mock import patch

import ipywidgets
from IPython.core.displaypub import DisplayPublisher
from IPython.core.interactiveshell import InteractiveShell
from IPython.display import HTML, Image, display

CONTROLS_KEY = "has_controls"  # in the metadata of the line that replaces them
CONTENT_TYPES = ipywidgets.HTML, ipywidgets.HTMLMath, ipywidgets.Image, ipywidgets.Label, ipywidgets.Output

_captures: list[ExitStack] = []  # one for each ``with output:`` that is under way
_displayed: set[str] = set()  # the model ID of each Output that is already on the page


class _OutputPublisher(DisplayPublisher):
    """Sends displayed objects to an ``Output``."""

    def __init__(self, output: ipywidgets.Output) -> None:
        super().__init__()
        self._output = output

    def publish(self, data: Any, metadata: Any = None, *_args: Any, **_options: Any) -> None:
        self._output.outputs += ({"output_type": "display_data", "data": data, "metadata": metadata or {}},)

    def clear_output(self, wait: bool = False) -> None:
        self._output.outputs = ()


class _OutputStream(io.TextIOBase):
    """Sends printed text to an ``Output``."""

    def __init__(self, output: ipywidgets.Output) -> None:
        self._output = output

    def write(self, text: str) -> int:
        self._output.append_stdout(text)
        return len(text)


def _start_capture(output: ipywidgets.Output) -> None:
    capture = ExitStack()
    _captures.append(capture)
    if output.model_id in _displayed:  # It is too late to add to it, so let the cell show what comes.
        return
    capture.enter_context(patch.object(InteractiveShell.instance(), "display_pub", _OutputPublisher(output)))
    capture.enter_context(redirect_stdout(_OutputStream(output)))  # pyright: ignore[reportArgumentType]


def _end_capture(_output: ipywidgets.Output, *_exception: object) -> None:
    _captures.pop().close()


def _has_own_page(widget: ipywidgets.Widget) -> bool:
    """Return whether a widget stores itself, as the library's and the book's do."""
    modules = [cls.__module__ for cls in type(widget).__mro__]
    return any(module.startswith("consensus_lab.") for module in modules)


def _iter_parts(widget: ipywidgets.Widget) -> Iterator[ipywidgets.Widget]:
    if isinstance(widget, ipywidgets.Box) and not _has_own_page(widget):
        for child in widget.children:
            yield from _iter_parts(child)
    else:
        yield widget


def _display_widget(widget: ipywidgets.Widget) -> None:
    if _has_own_page(widget):
        raise NotImplementedError  # This tells IPython to display it in the usual way.
    parts = list(_iter_parts(widget))
    controls = [part for part in parts if not isinstance(part, CONTENT_TYPES) and not _has_own_page(part)]
    if controls:
        _display_controls(controls)
    for part in parts:
        if part not in controls:
            _display_content(part)


def _display_controls(controls: list[Any]) -> None:
    settings = []
    for control in controls:
        if getattr(control, "description", "") and hasattr(control, "value"):
            settings.append(f"{control.description.rstrip(':')} = {getattr(control, 'label', None) or control.value}")
    text = "This cell has controls, which need a kernel. To use them, open the page as a notebook."
    if settings:
        text += f" Here, {', '.join(settings)}."
    data = {"text/plain": text, "text/html": f'<p class="cl-needs-kernel">{escape(text)}</p>'}
    display(data, raw=True, metadata={CONTROLS_KEY: True})


def _display_content(widget: Any) -> None:
    if isinstance(widget, ipywidgets.Output):
        _displayed.add(widget.model_id)
        for output in widget.outputs:
            if output["output_type"] == "stream":
                print(output["text"], end="", flush=True)
            else:
                display(output["data"], raw=True, metadata=output["metadata"])
    elif isinstance(widget, ipywidgets.Image):
        display(Image(bytes(widget.value), format=widget.format))
    elif isinstance(widget, ipywidgets.Label):
        print(widget.value, flush=True)
    elif isinstance(widget, (ipywidgets.HTML, ipywidgets.HTMLMath)):
        display(HTML(widget.value))
    else:
        display(widget)


def load_ipython_extension(shell: Any) -> None:
    """Install the extension. IPython calls this."""
    ipywidgets.Output.__enter__ = _start_capture  # pyright: ignore[reportAttributeAccessIssue]
    ipywidgets.Output.__exit__ = _end_capture  # pyright: ignore[reportAttributeAccessIssue]
    shell.display_formatter.ipython_display_formatter.for_type(ipywidgets.Widget, _display_widget)
