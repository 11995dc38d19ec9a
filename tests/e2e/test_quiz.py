"""Browser test for the Quiz widget."""

from consensus_book.questions.pretest import PRETEST


def test_complete_quiz_by_keyboard_across_reload(site, new_page, axe):
    page = new_page(width=390, color_scheme="dark")
    page.goto(f"{site}/book/pretest.html")
    page.locator(".cl-quiz").get_by_role("button", name="Begin").focus()
    press(page, "Begin")
    for number, question in enumerate(PRETEST):
        if number == 5:
            page.reload()
            page.locator(".cl-quiz").get_by_role("button", name="Continue").focus()
            press(page, "Continue")
        press(page, question.answer if number % 2 else "I don’t know.")
        press(page, "Next" if number < 9 else "Done")
    assert page.locator(".bd-sidebar-primary a[href='#'] .cl-done").get_attribute("title") == "5 of 10 right"
    assert "5 of 10 right." in page.locator(".cl-feedback").inner_text() and not page.locator(".cl-ideas").count()
    press(page, "Show them anyway")
    assert page.locator(".cl-ideas [data-right]").count() == 5
    page.locator(".cl-ideas summary").first.press("Enter")
    assert "You said: I don’t know." in page.locator(".cl-ideas li").first.inner_text()
    assert axe(page) == [] and page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def press(page, text):
    """Tab to the button with the given text and press it."""
    while page.evaluate("document.activeElement.textContent") != text:
        page.keyboard.press("Tab")
    page.keyboard.press("Enter")
