"""Load a reader's code, check it against requirements, and explain the outcome.

An exercise, a listing and the playground are each a list of *requirements*, which one `Grader` checks in order. This
package has none of the book's content: the chapters and challenges define theirs with it. In reading order:

- `outcome`: what a requirement is, and what checking one returns.
- `grader`: checks a list of requirements, and picks the outcome to show.
- `exercise`: `Exercise`, and `Case`, a requirement that searches every schedule with `search`.
- `given`: refuses an answer that changes the code that its exercise gave it.
- `adversary`: `Schedules`, a requirement that plays selected schedules in systems too large to search. `calls` writes
  them down.
- `listing`: a chapter's code that readers can edit, and `edit_comparison`, which says what an edit changed.
- `playground`: any protocol, in a system that the reader configures.
- `submission`: executes the reader's code, with the help of `loop_guard`; `handler_errors` and `error_lines` find the
  line that failed.
- `editor`: the widgets, and what happens when the reader presses Check.
"""
