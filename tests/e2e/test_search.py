"""The site search finds the section that answers a query, puts definitions first and ignores code."""

import pytest
from playwright.sync_api import expect

from tests.browser import load_page, page_factory
from tests.house_style import DOCUMENTS

SEARCHES = {  # query -> how the first result's link ends, and words from its excerpt
    "does paxos violate flp": ("04_paxos.html#does-paxos-violate-flp", "violate FLP"),
    "why is paxos safe": ("04_paxos.html#why-paxos-is-safe", "safe"),
    "dueling proposers": ("04_paxos.html#livelock-and-backoff", "dueling"),
    "distinguished proposer": ("glossary.html#what-the-papers-call-things", "distinguished proposer"),
    "why an odd number of nodes": ("02_voting.html#does-an-odd-number-of-nodes-help", "odd number"),
    "how many nodes do I need": ("01_consensus.html#tolerating-f-crashes-takes-2f-1-nodes", "nodes"),
    "figure 8": ("05a_raft_rules.html#figure-8-an-entry-from-an-earlier-term", "Figure 8"),
    "nextIndex": ("raft_summary.html#raft-on-one-page", "nextIndex"),
    "commitIndex": ("raft_summary.html#raft-on-one-page", "commitIndex"),
    "votedFor": ("raft_summary.html#raft-on-one-page", "votedFor"),
    "two generals": ("05b_building_on_the_log.html#the-two-generals", "Two Generals"),
    "blockchain": ("byzantine.html#how-do-blockchains-relate", "blockchain"),
    "sharding": ("05b_building_on_the_log.html#scaling-with-shards", "shards"),
    "non-voting member": ("raft_production.html#non-voting-members", "non-voting"),
    "aurora": ("05_replication.html#which-one-should-you-use", "Aurora"),
    "kubernetes": ("05_replication.html#state-machine-replication", "Kubernetes"),
    "leader completeness": ("raft_safety.html#leader-completeness", "Completeness"),
    "difference between paxos and raft": ("raft_safety.html#paxos-and-raft-side-by-side", "Paxos and Raft"),
    "how does a client find the leader": ("05b_building_on_the_log.html#how-does-a-client-find-the-leader", "client"),
    "can I read from a follower?": ("05b_building_on_the_log.html#can-you-read-from-followers", "follower"),
    "W+R>N": ("05b_building_on_the_log.html#why-isn-t-w-r-n-consensus", "W + R > N"),
    "what if I lose a majority": ("raft_production.html#what-if-you-lose-a-majority", "majority"),
    "zab": ("raft_production.html#raft-vs-zab-zookeeper", "Zab"),
    "2pc": ("glossary.html#term-two-phase-commit", "all of them vote yes"),
    "caspax": ("quorums.html#caspaxos", "CASPaxos"),
}

VOCABULARY = {  # query -> words from its definition
    "safety": "something bad never happens",
    "liveness": "something good eventually happens",
    "system models": "assumptions",
    "2f+1": "at least this many nodes",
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


# Each result fetches a page for its excerpt, so show only the best. An author's own page doesn't count.
SHOW_BEST_RESULT = """documents => {
    const listResults = Search._performSearch;
    Search._performSearch = (...terms) => listResults(...terms).filter(([name]) => documents.includes(name)).slice(-1);
}"""
SEARCH = "query => { document.querySelector('#search-results').replaceChildren(); Search.performSearch(query); }"


@pytest.fixture(scope="module")
def search(chromium, site):
    """Yield a function that returns the link and the excerpt of a query's first result, or None."""

    def search(query):
        page.evaluate(SEARCH, query)
        expect(page.locator(".search-summary")).not_to_be_empty()
        new_page.check()
        first = page.locator("#search-results li").first
        if first.count():
            return first.locator("a").get_attribute("href"), first.locator(".context").inner_text()

    with page_factory(chromium) as new_page:
        page = new_page()
        load_page(page, f"{site}/search.html")
        page.evaluate(SHOW_BEST_RESULT, DOCUMENTS)
        yield search


@pytest.mark.parametrize("query", SEARCHES)
def test_query_finds_its_section_first(query, search):
    ending, words = SEARCHES[query]
    advice = f"if you edited, renamed or removed {ending}, update or delete {query!r} in tests/e2e/test_search.py"
    link, excerpt = search(query) or ("", "")
    assert link.endswith(ending) and words.lower() in excerpt.lower(), advice


@pytest.mark.slow
@pytest.mark.parametrize("query", VOCABULARY)
def test_term_finds_its_definition_first(query, search):
    link, excerpt = search(query)
    assert "glossary.html#term-" in link and VOCABULARY[query] in excerpt


def test_bibliography_is_not_indexed(book, search):
    assert "Satoshi" in (book / "book/references.html").read_text(encoding="utf-8")
    assert search("Satoshi") is None


def test_code_and_outputs_are_not_indexed(book, search):
    guide = (book / "book/how_to/teach_a_class.html").read_text(encoding="utf-8")
    assert "→ A MayI" in guide  # MayI appears only in code and in a trace.
    assert search("MayI") is None
    _, excerpt = search("cake")
    assert "slice of cake" in excerpt
