"""Index the prose of each section and glossary entry as a document of its own, named ``page#anchor``.

``_static/search.js`` ranks these documents and turns their names back into links.
"""

import html
from itertools import pairwise
from pathlib import Path

from docutils import nodes
from sphinx import addnodes
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.search.en import SearchEnglish

UNINDEXED_PAGES = ("book/references",)  # The titles of papers would outrank the pages that explain them.
QUESTION_WORDS = """
    about an aren between can could did difference do does doesn don from happen happens has have how i isn many me mean
    much my s should t we what when where which who why would you
"""


class SearchQuestions(SearchEnglish):
    """English without the words that only frame a question. Two adjacent words, such as "Figure 8", are a term too."""

    stopwords = SearchEnglish.stopwords | set(QUESTION_WORDS.split())
    js_splitter_code = r"""
        var splitQuery = (query) => {
          const words = (query.toLowerCase().match(/\w+/g) ?? []).filter((word) => !stopwords.includes(word));
          return [...words, ...words.slice(1).map((word, i) => `${words[i]} ${word}`)];
        };
    """

    def split(self, text):
        words = [word for word in super().split(text.lower()) if word not in self.stopwords]
        return words + [" ".join(pair) for pair in pairwise(words)]


class SectionIndexBuilder(StandaloneHTMLBuilder):
    """The HTML builder, with a search index of sections instead of pages."""

    def index_page(self, pagename, doctree, title):
        if pagename in UNINDEXED_PAGES:
            return
        super().index_page(pagename, nodes.section(), title)  # Results for the API's names link to their pages.
        page = self.env.titles[pagename].astext()
        for anchor, heading, part in split_prose(doctree):
            label = page if heading == page else f"{page} > {heading}"
            part += nodes.Text(page)
            self.indexer.feed(f"{pagename}#{anchor}", pagename, html.escape(label), part)

    def dump_search_index(self):
        # Sphinx would first drop every document that isn't a page.
        with Path(self.outdir, self.searchindex_filename).open("w", encoding="utf-8") as file:
            self.indexer.dump(file, self.indexer_format)


def split_prose(doctree):
    """Yield the anchor, heading and content of each glossary entry and section, without code or subsections."""
    prose = doctree.deepcopy()
    for node in list(prose.findall(is_code)):
        node.parent.remove(node)
    for entry in list(prose.findall(is_glossary_entry)):
        terms = list(entry.findall(nodes.term))
        heading = ", ".join(term.astext() for term in terms)
        entry += nodes.title(text=heading)
        # Sphinx ranks a glossary entry first, but only if the query is spelled the same way.
        spellings = [spelling for term in terms for spelling in list_spellings(term.astext())]
        entry += addnodes.index(entries=[("single", spelling, "", "main", None) for spelling in spellings])
        entry.parent.remove(entry)
        yield terms[0]["ids"][0], heading, entry
    for section in reversed(list(prose.findall(has_heading))):
        section.parent.remove(section)
        yield section["ids"][0], section.next_node(nodes.title).astext(), section


def is_code(node):
    is_cell = isinstance(node, nodes.container) and "cell" in node["classes"]
    return is_cell or isinstance(node, nodes.literal_block | nodes.doctest_block)


def has_heading(node: nodes.Node) -> bool:
    """Return whether a node is a section with a title. The body of a theorem from sphinx-proof is one without."""
    return isinstance(node, nodes.section) and node.first_child_matching_class(nodes.title) is not None


def is_glossary_entry(node):
    return isinstance(node, nodes.definition_list_item) and "glossary" in node.parent["classes"]


def list_spellings(term):
    """Return a term with and without hyphens, in the singular and the plural."""
    forms = {term, term.replace("-", " "), term.replace(" ", "-"), term.replace("+", " + ")}
    return sorted(forms | {f"{form}s" for form in forms})


def add_script(app, pagename, templatename, context, doctree):
    if pagename == "search":
        app.add_js_file("search.js", loading_method="defer")


def setup(app):
    app.add_builder(SectionIndexBuilder, override=True)
    app.add_search_language(SearchQuestions)
    app.connect("html-page-context", add_script)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
