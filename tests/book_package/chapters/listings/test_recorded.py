"""The results of the suggested edits, which the book is built from, are up to date."""

from dataclasses import replace

import pytest
from book_listings import RECORDED, build_payload, check_suggestions, read_results

from consensus_book.catalog import LISTINGS


@pytest.mark.ci
@pytest.mark.parametrize("name", LISTINGS)
def test_recorded_results_are_current(name):
    recorded, current = read_results(LISTINGS[name]), check_suggestions(LISTINGS[name])
    is_current = recorded == current  # Explaining the difference would take pytest minutes.
    assert is_current, f"run `make notebooks NOTEBOOKS=book/{LISTINGS[name].chapter}.ipynb`, and review the diff"


def test_only_listings_are_recorded():
    assert {path.stem for path in RECORDED.iterdir()} == LISTINGS.keys(), (
        "run `make notebooks` for a new listing, and delete a removed one's file from book/recorded/suggestions/"
    )


def test_changed_suggestion_does_not_show_the_old_result():
    first, second, _ = LISTINGS["Paxos"].suggestions
    listing = replace(LISTINGS["Paxos"], suggestions=(replace(first, new=f"{first.new} "), second))
    _, changed, unchanged = build_payload(listing)["templates"]
    assert "result" not in changed and "result" in unchanged
