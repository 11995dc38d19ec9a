"""Build a book of one notebook, with only some of the extensions."""

import io

from sphinx.application import Sphinx
from sphinx.util.docutils import docutils_namespace

PIXEL = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=="  # a PNG


def build_page(folder, *extensions, **settings):
    """Build ``index.ipynb`` in a folder, and return its HTML and the build's warnings."""
    settings |= {
        "extensions": ["myst_nb", *extensions],
        "exclude_patterns": ["_build", ".*"],
        "nb_execution_mode": "off",
        "nb_mime_priority_overrides": [["html", "text/html", 5]],
    }
    (folder / "conf.py").write_text("".join(f"{name} = {value!r}\n" for name, value in settings.items()))
    output = folder / "_build"
    warnings = io.StringIO()
    with docutils_namespace():
        Sphinx(folder, folder, output / "html", output / "doctrees", "html", status=None, warning=warnings).build()
    return (output / "html" / "index.html").read_text(encoding="utf-8"), warnings.getvalue()
