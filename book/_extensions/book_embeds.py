"""Make the pictures, frames and formulas that an author puts in a page work in the built book.

Jupyter keeps a pasted picture inside its notebook, where MyST doesn't look. Sphinx copies the pictures that Markdown
refers to, but not the files that HTML does, such as a saved figure in an ``<iframe>``. And it would load MathJax from
another site, which the policy forbids; see ``book_policy.py``.
"""

import json
import shutil
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

from sphinx.util import logging

NODE_MODULES = Path(__file__).resolve().parents[2] / "web" / "node_modules"
# MathJax loads its TeX packages and its rarer glyphs when a formula needs them. These keep their paths in `_static`.
MATHJAX_FILES = (
    "mathjax/LICENSE",
    "mathjax/tex-svg.js",
    "mathjax/a11y/assistive-mml.js",
    "mathjax/input/tex/extensions/*.js",
    "@mathjax/mathjax-newcm-font/svg/dynamic/*.js",
    "@mathjax/mathjax-mhchem-font-extension/svg.js",
)
TEX_PACKAGES = ["cases", "centernot", "colortbl", "empheq", "gensymb", "mathtools", "upgreek"]  # not loaded on demand
EMBEDDING_TAGS = ("audio", "iframe", "img", "source", "track", "video")

logger = logging.getLogger(__name__)


def inline_attachments(app, docname, source):
    """Replace each ``attachment:NAME`` in a notebook's Markdown with the picture itself."""
    if not str(app.env.doc2path(docname)).endswith(".ipynb"):
        return
    notebook = json.loads(source[0])
    for cell in notebook["cells"]:
        # The longest come first, since one name may start with another.
        for name in sorted(cell.get("attachments", ()), key=len, reverse=True):
            kind, data = next(iter(cell["attachments"][name].items()))
            address = f"data:{kind};base64,{''.join(data).strip()}"
            text = "".join(cell["source"])
            cell["source"] = text.replace(f"attachment:{name}", address).replace(f"attachment:{quote(name)}", address)
    source[0] = json.dumps(notebook)


class EmbeddedFiles(HTMLParser):
    """Collect the relative paths of the files that some HTML embeds."""

    def __init__(self, html):
        super().__init__()
        self.paths = []
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        if tag not in EMBEDDING_TAGS:
            return
        for name, value in attrs:
            address = urlsplit(value or "")
            is_relative = address.path and not (address.scheme or address.netloc or address.path.startswith("/"))
            if name in ("src", "poster") and is_relative:
                self.paths.append(unquote(address.path))


def find_embedded_files(app, pagename, templatename, context, doctree):
    """Note the files that a page embeds, apart from those that Sphinx puts in the site itself."""
    root = Path(app.srcdir).resolve()
    for path in EmbeddedFiles(context.get("body", "")).paths:
        source = (root / pagename).parent.joinpath(path).resolve()
        if not source.is_relative_to(root):
            logger.warning(
                f"an embedded file must be in the repository, got {path!r}; copy it there", location=pagename
            )
            continue
        target = source.relative_to(root)
        if target.parts[0] in ("_images", "_static"):
            continue
        is_page = target.suffix == ".html" and target.with_suffix("").as_posix() in app.env.found_docs
        if is_page and source.is_file():
            logger.warning(f"an embedded file must not have a page's name, got {path!r}; rename it", location=pagename)
        elif source.is_file():
            app.embedded_files[source] = target
        elif not is_page:
            logger.warning(f"an embedded file must exist, got {path!r}; put it beside the page", location=pagename)


def copy_files(app, exception):
    if exception or app.builder.format != "html":
        return
    files = dict(app.embedded_files)
    if app.env.get_domain("math").has_equations():
        for pattern in MATHJAX_FILES:
            files |= {path: "_static" / path.relative_to(NODE_MODULES) for path in NODE_MODULES.glob(pattern)}
    for source, target in files.items():
        destination = Path(app.outdir, target)
        destination.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(source, destination)


def configure_mathjax(app, config):
    config.mathjax_path = "mathjax/tex-svg.js"
    # The menu's commands would load more scripts, and speech needs a worker. Screen readers get MathML instead.
    settings = {"assistiveMml": True, "enrich": False, "speech": False, "braille": False}
    defaults = {
        "loader": {"paths": {"fonts": "[mathjax]/../@mathjax"}, "load": [f"[tex]/{name}" for name in TEX_PACKAGES]},
        "tex": {"packages": {"[+]": TEX_PACKAGES}},
        "options": {"enableMenu": False, "menuOptions": {"settings": settings}},
    }
    own = config.mathjax3_config or {}  # Sphinx 7 has no other name for this setting.
    config.mathjax3_config = own | {name: section | own.get(name, {}) for name, section in defaults.items()}


def setup(app):
    app.setup_extension("sphinx.ext.mathjax")
    app.embedded_files = {}  # The place in the site of each file, by its path.
    app.connect("config-inited", configure_mathjax)
    app.connect("source-read", inline_attachments)
    app.connect("html-page-context", find_embedded_files)
    app.connect("build-finished", copy_files, priority=990)  # after book_policy, which is only for the book's pages
    return {"parallel_read_safe": True, "parallel_write_safe": False}
