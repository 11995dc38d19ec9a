"""The Python side of the code editor, which exercises, listings and the playground share.

In reading order:

- `payload`: the JSON that the editor receives.
- `editor_widgets`: the widgets that show an editor.
- `targets`: what an editor's code is checked as, and `user_property`, which parses the playground's custom property.
- `checking`: what happens when the reader presses Check.
- `check_result`: an `Outcome` as JSON, with runs to replay.
- `outcome_view`: the result panel without an editor.
- `downloads`: the check that a file from the playground repeats.

The front end is in ``web/book/editor``.
"""
