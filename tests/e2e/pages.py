"""The pages of the built book that the tests check."""

from tests.house_style import DOCUMENTS, HOUSE_PAGES

WIDGET_PAGES = [
    f"{document}.html"
    for document, path in zip(DOCUMENTS, HOUSE_PAGES)
    if path.suffix == ".ipynb" and "data-widget=" in path.read_text(encoding="utf-8")
]
