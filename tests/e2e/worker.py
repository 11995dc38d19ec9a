"""Connect the harness page to the book's Pyodide worker."""


def connect_pyodide(page, site, book, use_snapshot=True):
    """Define `window.request` on a new page. Its first call starts Pyodide."""
    (wheel,), (snapshot,) = ((book / "_static").glob(f"consensus_lab-*.{suffix}") for suffix in ("whl", "memory"))
    urls = {
        "pyodide": f"{site}/_static/pyodide/",
        "wheel": f"{site}/_static/{wheel.name}",
        "memory": f"{site}/_static/{snapshot.name if use_snapshot else 'book.css'}",  # invalid data forces a cold start
    }
    page.goto(f"{site}/book/glossary.html")
    (client,) = (book / "_static").glob("module-python-*.js")
    page.add_script_tag(url=f"{site}/_static/{client.name}")
    page.evaluate("urls => { window.request = consensusLab.python.connect(urls) }", urls)
