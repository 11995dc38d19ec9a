"""The page that the grading command saves for a student."""

from playwright.sync_api import expect

from consensus_book.exercises import CATALOG
from consensus_book.grade.records.pages import save_page
from tests.book_package.grading.answers import check_code


def open_page(page, folder, code):
    result = check_code(code, "off_by_one")
    save_page(folder / "ada.html", "ada.py", result)
    page.goto((folder / "ada.html").as_uri())
    expect(page.get_by_role("heading")).to_have_text(result["headline"])
    return result


def test_page_has_the_hint_and_plays_offline(page, tmp_path):
    result = open_page(page, tmp_path, CATALOG["off_by_one"].starter)
    expect(page.get_by_text("Checked TidyVote.")).to_be_visible()
    page.get_by_text("Hint", exact=True).click()
    expect(page.get_by_text(result["hint"])).to_be_visible()
    position = page.locator(".cl-position")
    for key in "Home", "End":
        before = position.inner_text()
        page.get_by_label("Timeline").press(key)
        expect(position).not_to_have_text(before)


def test_students_text_stays_text(page, tmp_path):
    open_page(page, tmp_path, "raise ValueError('</script><script>window.injected = 1</script>')")
    expect(page.locator(".cl-why")).to_contain_text("</script><script>")
    assert page.evaluate("window.injected") is None
