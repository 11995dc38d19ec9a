"""Turn the plain links in the pages into citations, glossary references and repository links.

Pages are also read in JupyterLab and on GitHub, so they use Markdown that needs no extension:

- ``[[Lamport, 2001](URL)]`` and ``[Lamport (2001)](URL)`` cite the entry of ``references.bib`` that has this URL.
- ``[text](glossary.md#split-vote)`` refers to the term under that heading of the glossary.
- ``[text](04_paxos.ipynb#Why-Paxos-is-safe)`` spells the heading as JupyterLab does.
- ``[text](04_paxos.ipynb#edit=oldest-vote)`` opens a listing's editor at the suggested edit with that name.
- ``[text](../docs/teaching.md)`` leads out of ``book/``, to the repository; see ``tools/repository.py``.

This extension rewrites them to MyST as Sphinx reads each page.
"""

import json
import re
from functools import cache
from pathlib import Path

import pybtex.plugin
from pybtex.database import parse_file
from sphinx.util import logging

from tools.repository import link_to_repository

BOOK = Path(__file__).resolve().parent.parent
GLOSSARY = BOOK / "glossary.md"

CITATION = r"\[[^][]+, (?:\d{4}|n\.d\.)\]\((https?://[^)]+)\)"
PARENTHETICAL_CITATION = re.compile(rf"\[{CITATION}(?:; {CITATION})*\]")
TEXTUAL_CITATION = re.compile(r"\[[^][]+ \(\d{4}\)\]\((https?://[^)]+)\)")
GLOSSARY_LINK = re.compile(r"\[([^][]+)\]\([./]*glossary\.md#([^)]+)\)")
GLOSSARY_ENTRY = re.compile(r"((?:^### .+\n)+)\n(.+\n)", re.MULTILINE)
EDIT_LINK = re.compile(r"\[([^][]+)\]\(([\w./]+)\.ipynb(#edit=[\w-]+)\)")
FRAGMENT = re.compile(r"(\]\([^():#]*#)([^)]+)")
BIBLIOGRAPHY_LINK = "The entries are in [references.bib](references.bib)."

logger = logging.getLogger(__name__)


def read_citation_keys():
    """Return the key of each bibliography entry, by the URL that pages link to."""
    entries = parse_file(BOOK / "references.bib").entries
    keys = {}
    for key, entry in entries.items():
        if "url" in entry.fields or "doi" in entry.fields:  # Any other entry can be cited only in MyST.
            keys[entry.fields.get("url") or f"https://doi.org/{entry.fields['doi']}"] = key
    return keys


def read_terms():
    """Return each glossary term, by its heading's fragment in JupyterLab."""
    if not GLOSSARY.exists():
        logger.warning(f"book/_extensions/book_links.py names book/{GLOSSARY.name}, which is missing; restore it")
        return {}
    terms = re.findall(r"^### (.+)", GLOSSARY.read_text(encoding="utf-8"), re.MULTILINE)
    return {term.replace(" ", "-"): term for term in terms}


def convert_links(text, keys, terms, docname=None):
    """Return `text` with its citations and its links within the book in MyST syntax."""

    def cite(role, urls, link):
        if unknown := [url for url in urls if url not in keys]:
            logger.error(
                f"a citation must link to the URL or DOI of an entry in references.bib, got {unknown}; "
                "it stays an ordinary link until you add one",
                location=docname,
            )
            return link
        return f"{{cite:{role}}}`{','.join(keys[url] for url in urls)}`"

    text = PARENTHETICAL_CITATION.sub(lambda match: cite("p", re.findall(CITATION, match[0]), match[0]), text)
    text = TEXTUAL_CITATION.sub(lambda match: cite("t", [match[1]], match[0]), text)
    text = GLOSSARY_LINK.sub(lambda m: f"{{term}}`{m[1]} <{terms[m[2]]}>`" if m[2] in terms else m[0], text)
    text = EDIT_LINK.sub(r'<a href="\2.html\3">\1</a>', text)
    text = FRAGMENT.sub(lambda match: match[1] + re.sub(r"[^\w-]", "", match[2].lower()), text)
    return text.replace(BIBLIOGRAPHY_LINK, "```{bibliography}\n```")


def convert_glossary(text):
    """Replace each run of third-level headings and their definitions with a glossary directive."""
    matches = list(GLOSSARY_ENTRY.finditer(text))
    entries = "\n".join(f"{match[1].replace('### ', '')}  {match[2]}" for match in matches)
    return f"{text[: matches[0].start()]}```{{glossary}}\n{entries}```\n{text[matches[-1].end() :]}"


def convert_page(app, docname, source):
    keys, terms = app.config.book_links
    path = Path(app.env.doc2path(docname))

    def convert(markdown):
        return convert_links(link_to_repository(markdown, path), keys, terms, docname)

    if path.suffix == ".ipynb":
        notebook = json.loads(source[0])
        for cell in notebook["cells"]:
            if cell["cell_type"] == "markdown":
                cell["source"] = convert("".join(cell["source"]))
        source[0] = json.dumps(notebook)
    else:
        text = convert(source[0])
        source[0] = convert_glossary(text) if docname == "book/glossary" else text


def setup(app):
    pybtex.plugin.entry_points = cache(pybtex.plugin.entry_points)  # Each citation would scan all installed packages.
    app.add_config_value("book_links", (read_citation_keys(), read_terms()), "env")
    app.connect("source-read", convert_page)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
