"""The kinds of question, and the widgets that ask them.

The book's own questions are in each chapter's `questions` module, and `consensus_book.question_catalog` lists them.
"""
