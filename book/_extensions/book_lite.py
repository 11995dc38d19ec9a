"""Point the launch button at the JupyterLite site that ``tools/build.py`` adds to the book.

A plain ``jupyter-book build`` has no JupyterLite, and omits the button.
"""

import os


def fix_launch_button(app, pagename, templatename, context, doctree):
    """Make the button's URL relative to the current page; the theme uses the configured URL verbatim."""
    for group in context.get("header_buttons", ()):
        for button in list(group.get("buttons", ())):
            if button.get("text") == "JupyterLite":
                if os.environ.get("BOOK_HAS_LITE"):
                    address, _, chapter = button["url"].partition("?")
                    button["url"] = f"{context['pathto'](address, resource=True)}?{chapter}"
                else:
                    group["buttons"].remove(button)


def setup(app):
    app.connect("html-page-context", fix_launch_button, priority=900)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
