"""Security and bundling rules for the widgets' JavaScript."""

import re

import pytest

from consensus_lab.widgets import base

SOURCES = [path for folder in base.BUNDLE_FOLDERS for path in sorted(folder.parent.rglob("*.js"))]  # with bundles
# APIs that interpret strings as markup or code.
FORBIDDEN = r"innerHTML|outerHTML|insertAdjacentHTML|\beval\(|document\.write|new Function|setHTML|\.srcdoc"


def test_no_module_uses_injection_sinks():
    assert len(SOURCES) > 40
    assert not [path.name for path in SOURCES if re.search(FORBIDDEN, path.read_text(encoding="utf-8"))]


def test_shared_code_is_bundled_once():
    for path in base.find_bundles().values():
        assert ("createElementNS" in path.read_text(encoding="utf-8")) == (path.name == "shared.js"), path.name


def test_missing_bundle_error_names_build_command(monkeypatch, tmp_path):
    monkeypatch.setattr(base, "BUNDLE_FOLDERS", [tmp_path])
    with pytest.raises(FileNotFoundError, match=r"npm run build"):
        base.read_bundle("stage.js")
