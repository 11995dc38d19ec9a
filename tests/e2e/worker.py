"""Connect the harness page to the book's Pyodide worker."""

import json
import re


def read_site_settings(book):
    """Return what a page knows about the site; see `Site` in ``hosts/page.ts``."""
    script = next((book / "_static").glob("widgets-*.js")).read_text(encoding="utf-8")
    return json.loads(re.search(r"consensusLab\.page\.start\((.*)\);", script)[1])


def connect_pyodide(page, site, book):
    """Define `window.request` on a new page. Its first call starts Pyodide."""
    settings = read_site_settings(book)
    urls = {name: f"{site}/_static/{path}" for name, path in settings["python"].items()}
    page.goto(f"{site}/book/glossary.html")
    page.add_script_tag(url=f"{site}/_static/{settings['scripts']['python']}")
    runtime = {"urls": urls, "files": settings["files"]}
    page.evaluate("runtime => { window.request = consensusLab.python.connect(runtime) }", runtime)
