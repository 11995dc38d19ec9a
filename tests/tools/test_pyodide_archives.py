"""An archive is compiled and compressed again only if its own input has changed."""

from subprocess import CompletedProcess

from tools import pyodide_archives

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
