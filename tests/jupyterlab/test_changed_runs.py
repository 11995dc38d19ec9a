"""A notebook is saved with the run that is on screen."""

import re

from nbformat.v4 import new_code_cell
from playwright.sync_api import expect

from tests.e2e.sharing import go_to, press
from tests.jupyterlab.chapter import NOTEBOOK, explore, restart_kernel, save_and_reopen
from tests.jupyterlab.files import EXPERIMENT, FIGURE, create_notebook, is_dirty, read_file, read_pictures, run, save
from tools.payloads import iter_widgets


def crash(scope, node):
    scope.get_by_role("button", name=re.compile(f"^{node}(:|$)")).first.dispatch_event("click")
    scope.page.get_by_role("button", name="Crash", exact=True).click()


def save_output(page, path, cell=1):
    save(page)
    return read_file(page, path).cells[cell].outputs[0].data


def list_saved_steps(output):
    return re.findall(r"<li>(?:<b>)?(.*?)(?:</b>)?</li>", output["text/html"])


def test_figure_is_saved_as_changed_until_it_is_reset(jupyter):
    page = jupyter
    path = create_notebook(page, FIGURE)
    run(page)
    original = save_output(page, path)
    pictures = read_pictures(page, path)
    figure = page.locator(".cl-fig")
    for node in "BC":
        figure.locator(".cl-moments > ol li").first.click()
        assert not is_dirty(page)
        crash(figure, node)
        expect(figure.locator(".cl-moments > ol")).to_contain_text(f"{node} crashes")
        assert is_dirty(page)
        output = save_output(page, path)
        steps = list_saved_steps(output)
        assert len(steps) == figure.locator(".cl-moments > ol li").count()
        for shown, saved in zip(figure.locator(".cl-moments > ol li").all(), steps):
            expect(shown).to_contain_text(saved)
        assert f"{node} crashes" in output["text/plain"] and "&amp; &lt;b&gt;</b>" in output["text/html"]
        ((_, payload),) = iter_widgets(output["text/html"])
        assert [step["node"] for step in payload["entries"][0]["seeds"][0][0]["steps"] if step["kind"] == "crash"] == [
            "ABC".index(node)
        ]
        pictures += read_pictures(page, path)
        figure.get_by_role("button", name="Back to the original run").click()
        expect(figure.locator(".cl-moments > ol")).not_to_contain_text("crashes")
        assert save_output(page, path) == original
    assert all(pictures) and len(set(pictures)) == 3


def test_changed_run_outlasts_its_kernel_but_not_a_rerun(jupyter):
    page = jupyter
    path = create_notebook(page, f"figure = {FIGURE}", new_code_cell("figure"))
    run(page)
    original = save_output(page, path, 2)
    figure = page.locator(".cl-fig")
    for stop_kernel in False, True:
        figure.locator(".cl-moments > ol li").first.click()
        crash(figure, "B")
        expect(figure).to_contain_text("B crashes")
        if stop_kernel:
            restart_kernel(page)
            save_and_reopen(page)
            expect(page.locator(".cl-figure figcaption")).to_contain_text("B crashes")
            expect(page.locator(".cl-figure img")).to_be_visible()
        else:
            page.evaluate(f"{NOTEBOOK}.content.activeCellIndex = 2")
            page.evaluate("jupyterapp.commands.execute('notebook:run-cell')")
            expect(figure).not_to_contain_text("B crashes")
            assert list_saved_steps(save_output(page, path, 2)) == list_saved_steps(original)


def test_each_output_of_one_figure_is_saved_as_it_appears(jupyter):
    page = jupyter
    path = create_notebook(page, "figure = Figure(vote(5))\nfigure", new_code_cell("print(1)\ndisplay(figure, figure)"))
    run(page)

    def list_crashes():
        save(page)
        outputs = [output for cell in read_file(page, path).cells[1:] for output in cell.outputs if "data" in output]
        return ["".join(set(re.findall(r"(\w) crashes", output.data["text/html"]))) for output in outputs]

    def find_figure(index):
        page.evaluate(f"{NOTEBOOK}.content.scrollToItem({min(index + 1, 2)}, 'center')")
        return page.locator(".cl-fig").nth(index)

    for nodes in ["C", "D", ""], ["", "E", "B"]:
        changed = {index: node for index, node in enumerate(nodes) if node}
        for index, node in changed.items():
            figure = find_figure(index)
            figure.locator(".cl-moments > ol li").first.click()
            crash(figure, node)
            expect(figure.locator(".cl-moments > ol")).to_contain_text(f"{node} crashes")
        assert list_crashes() == nodes and len(set(read_pictures(page, path))) == 3
        for index in changed:
            find_figure(index).get_by_role("button", name="Back to the original run").click()
        assert list_crashes() == ["", "", ""]


def test_experiment_stage_and_comparison_are_saved_as_changed(jupyter):
    page = jupyter
    comparison = "Figure({'One': vote(3), 'Two': vote(3)}, moments=[('start', 'Go.'), ('end', 'Done.')])"
    path = create_notebook(page, EXPERIMENT, new_code_cell("vote(3)"), new_code_cell(comparison))
    run(page)
    save(page)
    pictures = read_pictures(page, path)
    for index in 1, 2, 3:
        page.evaluate(f"{NOTEBOOK}.content.scrollToItem({index}, 'center')")
        cell = page.locator(f".jp-Cell[data-windowed-list-index='{index}']")
        if index == 3:
            cell.get_by_role("button", name="Go.").click()  # The other side stays here.
        stage = cell.locator(".cl-box") if index == 2 else explore(cell)
        go_to(stage, 2)
        stage.locator(".node").nth(2).dispatch_event("click")
        press(stage, "Crash")
        expect(stage.locator("footer")).to_contain_text("C crashes")
        assert any("C crashes" in step for step in list_saved_steps(save_output(page, path, index)))
        page.keyboard.press("Escape")
        if index != 2:
            page.get_by_role("button", name="Back to the text").click()
            expect(page.locator(".cl-dialog")).to_have_count(0)
    pictures += read_pictures(page, path)
    assert all(pictures) and len(set(pictures)) == 6
    ((_, payload),) = iter_widgets(read_file(page, path).cells[3].outputs[0].data["text/html"])
    _changed, (parked,) = payload["moments"]
    assert {moment["k"] for moment in parked} == {2}

    page.evaluate(f"{NOTEBOOK}.content.scrollToItem(1, 'center')")
    page.locator(".noUi-handle").press("ArrowRight")
    expect(page.locator(".widget-vbox .node")).to_have_count(4)
    page.wait_for_function(f"JSON.stringify({NOTEBOOK}.model.toJSON()).includes('Nodes: 4')")
    assert "C crashes" not in save_output(page, path)["text/html"]
