"""Security and bundling rules for the widgets' scripts and styles."""

import re

import pytest

from consensus_lab.widgets import base
from tools.cache import ROOT, WEB_SOURCES, list_files

SOURCES = list_files(*WEB_SOURCES, suffixes=(".ts", ".tsx"))
# APIs that interpret strings as markup or code. Preact itself uses innerHTML, but only for dangerouslySetInnerHTML.
FORBIDDEN = r"[iI]nnerHTML|outerHTML|insertAdjacentHTML|\beval\(|document\.write|new Function|setHTML|srcdoc"


def test_no_module_uses_injection_sinks():
    assert len(SOURCES) > 40
    assert not [path.name for path in SOURCES if re.search(FORBIDDEN, path.read_text(encoding="utf-8"))]


@pytest.mark.parametrize("name", ["library", "book"])
def test_styles_work_in_safari_16(name):
    css = base.read_bundle(f"{name}.css")
    assert "&" not in css, "nesting must be lowered"
    assert "light-dark(" not in css, "use var(--light, A) var(--dark, B); see ui/colors.css"


def test_theme_styles_work_in_safari_16():
    sheets = list((ROOT / "book" / "_styles").glob("*.css"))
    assert sheets
    assert not [path.name for path in sheets if "light-dark(" in path.read_text(encoding="utf-8")]


@pytest.mark.parametrize(
    ("name", "authors"),
    [
        ("library.js", ["Jason Miller", "Preact Team", "Floating UI"]),
        ("editor.js", ["Marijn Haverbeke"]),
        ("python.js", ["Arjun Barrett", "SheetJS"]),  # the worker's
        ("fonts.css", ["The Inter Project Authors", "Google Inc.", "SIL OPEN FONT LICENSE"]),
    ],
)
def test_bundles_include_the_licenses_of_their_packages(name, authors):
    _, licenses = base.read_bundle(name).split("/*! ")
    assert all(author in licenses for author in authors)


@pytest.mark.parametrize("name", ["library", "page"])
def test_exported_scripts_cannot_end_their_element(name):
    assert not re.search(r"</script|<!--", base.read_bundle(f"{name}.js"), re.IGNORECASE)


def test_missing_bundle_error_names_build_command(monkeypatch, tmp_path):
    monkeypatch.setattr(base, "BUNDLE_FOLDERS", [tmp_path])
    with pytest.raises(FileNotFoundError, match=r"npm run build"):
        base.read_bundle("library.js")
