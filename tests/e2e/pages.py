"""The pages of the built book."""

from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parent.parent.parent


def list_documents():
    contents = yaml.safe_load((ROOT / "_toc.yml").read_text(encoding="utf-8"))
    chapters = [chapter for part in contents["parts"] for chapter in part["chapters"]]
    return [contents["root"], *(page["file"] for c in chapters for page in (c, *c.get("sections", ())))]


WIDGET_PAGES = [
    f"{document}.html"
    for document in list_documents()
    if (notebook := ROOT / f"{document}.ipynb").exists() and "data-widget=" in notebook.read_text(encoding="utf-8")
]
