"""The site search finds definitions first and ignores code."""

from urllib.parse import quote

import pytest

VOCABULARY = {  # query -> words from its definition
    "safety": "something bad never happens",
    "liveness": "something good eventually happens",
    "system models": "assumptions",
    "2f+1": "number of nodes",
    "split brain": "two nodes both act",
    "split-brain": "two nodes both act",
    "fencing tokens": "number that increases",
    "livelock": "never make progress",
    "partial synchrony": "eventually bounded",
    "chosen": "in the same ballot",
    "committed": "safe to apply",
    "RequestVote": "ask for a vote",
    "AppendEntries": "copy log entries",
    "snapshots": "discard the log",
    "total order broadcast": "in the same order",
    "CAP": "during a network partition",
    "two phase commit": "all of them vote yes",
}


@pytest.mark.slow
def test_terms_find_their_definitions_first(site, new_page):
    page = new_page()
    for query, words in VOCABULARY.items():
        page.goto(f"{site}/search.html?q={quote(query)}")
        first = page.locator("#search-results li").first
        assert "glossary.html#term-" in first.locator("a").get_attribute("href"), query
        assert words in first.locator(".context").inner_text(), query
        page.wait_for_load_state("networkidle")  # Leaving earlier would abort the requests for excerpts.


def test_code_and_outputs_are_not_indexed(site, new_page):
    page = new_page()
    guide = page.request.get(f"{site}/book/how_to/teach_a_class.html").text()
    assert "→ A MayI" in guide  # MayI appears only in code and in a trace.
    page.goto(f"{site}/search.html?q=MayI")
    page.get_by_text("did not match any documents").wait_for()
    page.goto(f"{site}/search.html?q=cake")
    assert "slice of cake" in page.locator("#search-results .context").first.inner_text()
