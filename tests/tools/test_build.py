"""An incremental build produces the same site as a clean one. The tests edit and build a copy of the repository."""

import os
import shutil

import pytest
from playwright.sync_api import expect

from tests.browser import ExposedLiteHandler, load_page, serve_directory
from tests.e2e.editor import check, get_headline, open_editor
from tests.jupyterlab.chapter import NOTEBOOK, browse, open_chapter
from tests.tools.checkout import Checkout

pytestmark = pytest.mark.slow

EDITS = {  # the file, its old and new text, and a built file that must show the edit
    "prose": ("book/02_voting.ipynb", '"# Voting', '"# Edited voting', "book/04_paxos.html"),  # in the sidebar
    "cell": ("book/04_paxos.ipynb", ' "class Paxos(Node):', ' "class Paxos(Node):  # Edited', "*/*-listing_Paxos-*"),
    "library": ("consensus_lab/model/node.py", "One node of a protocol", "Edited", "book/reference/api/model.html"),
    "script": ("web/book/hosts/worker.ts", "Python crashed", "Edited", "*/module-python-*"),
    "style": ("book/_styles/typography.css", "body {", "body, .Edited {", "_static/book.css"),
}


def find_launch_link(page):
    return page.locator("a[href*='lite/lab/']").evaluate("link => link.href")


@pytest.fixture(scope="module")
def checkout(book, tmp_path_factory):
    checkout = Checkout(tmp_path_factory.mktemp("checkout"))
    checkout.build()
    return checkout


@pytest.mark.parametrize("kind", EDITS)
def test_incremental_build_equals_clean_build(kind, checkout):
    *edit, pattern = EDITS[kind]
    checkout.edit(*edit)
    checkout.build()
    (path,) = checkout.site.glob(pattern)
    assert "Edited" in path.read_text(encoding="utf-8")
    incremental = checkout.read_site()
    shutil.rmtree(checkout.root / "_build")
    checkout.build()
    assert incremental == checkout.read_site()


def test_unchanged_pages_are_not_built_again(checkout):
    before = checkout.read_site()
    assert "Building the pages" not in checkout.build()
    assert checkout.read_site() == before


def test_warning_fails_every_build_until_it_is_fixed(checkout):
    before, edit = checkout.read_site(), ["\n\n", "\n\n{unknown}`role`\n\n"]
    checkout.edit("book/reference/api/environments.md", *edit)
    for _ in range(2):
        assert "unknown" in checkout.build(status=1, strict=True)
    assert checkout.read_site() == before
    checkout.edit("book/reference/api/environments.md", *reversed(edit))
    checkout.build()
    assert checkout.read_site() == before


def test_failed_compilation_fails_the_build(checkout):
    before, edit = checkout.read_site(), ["try {", "try { throw new Error('Broken');"]
    checkout.edit("web/scripts/pyodide_compile.mjs", *edit)
    assert "Could not build the pages" in checkout.build(status=1)
    assert checkout.read_site() == before
    checkout.edit("web/scripts/pyodide_compile.mjs", *reversed(edit))


def test_pages_work_before_jupyterlite_is_ready(checkout, new_page):
    release = checkout.root / "release"
    os.mkfifo(release)
    hold_lite = "real = build.build_lite; build.build_lite = lambda *args: (open('release'), real(*args))"
    with checkout.preview(hold_lite) as url:
        page = new_page(logs=(), reduced_motion="reduce")
        load_page(page, f"{url}book/01_consensus.html")
        editor = open_editor(page, "Coordinator")
        check(editor)
        assert get_headline(editor) == "Termination is violated"
        page.goto(find_launch_link(page))
        page.get_by_text("JupyterLite is still being built").wait_for()
        release.write_bytes(b"")
        page.locator(".jp-Notebook").wait_for()


def test_launch_link_opens_the_current_edition_and_the_readers_copy_stays(checkout, new_page):
    page, paths = new_page(logs=()), []
    with serve_directory(checkout.site.parent, ExposedLiteHandler) as url:  # The site is under a sub-path.
        for old, new in ("# Your own", "# First"), ("# First", "# Second"):
            checkout.edit("book/your_protocol.ipynb", old, new)
            checkout.build()
            page.goto(f"{url}/html/book/your_protocol.html")
            link = find_launch_link(page)
            paths.append(link.partition("path=")[2])
            open_chapter(page, link)
            expect(page.locator(".jp-Notebook:visible h1")).to_contain_text(new[2:])
            expect(page.locator(".jp-NotebookPanel")).to_have_count(1)  # An earlier tab could open in front of it.
            page.evaluate(f"{NOTEBOOK}.context.save()")
        browse(page, paths[0])
        expect(page.locator(".jp-Notebook:visible h1")).to_contain_text("First")


def test_watch_reloads_the_page_after_each_edit(checkout, new_page):
    with checkout.preview("preview.STEPS = ['tools.build']", "--watch") as url:  # The environment is shared.
        page = new_page()
        load_page(page, f"{url}book/reference/api/environments.html")
        for old, new in ("Supported", "Edited"), ("Edited", "Watched"):
            checkout.edit("book/reference/api/environments.md", f"# {old}", f"# {new}")
            expect(page.locator("article h1")).to_contain_text(f"{new} environments")
        page.close()  # It would log an error for any request that the stopping server cuts off.


def test_pyodide_starts_in_a_folder_with_parentheses(tmp_path):
    checkout = Checkout(tmp_path / "consensus-lab-main (1)")
    modules = checkout.root / "web" / "node_modules"
    installed = modules.resolve()
    modules.unlink()  # Node would follow the link out of the folder.
    for name in "pyodide", "ws":
        shutil.copytree(installed / name, modules / name)
    checkout.run("import pathlib, tools.pyodide_archives as archives; archives.write_archives(pathlib.Path())")
