"""The committed pictures match ``book/previews.yml`` and the figures that it names."""

from types import SimpleNamespace

import pytest
from bs4 import BeautifulSoup
from PIL import Image

from book._extensions.book_previews import PREVIEWS, find_preview
from tools.notebooks import BOOK, find_preview_problems

FOLDER = BOOK / "_static" / "previews"
MAX_BYTES = 40_000
ADVICE = "run `make pictures`"


@pytest.mark.parametrize("name", PREVIEWS)
def test_preview_names_a_step_of_a_figure_and_has_a_card(name):
    assert (BOOK / f"{name}.ipynb").exists(), f"book/{name}.ipynb is missing; update or delete it in book/previews.yml"
    assert list(find_preview_problems(BOOK / f"{name}.ipynb")) == []
    assert (FOLDER / f"{name}-card.png").exists(), ADVICE
    assert Image.open(FOLDER / f"{name}-card.png").size == (1200, 630), ADVICE


def test_pictures_are_small():
    assert [path.name for path in FOLDER.iterdir() if path.stat().st_size > MAX_BYTES] == [], (
        "choose a simpler figure or step in book/previews.yml, and run `make pictures`"
    )


def test_page_has_its_own_preview_or_its_chapter_s_or_the_front_page_s():
    parents = {
        "book/00_intro": None,
        "book/04_paxos": "book/00_intro",
        "book/part": "book/04_paxos",
        "book/glossary": "book/00_intro",
    }
    env = SimpleNamespace(collect_relations=lambda: {page: (parent, None, None) for page, parent in parents.items()})
    assert [find_preview(env, page) for page in [*parents, "search"]] == [
        "00_intro",
        "04_paxos",
        "04_paxos",
        "00_intro",
        "00_intro",
    ]


@pytest.mark.ci
def test_address_of_the_site_has_the_front_page_s_preview(book):
    root = BeautifulSoup((book / "index.html").read_text(encoding="utf-8"), "html.parser")
    front = BeautifulSoup((book / "book" / "00_intro.html").read_text(encoding="utf-8"), "html.parser")
    preview = "head > title, [property^='og:'], [name^='twitter:'], [name=description]"
    assert root.select(preview) == front.select(preview)
    descriptions = [tag["content"] for tag in root.select("[property='og:description'], [name=description]")]
    assert descriptions == [front.select_one("article p").text] * 2
    assert [tag["http-equiv"] for tag in root.select("[http-equiv]")] == ["Content-Security-Policy", "Refresh"]
    assert root.select("link[rel=icon]")
