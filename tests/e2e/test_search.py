"""The site search finds the section that answers a query, puts definitions first and ignores code."""

from urllib.parse import quote

import pytest
from playwright.sync_api import expect

from tests.house_style import DOCUMENTS

SEARCHES = {  # query -> how the first result's link ends, and words from its excerpt
    "does paxos violate flp": ("paxos.html#does-paxos-violate-flp", "violate FLP"),
    "why is paxos safe": ("paxos.html#why-paxos-is-safe", "safe"),
    "dueling proposers": ("paxos.html#livelock-and-backoff", "dueling"),
    "distinguished proposer": ("glossary.html#what-the-papers-call-things", "distinguished proposer"),
    "why an odd number of nodes": ("voting.html#does-an-odd-number-of-nodes-help", "odd number"),
    "how many nodes do I need": ("consensus.html#tolerating-f-crashes-takes-2f-1-nodes", "nodes"),
    "figure 8": ("raft_rules.html#figure-8-an-entry-from-an-earlier-term", "Figure 8"),
    "nextIndex": ("raft_summary.html#raft-on-one-page", "nextIndex"),
    "commitIndex": ("raft_summary.html#raft-on-one-page", "commitIndex"),
    "votedFor": ("raft_summary.html#raft-on-one-page", "votedFor"),
    "two generals": ("building_on_the_log.html#the-two-generals", "Two Generals"),
    "blockchain": ("byzantine.html#how-do-blockchains-relate", "blockchain"),
    "sharding": ("building_on_the_log.html#scaling-with-shards", "shards"),
    "non-voting member": ("raft_production.html#non-voting-members", "non-voting"),
    "aurora": ("replication.html#which-one-should-you-use", "Aurora"),
    "kubernetes": ("replication.html#state-machine-replication", "Kubernetes"),
    "leader completeness": ("raft_safety.html#leader-completeness", "Completeness"),
    "difference between paxos and raft": ("raft_safety.html#paxos-and-raft-side-by-side", "Paxos and Raft"),
    "how does a client find the leader": ("building_on_the_log.html#how-does-a-client-find-the-leader", "client"),
    "can I read from a follower?": ("building_on_the_log.html#can-you-read-from-followers", "follower"),
    "W+R>N": ("building_on_the_log.html#why-isn-t-w-r-n-consensus", "W + R > N"),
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


def search(page, site, query):
    """Return the link and the excerpt of the first result."""
    page.goto(f"{site}/search.html?q={quote(query)}")
    page.locator(".search-summary", has_text="Search finished").wait_for()
    results = page.locator("#search-results li")
    # Leaving earlier would abort the requests for excerpts. Results for the API's names have a description instead.
    expect(results.filter(has_not=page.locator("> .context, > span"))).to_have_count(0)
    links = page.locator(", ".join(f"a[href*='{document}.html']" for document in DOCUMENTS))
    first = results.filter(has=links).first  # An author's own page may come before it.
    return first.locator("a").get_attribute("href"), first.locator(".context").inner_text()


@pytest.mark.parametrize("query", SEARCHES)
def test_query_finds_its_section_first(query, site, new_page):
    ending, words = SEARCHES[query]
    advice = f"if you edited, renamed or removed {ending}, update or delete {query!r} in tests/e2e/test_search.py"
    assert any(f"{document}.html".endswith(ending.partition("#")[0]) for document in DOCUMENTS), advice
    link, excerpt = search(new_page(), site, query)
    assert link.endswith(ending) and words.lower() in excerpt.lower(), advice


@pytest.mark.slow
def test_terms_find_their_definitions_first(site, new_page):
    page = new_page()
    for query, words in VOCABULARY.items():
        link, excerpt = search(page, site, query)
        assert "glossary.html#term-" in link and words in excerpt, query


def test_bibliography_is_not_indexed(site, page):
    assert "Satoshi" in page.request.get(f"{site}/book/references.html").text()
    page.goto(f"{site}/search.html?q=Satoshi")
    page.get_by_text("did not match any documents").wait_for()


def test_code_and_outputs_are_not_indexed(site, new_page):
    page = new_page()
    guide = page.request.get(f"{site}/book/how_to/teach_a_class.html").text()
    assert "→ A MayI" in guide  # MayI appears only in code and in a trace.
    page.goto(f"{site}/search.html?q=MayI")
    page.get_by_text("did not match any documents").wait_for()
    page.goto(f"{site}/search.html?q=cake")
    assert "slice of cake" in page.locator("#search-results .context").first.inner_text()
