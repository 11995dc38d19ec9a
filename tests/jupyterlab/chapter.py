"""Helpers that drive a notebook in JupyterLab, and a stage in any front end."""

from playwright.sync_api import expect

from tests.browser import POLL_INTERVAL_MS
from tests.e2e.sharing import expect_step, go_to, list_branches, open_tab, press

NOTEBOOK = "jupyterapp.shell.currentWidget"
FINISHED_CELLS = f"[...{NOTEBOOK}.content.model.cells].filter(cell => cell.executionCount).length"
# If a test closes a notebook during an autosave, an error dialog opens and keeps the focus from the next notebook.
DISABLE_AUTOSAVE = """async () => {
    const command = "docmanager:toggle-autosave";
    if (jupyterapp.commands.isToggled(command)) await jupyterapp.commands.execute(command);
}"""
# Without a GPU, Jupyter's spinners take as much time as the work that they wait for.
STOP_ANIMATIONS = """{
    const sheet = new CSSStyleSheet();
    sheet.replaceSync("*, ::before, ::after { animation: none !important }");
    document.adoptedStyleSheets.push(sheet);
}"""
RECORD_HEIGHTS = """element => {
    window.heights = [];
    new ResizeObserver(() => heights.push(element.offsetHeight)).observe(element);
}"""


def open_chapter(page, url):
    page.add_init_script(STOP_ANIMATIONS)
    page.goto(url)
    wait_for_kernel(page)
    page.evaluate(DISABLE_AUTOSAVE)


def wait_for_kernel(page):
    page.wait_for_function(f"window.jupyterapp && {NOTEBOOK}?.context?.isReady", polling=POLL_INTERVAL_MS)
    page.wait_for_function(f"{NOTEBOOK}.sessionContext.session?.kernel?.status === 'idle'", polling=POLL_INTERVAL_MS)


def run_all(page):
    """Run all cells and return the code cells with their outputs."""
    page.evaluate("window.allRan = false")
    page.evaluate("void jupyterapp.commands.execute('notebook:run-all-cells').then(() => { window.allRan = true; })")
    while not page.evaluate("window.allRan"):  # The timeout applies to each cell, not to the whole notebook.
        has_advanced = f"count => window.allRan || {FINISHED_CELLS} !== count"
        page.wait_for_function(has_advanced, arg=page.evaluate(FINISHED_CELLS), polling=POLL_INTERVAL_MS)
    cells = page.evaluate(f"{NOTEBOOK}.content.model.toJSON().cells")
    return [cell for cell in cells if cell["cell_type"] == "code"]


def save_and_reopen(page):
    """Save the notebook, shut down its kernel and open it again."""
    page.evaluate(
        f"""async () => {{
            const notebook = {NOTEBOOK}, {{ path }} = notebook.context;
            await notebook.context.save();
            await notebook.sessionContext.shutdown();
            notebook.dispose();
            await jupyterapp.commands.execute("docmanager:open", {{ path }});
        }}"""
    )
    wait_for_kernel(page)


def move_every_slider(page):
    """Move each slider of a chapter's animation to both ends, and check that another run takes its place each time."""
    cells = f"[...{NOTEBOOK}.content.model.cells].map(cell => cell.sharedModel.source)"
    index = page.evaluate(f"{cells}.findIndex(source => source.includes('return Figure('))")
    page.evaluate(f"{NOTEBOOK}.content.scrollToItem({index}, 'center')")
    experiment = page.locator(".widget-vbox:has(.cl-fig)")
    experiment.scroll_into_view_if_needed()
    handles = experiment.locator(".noUi-handle").all()
    assert len(handles) > 1
    expect(experiment.locator(".cl-picture > svg")).to_be_visible()
    experiment.evaluate(RECORD_HEIGHTS)
    for handle in handles:
        for key, limit in ("Home", "aria-valuemin"), ("End", "aria-valuemax"):
            if handle.get_attribute("aria-valuenow") != handle.get_attribute(limit):
                experiment.locator(".cl-fig").evaluate("figure => figure.dataset.old = ''")
                handle.press(key)
                expect(experiment.locator(".cl-fig:not([data-old]) .cl-view")).to_be_visible()
                expect(experiment.locator(".cl-fig")).to_have_count(1)
                expect(experiment.locator(".cl-fig-outcome")).to_be_visible()
                expect(experiment.locator(".cl-next")).to_have_text("Step through")
    heights = page.evaluate("heights")
    assert min(heights) > 0.8 * max(heights), "the output collapsed"


def restart_kernel(page):
    page.evaluate(f"{NOTEBOOK}.sessionContext.restartKernel()")
    wait_for_kernel(page)


def follow_link(page, text, path):
    """Click a link in the notebook, and wait until the file at `path` is open."""
    page.locator(".jp-Notebook:visible .jp-RenderedMarkdown a", has_text=text).first.click()
    page.wait_for_function(f"path => {NOTEBOOK}?.context?.path === path", arg=path, polling=POLL_INTERVAL_MS)


def browse(page, path):
    """Open a file by clicking through the file browser from its root."""
    page.locator(".jp-BreadCrumbs-home").click()
    for name in path.split("/"):
        page.locator(".jp-DirListing-item").get_by_text(name, exact=True).dblclick()


def find_errors(cells):
    return [output for cell in cells for output in cell["outputs"] if output["output_type"] == "error"]


def go_to_step(stage, step):
    """Move to a step using the keyboard."""
    stage.scroll_into_view_if_needed()  # JupyterLab lays out only visible cells.
    slider = stage.locator(".cl-track input")
    slider.press("Home")
    for _ in range(step):
        slider.press("ArrowRight")
    expect_step(stage, step)


def fork_at(stage, step):
    """Fork the run by delivering a different message at `step`."""
    go_to_step(stage, step + 1)
    next_ids = stage.locator(".msg").evaluate_all("messages => messages.map(m => m.dataset.m)")
    go_to_step(stage, step)
    current_ids = stage.locator(".msg").evaluate_all("messages => messages.map(m => m.dataset.m)")
    message_id = next(message_id for message_id in current_ids if message_id in next_ids)
    stage.locator(f".msg[data-m='{message_id}']").dispatch_event("click")
    stage.get_by_role("button", name="Deliver now", exact=True).click()


def explore(scope):
    """Open the first figure in Explore, and return that at step 0.

    This uses the keyboard, because JupyterLab may scroll some time after a cell has run, in the middle of a click.
    """
    scope.get_by_role("button", name="Explore").first.press("Enter")
    stage = scope.locator(".cl-explorer > .cl-box")
    go_to(stage, 0)
    return stage


def run_session(page):
    """Fork, crash and resume the first figure, and return the run's events after each action."""
    stage = explore(page)
    branches = list_branches(stage)
    runs, recorded = [], branches.count()

    def record_run():
        expect(branches).to_have_count(recorded + len(runs) + 1)
        open_tab(stage, "Events")
        runs.append(stage.locator(".cl-list .ev").all_text_contents())
        open_tab(stage, "What if")

    fork_at(stage, 4)
    record_run()
    go_to(stage, 5)
    stage.locator(".node").nth(2).dispatch_event("click")
    press(stage, "Crash")
    record_run()
    go_to(stage, 6)
    press(stage, "Simulate from here")
    record_run()
    fork_at(stage, 9)  # Rewind the latest branch.
    record_run()
    stage.get_by_label("Branch").select_option(index=0)
    go_to(stage, 0)
    press(stage, "Simulate from here")
    record_run()
    page.get_by_role("button", name="Back to the text").press("Escape")
    page.get_by_role("dialog").wait_for(state="hidden")
    return runs
