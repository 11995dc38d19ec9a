"""Make the chapters' protocol listings editable.

Each listing gets an element for its buttons. The editor's payload, which holds the recorded result of each suggested
edit, is a module of its own that the page loads on demand.
"""

import json
import re
from pathlib import Path

import nbformat
from docutils import nodes
from sphinx.errors import ExtensionError

import consensus_book.handlers  # noqa: F401  registers the "check" request
from consensus_book.listings import LISTINGS
from consensus_lab.widgets.base import render_payload_script
from consensus_lab.widgets.dispatch import handle_request

BOOK = Path(__file__).resolve().parent.parent


def read_code(listing):
    """Return the source of the cell that defines a listing's class."""
    cells = nbformat.read(BOOK / f"{listing.chapter}.ipynb", as_version=4).cells
    definition = re.compile(rf"^class {listing.name}\(", re.MULTILINE)
    sources = [cell.source for cell in cells if cell.cell_type == "code" and definition.search(cell.source)]
    if len(sources) != 1:
        raise ExtensionError(f"one cell of {listing.chapter}.ipynb must define {listing.name}, got {len(sources)}")
    return sources[0]


def build_payload(listing):
    """Return the editor's payload, after checking each suggested edit as the page would."""
    original = read_code(listing)
    templates = [{"name": "", "title": f"{listing.title}, as in the chapter", "code": original}]
    for suggestion in listing.suggestions:
        code, question = suggestion.apply(original), suggestion.question
        reply = handle_request({"type": "check", "exercise": listing.name, "code": code, "original": original})
        if "check" not in reply:
            raise ExtensionError(f"{question!r} could not be checked: {reply['error']}")
        templates.append({"name": question, "title": question, "code": code, "result": reply["check"]})
    about = {"name": listing.name, "title": listing.title, "task": "", "scope": listing.scope}
    return about | {
        "bounds": [item.about for item in listing.requirements],
        "original": original,
        "templates": templates,
    }


def add_modules(app):
    for name, listing in LISTINGS.items():
        payload = json.dumps(build_payload(listing), ensure_ascii=False, separators=(",", ":"))
        app.config.widget_sources[f"listing_{name}"] = f"export default {payload};"


def list_listings(docname):
    return [listing for listing in LISTINGS.values() if docname == f"book/{listing.chapter}"]


def add_buttons(app, doctree):
    for listing in list_listings(app.env.docname):
        code = read_code(listing)
        [block] = [block for block in doctree.findall(nodes.literal_block) if block.astext() == code]
        questions = [suggestion.question for suggestion in listing.suggestions]
        payload = render_payload_script({"name": listing.name, "title": listing.title, "questions": questions})
        html = f'<div class="cl-listing" data-widget="listing" data-needs="stage figure exercise">{payload}</div>'
        block.parent.parent.append(nodes.raw("", html, format="html"))  # after the cell's input


def name_listings(app, pagename, templatename, context, doctree):
    """Tell the figures which classes can be edited. The first one is drawn before the listings are parsed."""
    if names := " ".join(listing.name for listing in list_listings(pagename)):
        context["metatags"] = f'<meta name="listings" content="{names}">\n{context.get("metatags", "")}'


def setup(app):
    app.connect("builder-inited", add_modules, priority=400)  # before book_widgets writes them
    app.connect("doctree-read", add_buttons)
    app.connect("html-page-context", name_listings)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
