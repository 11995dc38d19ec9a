"""After a reader edits a cell, its figure shows no caption that was written for another run."""

import json

import pytest
from book_listings import read_code
from IPython.core.interactiveshell import InteractiveShell

from consensus_book.catalog import LISTINGS
from consensus_book.grading.listing import Suggestion
from consensus_book.printed import read_printed
from consensus_book.printed.narration import MOMENT_MOVED, NARRATION_FILE, RUN_CHANGED
from consensus_lab import ProtocolError
from consensus_lab.widgets.payloads import get_main_scene
from tests.book.edits import draw, find_cell, list_code_cells, run_figure_cell
from tests.book.variables import PAGES, find_dependencies, find_globals, read_cells, read_payloads
from tools.cells import run_cell
from tools.notebooks import collect_narration
from tools.printed import PRINTED, collect_cells

EDITS = [
    *((name, listing.suggestions[0]) for name, listing in LISTINGS.items()),
    *(pytest.param(name, edit, marks=pytest.mark.slow) for name in LISTINGS for edit in LISTINGS[name].suggestions[1:]),
    ("Paxos", Suggestion("", "a larger quorum", "len(self.votes) >= self.majority", "len(self.votes) > self.majority")),
    ("Paxos", Suggestion("", "no messages", "self.broadcast(Prepare(self.ballot))", "pass")),
]
# The how-to guides use only the library, whose figures have no printed captions to keep.
FIGURE_PAGES = [
    page for page in PAGES if not page.startswith("how_to/") and any(read_payloads(read_cells(page), "figure"))
]


def list_captions(figure):
    return [moment["text"] for moment in figure.payload["moments"][0][0]]


def assert_has_only_automatic_captions(figure):
    printed = {row[0] for entry in json.loads(NARRATION_FILE.read_bytes()).values() for row in entry["moments"]}
    notice, *_ = figure.payload["about"].partition(" The script stops fitting at step ")
    assert notice == RUN_CHANGED and RUN_CHANGED.replace("'", "&#x27;") in figure.fallback_html
    [scene, *_] = figure.payload["entries"][0]["seeds"][0]
    assert printed.isdisjoint(list_captions(figure)) and figure.steps[-1] == len(scene["steps"])
    assert [len(branches) for branches in figure.payload["moments"]] in ([1], [1, 1])


def test_package_has_the_printed_cells_and_captions():
    copies = {path.stem: read_printed(path.stem) for path in PRINTED.glob("*.txt")}
    assert copies == collect_cells(), "run `make notebooks`"
    assert all(copies[name] == f"{read_code(listing)}\n" for name, listing in LISTINGS.items()), (
        "a listing's cell must define its class last, and must not start or end with a blank line"
    )
    assert NARRATION_FILE.read_text(encoding="utf-8") == collect_narration(), "run `make notebooks`"


@pytest.mark.parametrize("page", FIGURE_PAGES)
def test_every_figure_is_stored_with_its_narration(page):
    for cell in read_cells(page):
        if cell.id == "replication-bank":  # Readers copy and edit this figure, so its captions are automatic.
            continue
        for figure in read_payloads([cell], "figure"):
            name = f"{figure['entries'][0]['title']!r} in book/{page}.ipynb"
            assert not figure["about"] and "narration" in cell.outputs[-1].metadata, (
                f"{name} must have its own captions; import ChapterFigure as Figure, and pass moments"
            )
            assert "assert " not in cell.source, f"move the assertions of {name} to a cell with the tag remove-cell"


@pytest.mark.slow
@pytest.mark.parametrize("page", FIGURE_PAGES)
def test_figures_keep_their_captions_when_they_are_run_again(page):
    cells, namespace = list_code_cells(page), {"__name__": "__main__"}
    figures = [cell for cell in cells if any(read_payloads([cell], "figure"))]
    for cell in cells:
        if "Experiment(" not in cell.source:
            run_figure_cell(cell, namespace)
    for cell in figures:
        figure = run_figure_cell(cell, namespace)
        assert not figure.payload["about"], cell.id
        assert figure._first_run.missed_step is None, f"{cell.id} would blame a reader's edit for a step that it skips"


@pytest.mark.ci
@pytest.mark.parametrize(
    ("page", "title", "old", "new"),
    [
        ("00_intro", "A split vote", 'A: "red", D: "blue"}', 'A: "red", D: "blue", B: "red"}'),
        ("00_intro", "A split vote", "build_branches(run)", "build_branches(run)[1:]"),  # only the branches change
        ("00_intro", "A split vote", "crash(C)", "crash(B)"),
        ("00_intro", "A split vote", "script.crash(C)", ""),
        ("00_intro", "A split vote", "n=5", "n=6"),
        ("00_intro", "A split vote", 'A: "red"', 'A: "soup"'),
        ("01_consensus", "Ask the coordinator", "seed=1", "seed=2"),
        ("02_voting", "A split vote", "n=4", "n=5"),
        ("03_flp", "A run that never decides", "constant(7)", "constant(1)"),
        ("04_paxos", "A restart", "delay_accept(ForgetsPromise", "delay_accept(protocols.Paxos"),
        ("04_paxos", "The two phases of Paxos", "max(reported)[1]", "min(reported)[1]"),  # the run stays the same
        ("05_replication", "An ordinary election", "Raft, 5", "Raft, 3"),
        ("deeper/flp_proof", "B's input is", 'in "red", "blue"', 'in "red", "amber"'),  # B never proposes it
        ("deeper/flp_proof", "Only e", "elif self.decided is None", "elif not self.decided"),
    ],
)
def test_changed_run_or_code_has_automatic_captions(page, title, old, new):
    assert not draw(page, title).payload["about"]
    assert_has_only_automatic_captions(draw(page, title, (old, new)))


def test_paxos_figures_above_the_listing_keep_their_captions_after_it_has_run():
    cells, namespace = list_code_cells("04_paxos"), {"__name__": "__main__"}
    listing = next(cell for cell in cells if cell.source.startswith("class Paxos("))
    above = cells[: cells.index(listing)]
    figures = [cell for cell in above if "Paxos" in cell.source and any(read_payloads([cell], "figure"))]
    for cell in *find_dependencies(figures[0].source, above), listing:
        run_figure_cell(cell, namespace)
    assert [run_figure_cell(cell, namespace).payload["about"] for cell in figures] == ["", ""]


def test_comments_and_options_leave_the_captions():
    edits = ("# Each node gets", "# Every node gets"), ('"A split vote", view="ring"', '"Mine", view="cards"')
    figure = draw("02_voting", "A split vote", *edits)
    assert not figure.payload["about"] and "nobody can decide" in list_captions(figure)[-1]


@pytest.mark.ci
def test_titles_roles_and_phases_are_narration_too():
    figure = draw("01_consensus", "without_c =", ("Crash(A)", "Crash(B)"), ('"C crashes": w', '"No coordinator": w'))
    assert [entry["title"] for entry in figure.payload["entries"]] == ["Run 1", "No coordinator"]
    assert not any(figure.payload["roles"])
    (entry,) = draw("03_flp", "A run that never decides", ("constant(7)", "constant(1)")).payload["entries"]
    assert entry["title"] == "RotatingCoordinator" and "phases" not in get_main_scene(entry)


def test_readers_caption_always_shows():
    caption = "It's two against two, and nobody can decide.", "Look at that."
    captions = list_captions(draw("02_voting", "A split vote", caption))
    assert captions[0].startswith("There are four nodes") and captions[-1].endswith("Look at that.")
    figure = draw("02_voting", "A split vote", caption, ("n=4", "n=5"))
    assert list_captions(figure) == ["The run starts here.", "Everyone hears every vote. Look at that."]
    assert figure.payload["about"] == RUN_CHANGED


def test_readers_moment_must_match():
    with pytest.raises(ProtocolError, match="nothing matches 'C decides Ada'"):
        draw("01_consensus", "Ask the coordinator", ("seed=1", "seed=2"), ("That settles it.", "Done."))


def test_caption_that_moves_to_another_step_or_branch_is_dropped():
    figure = draw("01_consensus", "Ask the coordinator", ('("start", "A picks', '(0, "A picks'))
    assert figure.payload["about"] == MOMENT_MOVED and [*map(bool, list_captions(figure))] == [False, True, True, True]
    swapped = "[(fork, build_branches(run)[i][1]) for (fork, _), i in zip(build_branches(run), (0, 1, 3, 2, 4))]"
    figure = draw("00_intro", "A split vote", ("build_branches(run)", swapped))  # D's captions are now E's
    assert figure.payload["about"] == MOMENT_MOVED and "two against two again" not in str(figure.payload["moments"])


def test_script_that_no_longer_fits_names_its_line_and_its_step(capsys):
    shell = InteractiveShell()
    for cell in list_code_cells("05_replication"):
        if cell.source.startswith("from ") or "An ordinary write" in cell.source:
            shell.run_cell(cell.source.replace("script.deliver(A, B).deliver(A, E)", "script.replicate(B, C)  # "))
    shell.restore_sys_module_state()
    line, error = capsys.readouterr().out.strip().splitlines()
    assert line.startswith("In notebook cell, line 5: script.replicate(B, C)")
    assert "B → C AppendEntries, is not possible: no matching message is in flight; that link has none" in error


def draw_figures(name, code):
    """Return the figures that use a listing's class and come after it, with `code` in place of the listing."""
    cells = list_code_cells(LISTINGS[name].chapter)
    start = [cell.source for cell in cells].index(read_code(LISTINGS[name]))
    cells[start].source = code
    namespace, done, figures = {"__name__": "__main__"}, set(), []
    for index, cell in enumerate(cells[start:], start):
        if name in find_globals(cell.source)[0] and any(read_payloads([cell], "figure")):
            for other in [*find_dependencies(cell.source, cells[:index]), cell]:
                if other.id not in done:
                    run_figure_cell(other, namespace)
                    done.add(other.id)
            figures.append(namespace["figure"])
            assert any(issubclass(cls, namespace[name]) for cls in figures[-1]._first_run.system.classes)
    return figures


@pytest.mark.ci
@pytest.mark.parametrize(("name", "edit"), EDITS, ids=lambda value: getattr(value, "question", value))
def test_figures_follow_an_edited_listing_without_their_captions(name, edit):
    code = edit.apply(read_code(LISTINGS[name]))
    figures = draw_figures(name, code)
    assert figures or name in ("Voter", "TakesOver")  # No figure runs these directly.
    for figure in figures:
        assert_has_only_automatic_captions(figure)


@pytest.mark.ci
@pytest.mark.parametrize("edit", LISTINGS["Coordinator"].suggestions, ids=lambda edit: edit.question)
def test_figure_of_a_subclass_follows_an_edit_of_its_parent(edit):
    code = read_code(LISTINGS["Coordinator"])
    assert_has_only_automatic_captions(draw("01_consensus", "Split brain", (code, edit.apply(code))))


@pytest.mark.ci
def test_search_of_broken_paxos_shows_its_counterexample():
    namespace = {"__name__": "__main__"}
    imports, *cells = list_code_cells("04_paxos")
    listing = next(cell for cell in cells if cell.source.startswith("class Paxos("))
    search = next(cell for cell in cells if "explore(" in cell.source)
    run_cell(imports.source, imports.id, namespace)
    find_cell("04_paxos", [listing], "max(reported)")
    run_cell(listing.source.replace("max(reported)", "min(reported)"), listing.id, namespace)
    run_cell(search.source.replace("\nexplore(", "\noutput = explore("), search.id, namespace)
    data, _ = namespace["output"]._repr_mimebundle_()
    assert 'data-widget="stage"' in data["text/html"]
