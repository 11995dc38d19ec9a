"""Which pages a build reads again. ``test_build.py`` compares whole sites, but is slow."""

from types import SimpleNamespace

import book_incremental
import pytest

PAGES = {"prose": "Some words.", "api": ".. autoclass:: Node"}


@pytest.mark.parametrize(
    ("edited", "expected"),
    [("prose", {"prose"}), ("package/node.py", {"api"}), ("package/stage.ts", set()), ("config", {"prose", "api"})],
)
def test_only_the_pages_that_depend_on_an_edit_are_read_again(edited, expected, tmp_path, monkeypatch):
    (tmp_path / "package").mkdir()
    for name, text in (PAGES | {"config": "", "package/node.py": ""}).items():
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(book_incremental, "SETTINGS", [tmp_path / "config"])
    monkeypatch.setattr(book_incremental, "PACKAGES", [tmp_path / "package"])
    env = SimpleNamespace(found_docs=set(PAGES), doc2path=tmp_path.joinpath)

    def list_changed_pages():
        return set(book_incremental.list_changed_pages(None, env, (), (), ()))

    assert list_changed_pages() == set(PAGES)
    (tmp_path / edited).write_text("edited")
    assert [list_changed_pages(), list_changed_pages()] == [expected, set()]
