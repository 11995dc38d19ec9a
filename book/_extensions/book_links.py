"""Turn the plain links in the pages into citations, glossary references and repository links.

Pages are also read in JupyterLab and on GitHub, so they use Markdown that needs no extension:

- ``[[Lamport, 2001](URL)]`` and ``[Lamport (2001)](URL)`` cite the entry of ``references.bib`` that has this URL.
- ``[text](glossary.md#split-vote)`` refers to the term under that heading of the glossary.
- ``[text](04_paxos.ipynb#Why-Paxos-is-safe)`` spells the heading as JupyterLab does.
- ``[text](04_paxos.ipynb#edit=oldest-vote)`` opens a listing's editor at the suggested edit with that name.
- ``[text](../docs/teaching.md)`` leads out of ``book/``, to the repository; see ``tools/repository.py``.

This extension rewrites them to MyST as Sphinx reads each page, even in a code sample. A citation shows only the entry's
authors and year, so a link with any other words stays an ordinary link.
"""

import json
import re
from functools import cache
from itertools import groupby, pairwise
from pathlib import Path
from textwrap import indent
from typing import NamedTuple

import pybtex.plugin
from markdown_it import MarkdownIt
from pybtex.database import parse_file
from pybtex.richtext import Text
from sphinx.util import logging

from tools.repository import link_to_repository

BOOK = Path(__file__).resolve().parent.parent
GLOSSARY = BOOK / "glossary.md"

CITATION = r"\[([^][]+), (?:\d{4}|n\.d\.)\]\((https?://[^)]+)\)"
PARENTHETICAL_CITATION = re.compile(rf"\[{CITATION}(?:; {CITATION})*\]")
TEXTUAL_CITATION = re.compile(r"\[([^][]+) \(\d{4}\)\]\((https?://[^)]+)\)")
GLOSSARY_LINK = re.compile(r"\[([^][]+)\]\([./]*glossary\.md#([^)]+)\)")
EDIT_LINK = re.compile(r"\[([^][]+)\]\(([\w./]+)\.ipynb(#edit=[\w-]+)\)")
FRAGMENT = re.compile(r"(\]\([^():#\s]*#)([^)\s]+)")
CODE_OR_MATH = re.compile(r"(`+[^`]+`+|\$[^$]+\$)")
BIBLIOGRAPHY_LINK = "The entries are in [references.bib](references.bib)."

logger = logging.getLogger(__name__)


@cache
def read_entries():
    """Return the bibliography's entries, by key."""
    return parse_file(BOOK / "references.bib").entries


def is_author_list(text, key):
    """Return whether some text has no words but the names of an entry's authors, "and" and "et al."."""
    people = [person for role in read_entries()[key].persons.values() for person in role]
    names = " ".join(Text.from_latex(str(person)).render_as("text") for person in people)
    return set(re.findall(r"\w+", text)) <= {"and", "et", "al", *re.findall(r"\w+", names)}


def read_citation_keys():
    """Return the key of each bibliography entry, by the URL that pages link to."""
    keys = {}
    for key, entry in read_entries().items():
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

    def cite(role, citations, link):
        urls = [url for _authors, url in citations]
        if unknown := [url for url in urls if url not in keys]:
            logger.error(
                f"a citation must link to the URL or DOI of an entry in references.bib, got {unknown}; "
                "it stays an ordinary link until you add one",
                location=docname,
            )
            return link
        if not all(is_author_list(authors, keys[url]) for authors, url in citations):
            return link
        return f"{{cite:{role}}}`{','.join(keys[url] for url in urls)}`"

    text = PARENTHETICAL_CITATION.sub(lambda match: cite("p", re.findall(CITATION, match[0]), match[0]), text)
    text = TEXTUAL_CITATION.sub(lambda match: cite("t", [match.groups()], match[0]), text)
    text = GLOSSARY_LINK.sub(lambda m: f"{{term}}`{m[1]} <{terms[m[2]]}>`" if m[2] in terms else m[0], text)
    text = EDIT_LINK.sub(r'<a href="\2.html\3">\1</a>', text)
    text = FRAGMENT.sub(lambda match: match[1] + re.sub(r"[^\w-]", "", match[2].lower()), text)
    return text.replace(BIBLIOGRAPHY_LINK, "```{bibliography}\n```")


class Section(NamedTuple):
    """A heading of the first three levels, and the Markdown from there to the next one."""

    term: str | None  # the heading's text, if it is of the third level
    heading: str
    body: str


def split_sections(text):
    """Split a page at its headings. The first section has none, and holds whatever precedes them."""
    lines = text.split("\n")
    sections = []
    term, start, end = None, 0, 0  # of the previous heading
    for token, content in pairwise(MarkdownIt().parse(text)):
        if token.type == "heading_open" and token.level == 0 and token.tag in ("h1", "h2", "h3"):
            next_start, next_end = token.map
            sections.append(Section(term, "\n".join(lines[start:end]), "\n".join(lines[end:next_start])))
            term = content.content if token.tag == "h3" else None
            start, end = next_start, next_end
    sections.append(Section(term, "\n".join(lines[start:end]), "\n".join(lines[end:])))
    return sections


def escape_term(term: str) -> str:
    """Hide each " : " from Sphinx, which would take the rest of the term for a key in its index."""
    parts = CODE_OR_MATH.split(term)
    parts[::2] = [text.replace(" : ", r" \: ") for text in parts[::2]]
    parts[1::2] = [code.replace(" : ", "\N{NO-BREAK SPACE}: ") for code in parts[1::2]]  # These have no escapes.
    return "".join(parts)


def format_glossary(entries):
    """Return a glossary directive. A term with no definition is a synonym of the next."""
    content = ""
    for entry in entries:
        content += f"{escape_term(entry.term)}\n"
        if definition := entry.body.strip():
            content += f"{indent(definition, '  ')}\n\n"
    fence = "```"
    while fence in content:  # A definition can have a code block.
        fence += "`"
    return f"{fence}{{glossary}}\n\n{content}{fence}\n"


def convert_glossary(text):
    """Replace each run of third-level headings and their definitions with a glossary directive."""
    blocks = []
    for are_entries, sections in groupby(split_sections(text), key=lambda section: section.term is not None):
        if are_entries:
            blocks.append(format_glossary(sections))
        else:
            blocks += [part for section in sections for part in (section.heading, section.body) if part]
    return "\n".join(blocks)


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
