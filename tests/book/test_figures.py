"""The book's figures agree with their captions, and with the text before them."""

import re
from itertools import pairwise

import pytest

from consensus_lab.widgets.payloads import get_main_scene
from tests.book.variables import PAGES, read_cells, read_payloads

HEADING = re.compile(r"^#+ ", re.MULTILINE)


@pytest.mark.parametrize("page", PAGES)
def test_figure_has_a_cliffhanger_exactly_if_it_is_under_a_prediction(page):
    is_below_prediction = False
    for cell in read_cells(page):
        if cell.cell_type == "markdown":
            is_below_prediction = is_below_prediction and not HEADING.search(cell.source)
        elif "Predict(" in cell.source:
            is_below_prediction = True
        for figure in read_payloads([cell], "figure"):
            title = figure["entries"][0]["title"]
            assert (figure["cliffhanger"] is not None) == is_below_prediction, (
                f"{title!r} in book/{page}.ipynb must have a cliffhanger exactly if a Predict is above it in its "
                f"section; {'add' if is_below_prediction else 'remove'} that option, and run `make notebooks`"
            )


def test_voter_is_seen_to_take_the_first_request_and_ignore_the_second():
    races = 0
    for figure in read_payloads(read_cells("02_voting"), "figure"):
        scene = get_main_scene(figure["entries"][0])
        for before, moment in pairwise(figure["moments"][0][0]):
            if claim := re.search(r"(\w) hears about (\w+) first", moment["text"]):
                winner, loser = scene["steps"][before["k"] : moment["k"]]
                assert scene["names"][winner["node"]] == claim[1] and winner["effect"] == f"votes {claim[2]}"
                assert (loser["node"], loser["stopped"]) == (winner["node"], "ignored")
                assert {winner["msg"], loser["msg"]} <= {*before["focus"]["messages"]} & {*moment["focus"]["messages"]}
                races += 1
    assert races == 5


@pytest.mark.parametrize("page", PAGES)
def test_experiment_is_not_titled_with_a_class_name(page):
    for cell in read_cells(page):
        if any(read_payloads([cell], "experiment")):
            description = cell.outputs[-1].data["text/plain"]
            for title, protocol in re.findall(r"Figure\((?:'(.*)': )?(\w+),", description):
                assert title not in ("", protocol), f"give the Figure of {protocol} in book/{page}.ipynb a title"


def test_tie_break_rests_where_it_has_worked():
    cells = [cell for cell in read_cells("02_voting") if "Breaking the tie" in cell.source]
    (figure,) = read_payloads(cells, "figure")
    scene = get_main_scene(figure["entries"][0])
    (termination,) = (verdict for verdict in scene["properties"] if verdict["name"] == "Termination")
    assert termination["met"] <= figure["open"]["step"]
