"""The archives of Python code that the built book and JupyterLite download."""

from subprocess import CompletedProcess
from zipfile import ZipFile

from tools import pyodide_archives, pyodide_wheel

WHEEL, LIBRARY = "compile_wheel", "compile_standard_library"


def test_only_what_has_changed_is_compiled_again(monkeypatch, tmp_path):
    calls, packages = [], {}

    def write_wheel(folder, bundles):
        (folder / "new.whl").write_text(packages["source"])
        return "new.whl"

    def run(program, launcher, folder, function, *options, **settings):
        calls.append(function)
        (folder / "input").copy(folder / "archive.zst")
        (folder / "imported.txt").write_text(packages["imports"])
        return CompletedProcess(program, 0)

    def build(**changes):
        calls.clear()
        packages.update(changes)
        names = pyodide_archives.write_archives(tmp_path)
        assert [(tmp_path / name).read_text() for name in names.values()] == [packages["source"], packages["imports"]]
        return calls

    monkeypatch.setattr(pyodide_archives, "CACHE", tmp_path / "cache")
    monkeypatch.setattr(pyodide_archives, "write_wheel", write_wheel)
    monkeypatch.setattr(pyodide_archives.node, "run", run)
    assert build(source="import re", imports="re.py") == [WHEEL, LIBRARY]
    assert build() == []
    assert build(source="import re  # edited") == [WHEEL]
    assert build(source="import csv", imports="csv.py") == [WHEEL, LIBRARY]


def test_jupyterlite_has_the_widgets_but_not_the_pages_worker(tmp_path):
    with ZipFile(tmp_path / pyodide_wheel.write_wheel(tmp_path, bundles=True)) as wheel:
        names = {path.rpartition("/")[2] for path in wheel.namelist()}
    assert {"book.js", "editor.js", "library.js"} <= names
    assert "python.js" not in names
