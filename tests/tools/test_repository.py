"""The book's public URLs follow the repository that builds it."""

import subprocess
from types import SimpleNamespace

import book_repository
import nbformat
import pytest

from tests.tools.small_book import build_page
from tools import repository
from tools.notebooks import METADATA

FORK = "https://github.com/alice/fork"


@pytest.fixture
def clone(tmp_path, monkeypatch):
    """Return a function that replaces the repository with one that has a given remote and configured address."""
    monkeypatch.setattr(repository, "ROOT", tmp_path)
    monkeypatch.setattr(repository, "BOOK", tmp_path / "book")
    monkeypatch.delenv("BOOK_URL", raising=False)

    def clone(remote, configured=""):
        (tmp_path / "_config.yml").write_text(f'repository: {{url: "{configured}", branch: main}}')
        if remote:
            subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
            subprocess.run(["git", "remote", "add", "origin", remote], cwd=tmp_path, check=True)

    return clone


@pytest.mark.parametrize(
    "remote",
    [
        FORK,
        f"{FORK}/",
        f"{FORK}.git",
        "https://alice:secret@github.com/alice/fork.git",
        "git@github.com:alice/fork.git",
        "ssh://git@ssh.github.com:443/alice/fork.git",
    ],
)
def test_remote_on_github_is_the_address(remote, clone):
    clone(remote, configured="https://github.com/upstream/book")
    assert repository.find_repository_url() == FORK


@pytest.mark.parametrize("remote", [None, "../book", "https://notgithub.com/a/b", "https://a.example/github.com/a/b"])
def test_other_remote_leaves_the_configured_address(remote, clone):
    clone(remote, configured=FORK)
    assert repository.find_repository_url() == FORK


@pytest.mark.parametrize(("remote", "link"), [(FORK, f"[notes]({FORK}/blob/main/docs/teaching.md)"), (None, "notes")])
def test_only_links_out_of_the_book_lead_to_the_repository(remote, link, clone, tmp_path):
    clone(remote)
    page = tmp_path / "book" / "how_to" / "page.ipynb"
    markdown = "[FLP](../03_flp.ipynb) and [notes](../../docs/teaching.md)"
    assert repository.link_to_repository(markdown, page) == f"[FLP](../03_flp.ipynb) and {link}"


@pytest.mark.parametrize(
    ("book_url", "baseurl", "site"),
    [
        ("", "", "https://alice.github.io/fork/"),
        ("", "https://course.example/book", "https://course.example/book/"),
        ("https://book.example", "https://course.example/book", "https://book.example/"),
    ],
)
def test_site_is_where_the_author_says(book_url, baseurl, site, monkeypatch):
    monkeypatch.setenv("BOOK_URL", book_url)
    config = SimpleNamespace(book_repository=FORK, html_baseurl=baseurl)
    book_repository.configure_site(None, config)
    assert config.html_baseurl == config.ogp_site_url == site


@pytest.mark.parametrize("name", ["colab_url", "deepnote_url", "jupyterhub_url"])
@pytest.mark.parametrize("address", [FORK, ""])
def test_launch_button_needs_a_repository(name, address, monkeypatch):
    warnings = []
    monkeypatch.setattr(book_repository.logger, "warning", warnings.append)
    buttons = {name: "https://service.example"}
    config = SimpleNamespace(book_repository=address, html_theme_options={"launch_buttons": buttons})
    book_repository.configure_buttons(None, config)
    assert (name in buttons) == bool(address)
    assert [name in text and "set repository.url" in text for text in warnings] == ([] if address else [True])


def build_with_buttons(folder):
    cell = nbformat.v4.new_markdown_cell("# Title\n```{toctree}\nself\n```")  # The 404 page needs a table of contents.
    notebook = nbformat.v4.new_notebook(cells=[cell], metadata=METADATA)
    nbformat.write(notebook, folder / "index.ipynb")
    launch = {"binderhub_url": "https://mybinder.org", "jupyterlite_url": "lite", "notebook_interface": "jupyterlab"}
    options = {"repository_branch": "main", "launch_buttons": launch}
    extensions = (
        "sphinx_book_theme",
        "notfound.extension",
        "sphinxext.opengraph",
        "book_lite",
        "book_repository",
        "book_previews",
    )
    html, _ = build_page(
        folder,
        *extensions,
        html_theme="sphinx_book_theme",
        html_theme_options=options,
        ogp_social_cards={"enable": False},
    )
    return html


@pytest.mark.ci
@pytest.mark.parametrize(
    ("book_url", "origin", "prefix"),
    [("", "https://alice.github.io", "/fork/"), ("https://book.example", "https://book.example", "/")],
)
def test_page_links_to_the_fork(book_url, origin, prefix, clone, tmp_path, monkeypatch):
    clone(FORK)
    monkeypatch.setenv("BOOK_URL", book_url)
    html = build_with_buttons(tmp_path)
    assert "https://mybinder.org/v2/gh/alice/fork/main?urlpath=lab/tree/index.ipynb" in html
    assert f"{FORK}/issues/new" in html
    assert f'<link rel="canonical" href="{origin}{prefix}index.html"' in html
    assert f"{origin}{prefix}_static/previews/00_intro-card.png" in html
    assert f'href="{prefix}_static/' in (tmp_path / "_build" / "html" / "404.html").read_text(encoding="utf-8")


@pytest.mark.ci
def test_page_without_an_address_has_no_dead_link_or_empty_menu(clone, tmp_path):
    clone(None)
    html = build_with_buttons(tmp_path)
    assert [text for text in ("github.com", "github.io", "mybinder", "fa-rocket") if text in html] == []
