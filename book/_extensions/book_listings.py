"""Make the chapters' protocol listings editable.

Each listing gets an element for its buttons. The editor's payload, which holds the result of each suggested edit, is
a bundle of its own that the page loads on demand. ``make notebooks`` records those results, and a test checks them.
"""

import hashlib
import json
import re
from pathlib import Path

from docutils import nodes
from sphinx.util import logging

from consensus_book.catalog import LISTINGS
from consensus_lab.widgets.base import render_payload_script
from consensus_lab.widgets.compression import pack, unpack

BOOK = Path(__file__).resolve().parent.parent
RECORDED = BOOK / "recorded" / "suggestions"

logger = logging.getLogger(__name__)


def read_code(listing):
    """Return the source of the cell that defines a listing's class, raising ValueError unless there is just one."""
    path = BOOK / f"{listing.chapter}.ipynb"
    if not path.exists():
        raise ValueError(f'its chapter must exist, got book/{path.name}; update chapter="{listing.chapter}"')
    cells = json.loads(path.read_bytes())["cells"]
    definition = re.compile(rf"^class {listing.name}\(", re.MULTILINE)
    sources = list(filter(definition.search, ("".join(c["source"]) for c in cells if c["cell_type"] == "code")))
    if len(sources) != 1:
        raise ValueError(
            f"one cell of book/{path.name} must define {listing.name}, got {len(sources)}; restore that class, "
            "since readers' drafts are stored under its name"
        )
    return sources[0]


def compute_key(original, code):
    """Return the key of an edit's result, so that a result is never shown for code that didn't produce it."""
    return hashlib.sha256(json.dumps([original, code]).encode()).hexdigest()[:12]


def check_suggestions(listing):
    """Check each suggested edit as the page would, and return the results by key."""
    from consensus_book.worker import handle_request_json  # slow to import, and not needed to build the book

    original, results = read_code(listing), {}
    for suggestion in listing.suggestions:
        code = suggestion.apply(original)
        request = {"type": "check", "exercise": listing.name, "code": code, "original": original}
        reply = json.loads(handle_request_json(json.dumps(request)))
        if "check" not in reply:
            raise ValueError(f"{suggestion.question!r} could not be checked: {reply['error']}")
        results[compute_key(original, code)] = {"question": suggestion.question, "result": reply["check"]}
    return results


def write_results(listing, results):
    """Store what `check_suggestions` returns. The verdicts stay readable in a diff, and the runs are compressed."""
    packed = {
        key: entry | {"result": entry["result"] | {"stage": pack(entry["result"].get("stage"))}}
        for key, entry in results.items()
    }
    text = json.dumps(packed, ensure_ascii=False, indent=1)
    (RECORDED / f"{listing.name}.json").write_text(f"{text}\n", encoding="utf-8")


def read_results(listing):
    """Return the results that `write_results` stored, if any."""
    path = RECORDED / f"{listing.name}.json"
    results = json.loads(path.read_bytes()) if path.exists() else {}
    for entry in results.values():
        entry["result"]["stage"] = unpack(entry["result"]["stage"])
    return results


def build_payload(listing):
    """Return the editor's payload. A suggestion whose result isn't recorded waits for the reader to press Check."""
    original, results = read_code(listing), read_results(listing)
    templates = [{"name": "", "title": f"{listing.title}, as in the chapter", "code": original}]
    for suggestion in listing.suggestions:
        code = suggestion.apply(original)
        templates.append({"name": suggestion.name, "title": suggestion.question, "code": code})
        if recorded := results.get(compute_key(original, code)):
            templates[-1]["result"] = recorded["result"]
    about = {"name": listing.name, "title": listing.title, "task": "", "scope": listing.scope}
    return about | {
        "bounds": [item.about for item in listing.requirements],
        "original": original,
        "context": listing.context,
        "templates": templates,
    }


def find_definition(listing, suggestion=None):
    """Return the file and the line that name a listing or one of its suggested edits, as ``path:line``."""
    for path in sorted((BOOK / "src").rglob("*.py")):
        text = path.read_text(encoding="utf-8")
        position = text.find(f'name="{listing.name}"')
        if position >= 0:
            if suggestion:
                position = max(position, text.find(f'"{suggestion.name}"', position))
            line = text.count("\n", 0, position) + 1
            return f"{path.relative_to(BOOK.parent)}:{line}"
    return "book/src/consensus_book/catalog.py:1"


def find_mismatches(listing):
    """Yield the location and a description of each thing in a listing's definition that its chapter no longer has."""
    try:
        original = read_code(listing)
    except ValueError as error:
        yield find_definition(listing), str(error)
        return
    for suggestion in listing.suggestions:
        try:
            suggestion.apply(original)
        except ValueError as error:
            yield find_definition(listing, suggestion), str(error)


def add_bundles(app):
    """Add the bundle of each listing that still matches its chapter, and warn about the others."""
    for name, listing in LISTINGS.items():
        mismatches = list(find_mismatches(listing))
        for location, problem in mismatches:
            logger.warning(f"the listing {name} gets no Edit button: {problem}", location=location)
        if mismatches:
            continue
        payload = json.dumps(build_payload(listing), ensure_ascii=False, separators=(",", ":"))
        app.config.widget_sources[f"listing_{name}"] = f'consensusLab.listing_{name} = {{"payload": {payload}}};\n'


def list_listings(app, docname):
    bundled = [listing for name, listing in LISTINGS.items() if f"listing_{name}" in app.config.widget_sources]
    return [listing for listing in bundled if docname == f"book/{listing.chapter}"]


def add_buttons(app, doctree, docname):
    for listing in list_listings(app, docname):
        code = read_code(listing)
        [block] = [block for block in doctree.findall(nodes.literal_block) if block.astext() == code]
        entries = [{"id": edit.name, "question": edit.question} for edit in listing.suggestions]
        payload = render_payload_script({"name": listing.name, "title": listing.title, "entries": entries})
        anchors = "".join(f'<span id="edit={entry["id"]}"></span>' for entry in entries)
        html = f'{anchors}<div class="cl-listing" data-widget="listing">{payload}</div>'
        block.parent.parent.append(nodes.raw("", html, format="html"))  # after the cell's input


def name_listings(app, pagename, templatename, context, doctree):
    """Tell the figures which classes can be edited. The first one is drawn before the listings are parsed."""
    if names := " ".join(listing.name for listing in list_listings(app, pagename)):
        context["metatags"] = f'<meta name="listings" content="{names}">\n{context.get("metatags", "")}'


def setup(app):
    app.connect("builder-inited", add_bundles, priority=400)  # before book_widgets writes them
    app.connect("doctree-resolved", add_buttons)  # not "doctree-read", whose result is cached
    app.connect("html-page-context", name_listings)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
